package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.settings.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where a table has its log in each shard. Stateless; for any thread. */
public record ShardPaths(Znodes znodes, Macros macros) {
    private static final String SHARD = "{shard}";
    private static final Pattern MACRO = Pattern.compile("\\{\\w+}");

    public record ShardPath(String shard, TablePath path) {}

    /** A znode that a table's path, or its beginning, stands for on some node. */
    private record Place(String path, String shard) {}

    /** Whether the table's path does not depend on the shard, so that every shard holds all its rows. Does no I/O. */
    public static boolean isOneLog(TableEntry table) {
        return writtenPath(table).filter(path -> !path.contains(SHARD)).isPresent();
    }

    /** Whether each shard has rows of its own in it. Does no I/O. */
    public static boolean isSharded(TableEntry table) {
        return table.kind().has(TableKind.Feature.REPLICA) && !isOneLog(table);
    }

    /** The path in a shard, which need not exist yet. Macros that no running node there can tell are taken to be this node's. No I/O. */
    public TablePath pathIn(TableEntry table, Shard shard) {
        Map<String, String> there = new HashMap<>(macros.ofNode());
        if (!shard.name().equals(macros.shard())) {
            shard.liveNodes().stream().findFirst().ifPresent(node -> there.putAll(node.macros()));
            there.put("shard", shard.name());
        }
        return MergeTreeDefinition.path(table, new Macros(there))
                .orElseGet(() -> TablePath.of(table.uuid(), shard.name()));
    }

    /** The path in this node's shard; empty if the table has no log, or {@link #isOneLog one for all shards}. Does no I/O. */
    public Optional<TablePath> own(TableEntry table) {
        if (!table.kind().has(TableKind.Feature.REPLICA) || isOneLog(table)) {
            return Optional.empty();
        }
        return table.kind() == TableKind.MERGE_TREE ? MergeTreeDefinition.path(table, macros)
                : Optional.of(TablePath.of(table.uuid(), macros.shard()));
    }

    /**
     * The {@link #own} path, then those that ZooKeeper has of other shards, also of shards that are gone. A log may be missing at any of
     * them. A shard has several if its nodes differ in another macro of the path.
     *
     * @throws io.millrace.coordination.failure.RetriableException ZooKeeper cannot be asked
     */
    public List<ShardPath> of(TableEntry table) {
        return own(table).map(own -> withOwn(own,
                writtenPath(table).map(path -> matching(path, table)).orElseGet(() -> beside(own))))
                .orElse(List.of());
    }

    /** What the user gave to the engine. */
    private static Optional<String> writtenPath(TableEntry table) {
        return table.kind() != TableKind.MERGE_TREE ? Optional.empty()
                : EngineArguments.of(table.engine().orElseThrow())
                        .replication()
                        .stream()
                        .findFirst()
                        .map(Settings::text);
    }

    private List<Place> beside(TablePath usual) {
        String parent = usual.path().substring(0, usual.path().lastIndexOf('/'));
        return znodes.children(parent)
                .stream()
                .map(child -> new Place(parent + "/" + child, ZnodeName.unescape(child)))
                .toList();
    }

    private List<Place> matching(String written, TableEntry table) {
        Macros unexpanded = new Macros(
                macros.ofNode().keySet().stream().collect(Collectors.toMap(name -> name, name -> "{" + name + "}")));
        List<Place> places = List.of(new Place("", ""));
        for (String segment : unexpanded.expand(written, table).split("/", -1)) {
            if (!segment.isEmpty()) {
                places = places.stream().flatMap(place -> below(place, segment).stream()).toList();
            }
        }
        return places;
    }

    private List<ShardPath> withOwn(TablePath own, List<Place> all) {
        return Stream.concat(Stream.of(new ShardPath(macros.shard(), own)),
                all.stream()
                        .filter(place -> !place.path().equals(own.path()))
                        .map(place -> new ShardPath(place.shard(), new TablePath(place.path()))))
                .toList();
    }

    /** The children that a segment stands for, with any values of its macros. */
    private List<Place> below(Place parent, String segment) {
        if (!MACRO.matcher(segment).find()) {
            return List.of(new Place(parent.path() + "/" + segment, parent.shard()));
        }
        Pattern pattern = Pattern.compile(Stream.of(MACRO.splitWithDelimiters(segment, -1))
                .map(piece -> piece.equals(SHARD) ? "(.+)"
                        : MACRO.matcher(piece).matches() ? ".+" : Pattern.quote(piece))
                .collect(Collectors.joining()));
        List<Place> places = new ArrayList<>();
        for (String child : znodes.children(parent.path().isEmpty() ? "/" : parent.path())) {
            Matcher match = pattern.matcher(child);
            if (match.matches() && !(parent.path().isEmpty() && TablePath.isReserved(child))) {
                places.add(new Place(parent.path() + "/" + child,
                        match.groupCount() == 0 ? parent.shard() : match.group(1)));
            }
        }
        return places;
    }
}

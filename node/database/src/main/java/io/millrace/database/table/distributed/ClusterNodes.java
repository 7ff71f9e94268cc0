package io.millrace.database.table.distributed;

import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.shard.ShardSearch;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.EngineArguments;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of the cluster with their shards. A stopped node counts until SYSTEM DROP REPLICA deletes its fence. Its macros went with
 * its session, so its shard is read from the paths under which it has replicas; every release leaves those. Any thread.
 */
public final class ClusterNodes implements ShardSearch {
    private static final String SHARD = "{shard}";
    private static final Pattern MACRO = Pattern.compile("\\{\\w+}");

    private final Znodes znodes;
    private final Macros macros;
    private final Supplier<Catalog> catalog;
    private volatile Search last = new Search(List.of(), -1, Set.of(), Map.of());

    /** @param shard empty for a stopped node that has no replica in any shard, and so no rows that could be missed */
    public record ClusterNode(String name, Optional<NodeInfo> live, Optional<String> shard) {}

    /** A stopped node gains no replicas, so no table is searched twice while the same nodes are stopped. */
    private record Search(List<KnownWriter> stopped, long ddlIndex, Set<UUID> tables,
            Map<String, String> shardByNode) {}

    /** A znode that a table's path, or its beginning, stands for on some node. */
    private record Place(String path, String shard) {}

    public ClusterNodes(Znodes znodes, Macros macros, Supplier<Catalog> catalog) {
        this.znodes = znodes;
        this.macros = macros;
        this.catalog = catalog;
    }

    /**
     * The live ones by name, then the stopped ones.
     *
     * @throws io.millrace.coordination.failure.RetriableException ZooKeeper cannot be asked
     */
    public List<ClusterNode> list() {
        List<NodeInfo> live = Members.live(znodes);
        // A data directory that runs under another name now is one node, not two.
        List<KnownWriter> stopped = KnownWriter.list(znodes)
                .stream()
                .filter(known -> live.stream()
                        .noneMatch(node -> node.name().equals(known.node())
                                || node.installationId().equals(known.installationId())))
                .toList();
        Map<String, String> shards = shardsOf(stopped);
        return Stream.concat(
                live.stream()
                        .map(node -> new ClusterNode(node.name(), Optional.of(node),
                                Optional.of(new Macros(node.macros()).shard()))),
                stopped.stream()
                        .map(node -> new ClusterNode(node.node(), Optional.empty(),
                                Optional.ofNullable(shards.get(node.node())))))
                .toList();
    }

    @Override
    public Map<String, String> shardsOf(List<KnownWriter> stopped) {
        Catalog now = catalog.get();
        Search known = last;
        Search earlier = known.stopped().equals(stopped) ? known : new Search(stopped, -1, Set.of(), Map.of());
        if (earlier.ddlIndex() == now.ddlIndex()) {
            return earlier.shardByNode();
        }
        Map<String, String> found = new HashMap<>(earlier.shardByNode());
        for (TableEntry table : now.tables().filter(each -> !earlier.tables().contains(each.uuid())).toList()) {
            if (stopped.stream().allMatch(node -> found.containsKey(node.node()))) {
                break;
            }
            for (Place place : placesOf(table)) {
                new ReplicaRegistry(znodes, new TablePath(place.path())).list()
                        .forEach(replica -> found.putIfAbsent(replica.state().node(), place.shard()));
            }
        }
        last = new Search(stopped, now.ddlIndex(), now.tables().map(TableEntry::uuid).collect(Collectors.toSet()),
                Map.copyOf(found));
        return found;
    }

    /** The table's path in each shard, this node's first; none if the path does not depend on the shard. */
    private List<Place> placesOf(TableEntry table) {
        boolean isBacked = table.kind().has(TableKind.Feature.REPLICA) && table.kind() != TableKind.MERGE_TREE;
        Optional<TablePath> own = isBacked ? Optional.of(TablePath.of(table.uuid(), macros.shard()))
                : MergeTreeDefinition.path(table, macros);
        if (own.isEmpty()) {
            return List.of();
        }
        List<Expression> arguments = isBacked ? List.of()
                : EngineArguments.of(table.engine().orElseThrow()).replication();
        if (arguments.isEmpty()) {
            String parent = own.get().path().substring(0, own.get().path().lastIndexOf('/'));
            return withOwn(own.get(), znodes.children(parent)
                    .stream()
                    .map(child -> new Place(parent + "/" + child, ZnodeName.unescape(child)))
                    .toList());
        }
        Macros unexpanded = new Macros(
                macros.ofNode().keySet().stream().collect(Collectors.toMap(name -> name, name -> "{" + name + "}")));
        String written = unexpanded.expand(Settings.text(arguments.getFirst()), table);
        if (!written.contains(SHARD)) {
            return List.of();
        }
        List<Place> places = List.of(new Place("", ""));
        for (String segment : written.substring(1).split("/", -1)) {
            places = places.stream().flatMap(place -> below(place, segment).stream()).toList();
        }
        return withOwn(own.get(), places);
    }

    private List<Place> withOwn(TablePath own, List<Place> all) {
        return Stream.concat(Stream.of(new Place(own.path(), macros.shard())),
                all.stream().filter(place -> !place.path().equals(own.path()))).toList();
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

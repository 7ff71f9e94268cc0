package io.millrace.database.system;

import io.millrace.database.catalog.TableEntry;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The storage policy, disks and volumes that a table names. Every name means the node's one disk. Pure. */
public record StorageNames(TableEntry table) {
    static final String DEFAULT = "default";
    private static final String POLICY = "storage_policy";
    private static final String DISK = "disk";
    /** Takes the table and the names. */
    static final String WARNING = "Table {} names {}, but a node has one disk: all rows stay in the data directory";

    String policy() {
        return setting(POLICY).orElse(DEFAULT);
    }

    /** Those of its TTL, in order. */
    List<String> volumes() {
        return moves().filter(move -> move.kind().equals("VOLUME"))
                .map(DdlStatement.TtlDestination.Move::name)
                .toList();
    }

    /** Empty unless the table expects other storage than the default. */
    public Optional<String> warning() {
        Stream<String> ofSettings = Stream.of(POLICY, DISK)
                .flatMap(setting -> setting(setting).stream().flatMap(name -> unlessDefault(setting, name)));
        String names = Stream.concat(ofSettings, moves().flatMap(move -> unlessDefault(move.kind(), move.name())))
                .distinct()
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? Optional.empty()
                : Optional.of(WARNING.replace("{}", "%s").formatted(table.name(), names));
    }

    private Optional<String> setting(String name) {
        return Optional.ofNullable(Settings.texts(table.storage().settings()).get(name));
    }

    private static Stream<String> unlessDefault(String kind, String name) {
        return name.isEmpty() || name.equals(DEFAULT) ? Stream.empty()
                : Stream.of(kind.toLowerCase(Locale.ROOT) + " " + SqlText.string(name));
    }

    private Stream<DdlStatement.TtlDestination.Move> moves() {
        return table.storage()
                .ttl()
                .stream()
                .flatMap(rule -> rule.destination() instanceof DdlStatement.TtlDestination.Move move ? Stream.of(move)
                        : Stream.empty());
    }
}

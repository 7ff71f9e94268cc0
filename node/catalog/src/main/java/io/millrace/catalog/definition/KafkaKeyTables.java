package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The catalog's rules for <i>key tables</i>. A key table is the hidden table in which a Kafka table with {@code kafka_deduplicate_by}
 * stores the keys that it has seen. It is named after the Kafka table and outlasts it, so that the keys survive a DROP and a CREATE. Its
 * definition is part of format level 8. Stateless and thread-safe.
 */
public final class KafkaKeyTables {
    private static final String PREFIX = ".inner_keys.";

    /**
     * The definition of every key table. All shards share one log, because any node may be assigned a topic partition. Only whole parts
     * expire, so the settings keep the parts small and allow many of them.
     */
    private static final DdlStatement.CreateTable MODEL = (DdlStatement.CreateTable) SqlParser.parse("""
            CREATE TABLE model (is_repeat UInt8, stream UInt64, offset UInt64, row_in_message UInt32, timestamp_ms Int64, hash UInt64,
                key String)
            ENGINE = ReplicatedMergeTree('/kafka-keys/{uuid}', '{replica}') PARTITION BY is_repeat ORDER BY (stream, offset)
            SETTINGS max_bytes_to_merge_at_max_space_in_pool = 33554432, parts_to_delay_insert = 20000,
                parts_to_throw_insert = 30000""").statement();

    private KafkaKeyTables() {}

    public static QualifiedName nameOf(QualifiedName kafkaTable) {
        return QualifiedName.of(Objects.requireNonNull(kafkaTable.database()), PREFIX + kafkaTable.name());
    }

    public static boolean isKeyTable(QualifiedName name) {
        return name.name().startsWith(PREFIX);
    }

    /** Returns whether the table is a Kafka table whose own definition sets {@code kafka_deduplicate_by} to a key. */
    public static boolean deduplicates(TableEntry table) {
        return table.kind() == TableKind.KAFKA && Stream
                .concat(CollectionArguments.overrides(table.engine().orElseThrow()).stream(),
                        table.storage().settings().stream())
                .filter(setting -> setting.name().equals(DeduplicationSettings.KEY))
                .reduce((_, later) -> later)
                .map(Setting::value)
                .filter(value -> !Settings.text(value).isBlank())
                .isPresent();
    }

    /**
     * Returns whether an ALTER turns deduplication off. A job that reads the table's topics again must not meet such a change, because the
     * job could no longer look up which rows were dropped as repeats.
     */
    static boolean stopsDeduplicating(TableEntry before, TableEntry after) {
        return deduplicates(before) && !deduplicates(after);
    }

    /** Returns the key table of a Kafka table, or empty if the table does not deduplicate. */
    public static Optional<TableEntry> of(TableEntry table, Catalog catalog) {
        return deduplicates(table) ? catalog.entry(nameOf(table.name())) : Optional.empty();
    }

    /** The name of the Kafka table that a key table was made for, whether that still exists or not. */
    public static QualifiedName kafkaNameOf(QualifiedName keyTable) {
        return QualifiedName.of(Objects.requireNonNull(keyTable.database()),
                keyTable.name().substring(PREFIX.length()));
    }

    /** Returns the Kafka table that uses this key table, even if that Kafka table is detached. Empty if no table uses the key table. */
    public static Optional<TableEntry> ownerOf(QualifiedName keyTable, Catalog catalog) {
        return Optional.of(keyTable)
                .filter(KafkaKeyTables::isKeyTable)
                .flatMap(name -> catalog.entry(kafkaNameOf(name)))
                .filter(KafkaKeyTables::deduplicates);
    }

    /**
     * Refuses a DDL statement that creates, alters, renames, detaches or drops a key table directly. The one exception is the drop of a key
     * table that no Kafka table uses.
     *
     * @throws UserException QUERY_NOT_ALLOWED
     */
    static void check(CatalogStep step) {
        for (Effect effect : step.effects()) {
            Stream<QualifiedName> changed = switch (effect) {
                case Effect.Appeared e -> Stream.of(e.table().name());
                case Effect.Altered e -> Stream.of(e.after().name());
                case Effect.Detached e -> Stream.of(e.table().name());
                case Effect.Renamed e -> Stream.of(e.before(), e.after().name());
                case Effect.Dropped e ->
                    Stream.of(e.table().name()).filter(name -> ownerOf(name, step.next()).isPresent());
            };
            changed.forEach(KafkaKeyTables::requireOther);
        }
    }

    /**
     * Refuses the name of a key table, since users may not change the name or the definition of key tables.
     *
     * @throws UserException QUERY_NOT_ALLOWED if the name is that of a key table
     */
    public static void requireOther(QualifiedName name) {
        if (isKeyTable(name)) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED, "Table " + name + " is kept by the setting "
                    + DeduplicationSettings.KEY + " of a Kafka table, and its name and definition are fixed."
                    + " TRUNCATE forgets the keys");
        }
    }

    /**
     * Extends a change of the catalog so that the key tables follow their Kafka tables: a key table is renamed with its Kafka table, and is
     * created for a deduplicating Kafka table that lacks one.
     */
    static CatalogStep follow(Catalog before, CatalogStep step) {
        return withMissing(withRenamed(before, step));
    }

    private static CatalogStep withRenamed(Catalog before, CatalogStep step) {
        Map<TableEntry, QualifiedName> moves = new LinkedHashMap<>();
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.Renamed(QualifiedName _, TableEntry after)) {
                before.byUuid(after.uuid())
                        .flatMap(old -> of(old, before))
                        .ifPresent(keys -> moves.put(keys, nameOf(after.name())));
            }
        }
        Catalog next = step.next();
        List<Effect> effects = new ArrayList<>(step.effects());
        for (TableEntry keys : moves.keySet()) {
            next = next.without(keys.name());
        }
        for (Map.Entry<TableEntry, QualifiedName> move : moves.entrySet()) {
            next.entry(move.getValue()).ifPresent(leftOver -> effects.add(new Effect.Dropped(leftOver)));
            TableEntry renamed = TableEntries.renamed(move.getKey(), move.getValue());
            next = next.with(renamed);
            effects.add(new Effect.Renamed(move.getKey().name(), renamed));
        }
        return new CatalogStep(next, effects);
    }

    private static CatalogStep withMissing(CatalogStep step) {
        Catalog next = step.next();
        List<Effect> effects = new ArrayList<>(step.effects());
        for (Effect effect : step.effects()) {
            Optional<TableEntry> owner = switch (effect) {
                case Effect.Appeared e -> Optional.of(e.table());
                case Effect.Altered e -> Optional.of(e.after());
                case Effect.Dropped e -> ownerOf(e.table().name(), next);
                case Effect.Detached _,Effect.Renamed _ -> Optional.empty();
            };
            if (owner.isPresent() && deduplicates(owner.get()) && of(owner.get(), next).isEmpty()) {
                TableEntry keys = newTable(owner.get(), next.ddlIndex());
                next = next.with(keys);
                effects.add(new Effect.Appeared(keys));
            }
        }
        return new CatalogStep(next, effects);
    }

    private static TableEntry newTable(TableEntry owner, long ddlIndex) {
        UUID uuid = UUID.nameUUIDFromBytes(("keys/" + ddlIndex + "/" + owner.uuid()).getBytes(StandardCharsets.UTF_8));
        return TableEntries
                .of(DdlStatement.CreateTable.of(nameOf(owner.name()), uuid, MODEL.definition(), MODEL.storage()))
                .getFirst();
    }
}

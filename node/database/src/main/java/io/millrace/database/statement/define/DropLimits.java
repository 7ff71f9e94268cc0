package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The size limits of one statement for what it drops. Sizes are those of this node's shard. */
public record DropLimits(LiveTables tables, SettingValues settings) {
    /** Checks the tables that a statement drops or replaces. */
    void check(DdlStatement statement, Catalog catalog, String database, QueryContext context, List<DdlHook> hooks) {
        for (TableEntry table : dropped(statement, catalog, database).toList()) {
            if (table.kind() != TableKind.ICEBERG) {
                checkTable(table);
            } else {
                tables.requireEngine(table); // only its feature knows whether it has unsent rows
            }
            hooks.forEach(hook -> hook.checkDrop(table, catalog, context));
        }
    }

    /** Whether {@link #check} may refuse the statement in some shard. */
    public boolean mayRefuse(DdlStatement statement, Catalog catalog, String database) {
        boolean hasLimit = settings.get(QuerySettings.MAX_TABLE_SIZE_TO_DROP) > 0;
        return dropped(statement, catalog, database)
                .anyMatch(table -> (hasLimit && table.kind().has(TableKind.Feature.PARTS))
                        || table.kind() == TableKind.ICEBERG
                        || tables.engine(table.uuid()).flatMap(OutboxEngine::outboxOf).isPresent());
    }

    private static Stream<TableEntry> dropped(DdlStatement statement, Catalog catalog, String database) {
        Stream<TableEntry> dropped = switch (statement) {
            case DdlStatement.Drop drop when drop.kind() == DdlStatement.EntityKind.DATABASE -> catalog.tables()
                    .filter(table -> drop.names().stream().anyMatch(name -> name.name().equals(table.database())));
            case DdlStatement.Drop drop ->
                drop.names().stream().flatMap(name -> checked(name.inDatabase(database), catalog));
            default -> replaced(statement).stream().flatMap(name -> checked(name.inDatabase(database), catalog));
        };
        return dropped.map(table -> table.innerTable().flatMap(catalog::attached).orElse(table));
    }

    /** The name of the table that the statement replaces, if that exists. */
    public static Optional<QualifiedName> replaced(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateTable create when create.mode() != DdlStatement.CreateMode.CREATE ->
                Optional.of(create.name());
            case DdlStatement.CreateView create when create.orReplace() -> Optional.of(create.name());
            case DdlStatement.CreateMaterializedView create when create.orReplace() -> Optional.of(create.name());
            default -> Optional.empty();
        };
    }

    /** A detached table has no size, but an Iceberg table may still have unsent rows. */
    private static Stream<TableEntry> checked(QualifiedName name, Catalog catalog) {
        return catalog.entry(name).filter(table -> !table.isDetached() || table.kind() == TableKind.ICEBERG).stream();
    }

    public void checkTable(TableEntry table) {
        tables.engine(table.uuid()).flatMap(OutboxEngine::outboxOf).ifPresent(Outbox::requireSent);
        checkSize(table, Optional.empty(), QuerySettings.MAX_TABLE_SIZE_TO_DROP);
    }

    /** @param partition empty for all */
    public void checkPartition(TableEntry table, Optional<String> partition) {
        checkSize(table, partition, QuerySettings.MAX_PARTITION_SIZE_TO_DROP);
    }

    private void checkSize(TableEntry table, Optional<String> partition, SettingKey<Long> setting) {
        long limitBytes = settings.get(setting);
        if (limitBytes > 0 && table.kind().has(TableKind.Feature.PARTS)
                && tables.find(table.uuid()).orElse(null) instanceof MergeTreeSource source) {
            TableStorage storage = source.replica().storage();
            long sizeBytes = partition.map(storage.index()::inPartition)
                    .orElseGet(storage::partSet)
                    .stream()
                    .mapToLong(part -> part.fact().sizeBytes())
                    .sum();
            if (sizeBytes > limitBytes) {
                throw new UserException(ErrorCode.TABLE_SIZE_EXCEEDS_MAX_DROP_SIZE_LIMIT,
                        "Nothing was dropped: " + partition.map(id -> "partition " + id + " of ").orElse("") + "table "
                                + table.name() + " has " + sizeBytes + " bytes, and " + setting + " is " + limitBytes
                                + ". To go ahead, add SETTINGS " + setting + " = 0");
            }
        }
    }
}

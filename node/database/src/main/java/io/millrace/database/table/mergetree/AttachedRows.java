package io.millrace.database.table.mergetree;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.storage.partition.RowAdapter;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.tier.StoragePolicies;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Fits the rows of attached parts to a table, much as INSERT does. Any thread. */
public final class AttachedRows implements RowAdapter {
    private final TableEntry entry;
    private final Supplier<QueryContext> contexts;
    private final MergeTreeRows keys;
    private final TargetColumns columns;

    private AttachedRows(TableEntry entry, MergeTreeSource table, Supplier<QueryContext> contexts) {
        this.entry = entry;
        this.contexts = contexts;
        this.keys = table.keys().get();
        this.columns = new TargetColumns(
                new TableDefinition(entry.database(), entry.name().name(), entry.uuid(), entry.engineName(),
                        table.definition().columns().stream().map(AttachedRows::keepingValues).toList(), List.of(),
                        List.of(), List.of(), null),
                contexts.get().serverZone(), contexts);
    }

    /** @param contexts the server's, not the statement's: keys must not depend on a session */
    public static PartitionTable partitionTable(TableEntry entry, MergeTreeSource table, TableMerges merges,
            StoragePolicies policies, Supplier<QueryContext> contexts) {
        if (entry.schemaVersion() != table.meaning().layout().schemaVersion()) {
            throw new UserException(ErrorCode.ABORTED,
                    "Table " + entry.name() + " is being altered. Send the statement again");
        }
        MergeRecipe recipe = new MergeTreeRecipe(table.meaning().layout(), table.added(), table.keys(),
                () -> MergeRule.KEEP_ALL, MergeRule.KEEP_ALL, MergeSettings.DEFAULT, table.mutator());
        return new PartitionTable(entry.name().toString(), table.replica(), merges, recipe,
                new AttachedRows(entry, table, contexts), new StorageNames(entry, policies).targetDisk());
    }

    /** Stored values of a MATERIALIZED column are not computed again. */
    private static ColumnDefinition keepingValues(ColumnDefinition column) {
        return column.kind() != ColumnDefinition.Kind.MATERIALIZED ? column
                : new ColumnDefinition(column.name(), column.declaredType(), ColumnDefinition.Kind.DEFAULT,
                        column.expression(), "");
    }

    @Override
    public InsertRows adapt(Block rows) {
        return keys.of(columns.complete(rows, null), List.of(), 0);
    }

    @Override
    public Block upgrade(Block rows, int schemaVersion) {
        List<Field> fields = new ArrayList<>();
        List<Column> values = new ArrayList<>();
        for (Field stored : rows.schema().fields()) {
            CatalogColumn column = entry.column(stored.name()).orElseThrow();
            fields.add(new Field(column.name(), column.type()));
            values.add(new StoredCast(entry, column, contexts).apply(rows.column(stored.name()), stored.type(),
                    schemaVersion));
        }
        return new Block(new Schema(fields), values, rows.rowCount());
    }
}

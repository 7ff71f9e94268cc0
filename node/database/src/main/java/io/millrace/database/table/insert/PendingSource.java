package io.millrace.database.table.insert;

import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.PendingFinal;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A table as a materialized view reads it while that view processes a block which has passed through the table: the committed rows,
 * followed by the <i>pending</i> rows that the same block is about to add. It offers no granules, projections or row count, because these
 * would cover only the committed rows. Thread-safe.
 *
 * @param stored the source of the committed rows: the table itself, or a table that reads it in all shards
 * @param table the table that gets the pending rows
 * @param pending at least one row, with all stored columns of {@code table}
 */
record PendingSource(TableSource stored, TableEngine table, Block pending) implements TableSource {
    private static final SettingValues NOT_FINAL = SettingValues.DEFAULTS.with(QuerySettings.FINAL, "0");

    @Override
    public TableDefinition definition() {
        return stored.definition();
    }

    @Override
    public boolean supportsFinal() {
        return stored.supportsFinal();
    }

    @Override
    public boolean isFinalByDefault() {
        return stored.spread().isPresent() ? table.rows().isFinalByDefault() : stored.isFinalByDefault();
    }

    @Override
    public List<Expression> sortingKey() {
        return stored.sortingKey();
    }

    @Override
    public Optional<Expression> samplingKey() {
        return stored.samplingKey();
    }

    @Override
    public List<TextIndexDefinition> textIndexes() {
        return stored.textIndexes();
    }

    @Override
    public TableSource openedFor(Principal principal) {
        if (stored.spread().isPresent()) {
            // Require the right to read all rows. The analyzer takes this source for a plain table, and the row policies on the shards
            // cannot filter the block's uncommitted rows.
            principal.requireWhole(table.entry().database(), table.entry().name().name());
        }
        return new PendingSource(stored.openedFor(principal), table, pending);
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        if (request.isFinal() && table.rows() instanceof MergeTreeSource parts) {
            PendingFinal combined = new PendingFinal(parts, request, context);
            return combined.scan(stored, pick(asStored(context), combined.columns()));
        }
        Block own = pick(asStored(context), request.columns());
        // Turn FINAL off explicitly, or each shard would apply the table's force_select_final, which the analyzer has decided against.
        return BlockStream.followedBy(stored.scan(request, context.withNodesSettings(NOT_FINAL)), own);
    }

    /**
     * Returns the block's uncommitted rows as their new part will store them: merged by the table's engine if {@code optimize_on_insert} is
     * on.
     */
    private Block asStored(QueryContext context) {
        return context.settings().get(QuerySettings.OPTIMIZE_ON_INSERT) && table.rows() instanceof MergeTreeSource parts
                ? parts.keys().get().merged(parts.keys().get().of(pending, List.of(), 0)).block()
                : pending;
    }

    /**
     * Returns the named columns of the block's uncommitted rows. These rows are in no part and on no shard yet, so a virtual column gets
     * its type's default.
     */
    private Block pick(Block rows, List<String> names) {
        List<Field> fields = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        for (String name : names) {
            Optional<Field> virtual = definition().virtualColumns()
                    .stream()
                    .filter(field -> field.name().equals(name) && table.describe().column(name).isEmpty())
                    .findFirst();
            fields.add(virtual.orElseGet(() -> requireStoredAlike(rows.schema(), name)));
            columns.add(virtual.isEmpty() ? Columns.full(rows.column(name))
                    : defaults(virtual.get().type(), rows.rowCount()));
        }
        return new Block(new Schema(fields), columns, rows.rowCount());
    }

    private static Column defaults(DataType type, int rowCount) {
        ColumnBuilder one = type.newBuilder(1);
        one.appendDefault();
        return one.build().gather(new int[rowCount], rowCount);
    }

    private Field requireStoredAlike(Schema given, String name) {
        if (given.indexOf(name) < 0 || definition().column(name)
                .filter(column -> column.type().equals(given.field(name).type()))
                .isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A view that gets its rows through " + table.entry().name()
                            + " cannot read that table through " + definition().fullName()
                            + ", unless both store column " + name
                            + " with the same type");
        }
        return given.field(name);
    }
}

package io.millrace.database.statement.insert;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The data behind an INSERT as the table {@code input}. They are read as they come, so only once. Owned by the statement's thread. */
final class InputTable implements TableSource {
    private final TableDefinition definition;
    private final Supplier<@Nullable Block> blocks;
    private boolean isScanned;
    private boolean hasEnded;

    /** @param blocks gives block after block, then null */
    InputTable(TableDefinition definition, Supplier<@Nullable Block> blocks) {
        this.definition = definition;
        this.blocks = blocks;
    }

    static UserException readTwice() {
        return new UserException(ErrorCode.INVALID_USAGE_OF_INPUT, "Table function input can be read only once");
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        if (isScanned) {
            throw readTwice();
        }
        isScanned = true;
        Schema schema = new Schema(request.columns()
                .stream()
                .map(name -> new Field(name, definition.column(name).orElseThrow().declaredType()))
                .toList());
        // The statement owns the data, so there is nothing to close.
        return BlockStream.of(schema, () -> {
            Block rows = nextRows(context);
            return rows == null ? null : SmallRows.pick(rows, schema);
        }, () -> {});
    }

    /** Reads what the query did not need, because a client sends all its data before it looks at the answer. */
    void drain(QueryContext context) {
        while (nextRows(context) != null) {
            context.allowance().nextBatch();
        }
    }

    private @Nullable Block nextRows(QueryContext context) {
        while (!hasEnded) {
            context.checkRunning();
            Block block = blocks.get();
            if (block == null) {
                hasEnded = true;
            } else if (block.rowCount() > 0) {
                context.addRead(block.rowCount(), block.sizeBytes());
                return block;
            }
        }
        return null;
    }
}

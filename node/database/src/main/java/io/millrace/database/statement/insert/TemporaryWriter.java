package io.millrace.database.statement.insert;

import io.millrace.database.session.TemporaryTable;
import io.millrace.database.table.definition.Constraints;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.insert.InsertWriter;
import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.Block;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One INSERT into a temporary table. Owned by the inserting thread. */
final class TemporaryWriter implements InsertWriter {
    private final TemporaryTable table;
    private final TargetColumns columns;
    private final Optional<Constraints> constraints;
    private long rows;
    private long bytes;

    TemporaryWriter(TemporaryTable table, QueryContext context) {
        this.table = table;
        this.columns = new TargetColumns(table.definition(), context.serverZone(), () -> context);
        this.constraints = table.entry().map(entry -> new Constraints(entry, () -> context));
    }

    @Override
    public TableDefinition definition() {
        return table.definition();
    }

    @Override
    public void write(Block block, @Nullable OmittedMask omitted) {
        Block complete = columns.complete(block, omitted);
        constraints.ifPresent(checks -> checks.check(complete));
        table.add(complete);
        rows += block.rowCount();
        bytes += block.sizeBytes();
    }

    @Override
    public long writtenRows() {
        return rows;
    }

    @Override
    public long writtenBytes() {
        return bytes;
    }
}

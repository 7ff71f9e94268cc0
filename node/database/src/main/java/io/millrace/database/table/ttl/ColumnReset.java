package io.millrace.database.table.ttl;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.part.ContentHash;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The TTL of a column: expired values become its default.
 *
 * @param defaultValue null for the default of the type
 */
record ColumnReset(Expiry expiry, Field column, @Nullable CompiledExpressions defaultValue) implements TtlAction {

    @Override
    public MergeRule at(long nowSeconds) {
        return rows -> () -> {
            KeyedBlock next = rows.next();
            if (next == null) {
                return null;
            }
            int[] expired = expired(expiry.of(next.block()), nowSeconds);
            return expired.length == 0 ? next
                    : new KeyedBlock(replace(next.block(), column, expired,
                            defaults(next.block().gather(expired, expired.length))), next.key());
        };
    }

    /** A copy of the block in which the given rows, in rising order, have other values in one column. */
    static Block replace(Block block, Field column, int[] rows, Column values) {
        Column replaced = SmallRows.replace(block.column(column.name()), column.type(), rows, values);
        List<Column> columns = new ArrayList<>(block.columns());
        columns.set(block.schema().indexOf(column.name()), replaced);
        return new Block(block.schema(), columns, block.rowCount());
    }

    private static int[] expired(long[] times, long nowSeconds) {
        return IntStream.range(0, times.length).filter(row -> times[row] <= nowSeconds).toArray();
    }

    private Column defaults(Block rows) {
        return defaultValue == null ? Columns.defaults(column.type(), rows.rowCount())
                : defaultValue.apply(rows).getFirst();
    }

    @Override
    public Stream<String> requiredColumns() {
        return Stream.concat(Stream.of(column.name()),
                defaultValue == null ? Stream.empty() : defaultValue.requiredColumns().stream());
    }

    /** Rows stay expired after their reset, so only their values tell whether there is work left. */
    @Override
    public long firstChange(Block rows, long[] times, long nowSeconds) {
        int[] at = expired(times, nowSeconds);
        Block expired = rows.gather(at, at.length);
        boolean isReset = at.length == 0 || checksum(expired.column(column.name())).equals(checksum(defaults(expired)));
        return Arrays.stream(times).filter(time -> !isReset || time > nowSeconds).min().orElse(Expiry.NEVER);
    }

    private ContentChecksum checksum(Column values) {
        return ContentHash.of(new Block(new Schema(List.of(column)), List.of(Columns.full(values)), values.rowCount()));
    }
}

package io.millrace.sql.group;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** For a LIMIT without an order: only the rows of the first groups need to be aggregated. */
final class FirstGroups {
    /** With fewer groups than this in sight, dropping rows costs more than it saves. */
    private static final int MANY_GROUPS = 1024;

    private FirstGroups() {}

    /**
     * A filter for any thread that passes {@code count} groups; empty unless there are many more.
     *
     * @param start the first rows of the input
     */
    static Optional<UnaryOperator<Batch>> filter(GroupBy groupBy, int count, List<Batch> start) {
        KeyIndex seen = new KeyIndex(groupBy.keyTypes());
        for (Batch batch : start) {
            seen.add(groupBy.keysOf(batch), batch.rowCount());
            if (seen.size() > Math.max(MANY_GROUPS, 2L * count)) {
                KeyIndex first = new KeyIndex(groupBy.keyTypes(), count);
                first.add(Stream.of(seen.keys()).map(key -> key.slice(0, count)).toArray(Column[]::new), count);
                return Optional.of(rows -> known(rows, first.find(groupBy.keysOf(rows), rows.rowCount())));
            }
        }
        return Optional.empty();
    }

    private static Batch known(Batch batch, int[] groups) {
        int count = 0;
        for (int row = 0; row < groups.length; row++) {
            if (groups[row] >= 0) {
                groups[count++] = row;
            }
        }
        return batch.gather(groups, count);
    }
}

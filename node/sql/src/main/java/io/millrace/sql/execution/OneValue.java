package io.millrace.sql.execution;

import io.millrace.sql.bulk.ClockChanges;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out from two rows that an expression has the same value in all of them: a function of a time that hardly ever decreases, and
 * has one value somewhat before the least and somewhat after the greatest time. Most blocks of a table partitioned by month lie in one. Stateless.
 */
final class OneValue {
    /** Of Date and DateTime; others may wrap around at the ends of their range. */
    private static final Set<String> DATES = Set.of("toDate", "toYear", "toYYYYMM", "toYYYYMMDD",
            "toStartOfMonth", "toStartOfQuarter", "toStartOfYear");
    /** With fewer rows, the extra evaluation is not worth it. */
    private static final int MIN_ROWS = 1024;

    private OneValue() {}

    /** Empty if the value may differ from row to row. */
    static Optional<ConstColumn> of(Bound expression, Block block) {
        if (block.rowCount() < MIN_ROWS || !(expression instanceof Bound.Call call)
                || !DATES.contains(call.function().name()) || call.arguments().isEmpty()
                || !(call.arguments().getFirst() instanceof Bound.Slot time)
                || !call.arguments().stream().skip(1).allMatch(a -> a instanceof Bound.Constant)) {
            return Optional.empty();
        }
        int at = block.schema().indexOf(time.name());
        return at < 0 ? Optional.empty() : ends(time, block.column(at)).flatMap(ends -> same(call, time, ends, block));
    }

    private static Optional<ConstColumn> same(Bound.Call call, Bound.Slot time, Column ends, Block block) {
        Column values = Columns.full(new Evaluator(time, ends).evaluate(call));
        return RowComparator.of(call.type(), values, values).compare(0, 1) == 0
                ? Optional.of(new ConstColumn(values.gather(new int[1], 1), block.rowCount()))
                : Optional.empty();
    }

    /** Two times such that, if their dates are equal, all dates between them are equal too. */
    private static Optional<Column> ends(Bound.Slot time, Column column) {
        if (time.type() instanceof DateTimeType && column instanceof IntColumn c) {
            return Optional.of(ends(c));
        }
        if (time.type() == DateType.DATE && column instanceof ShortColumn c) {
            return Optional.of(ends(c));
        }
        return Optional.empty();
    }

    private static IntColumn ends(IntColumn column) {
        int[] values = column.values();
        int from = column.offset();
        int end = from + column.rowCount();
        // Unsigned order is that of the signed numbers with their highest bit turned.
        int least = Integer.MAX_VALUE;
        int greatest = Integer.MIN_VALUE;
        for (int i = from; i < end; i++) {
            int value = values[i] ^ Integer.MIN_VALUE;
            least = Math.min(least, value);
            greatest = Math.max(greatest, value);
        }
        return ClockChanges.widened(Integer.toUnsignedLong(least ^ Integer.MIN_VALUE),
                Integer.toUnsignedLong(greatest ^ Integer.MIN_VALUE));
    }

    private static ShortColumn ends(ShortColumn column) {
        int least = Integer.MAX_VALUE;
        int greatest = 0;
        for (int i = 0; i < column.rowCount(); i++) {
            least = Math.min(least, column.unsignedAt(i));
            greatest = Math.max(greatest, column.unsignedAt(i));
        }
        return new ShortColumn(new short[] {(short) least, (short) greatest}, 0, 2);
    }
}

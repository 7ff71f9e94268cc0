package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The sum of the rises from row to row. With times, states are joined in the order of their times; else in the order they come. */
final class DeltaSum extends Accumulator {
    // The places of a group's numbers, in the order of the state.
    private static final int SUM = 0;
    private static final int FIRST = 1;
    private static final int FIRST_TIME = 2;
    private static final int LAST = 3;
    private static final int LAST_TIME = 4;
    private static final int SEEN = 5;
    private static final int PLACES = 6;

    private final NumberBits values;
    private final @Nullable NumberBits times;
    private final long[] piece = new long[PLACES];
    private long[] runs = new long[0];

    DeltaSum(NumberBits values, @Nullable NumberBits times) {
        this.values = values;
        this.times = times;
    }

    @Override
    protected void resize(int capacity) {
        runs = Arrays.copyOf(runs, Allowance.arrayLength((long) capacity * PLACES, Long.BYTES));
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        Kernels.RowToLong value = values.rows(arguments[0], values.type());
        Kernels.RowToLong time = times == null ? row -> 0 : times.rows(arguments[1], times.type());
        piece[SUM] = 0;
        piece[SEEN] = 1;
        for (int row = 0; row < rowCount; row++) {
            piece[FIRST] = value.apply(row);
            piece[FIRST_TIME] = time.apply(row);
            System.arraycopy(piece, FIRST, piece, LAST, 2);
            joinAfter(groups[row] * PLACES);
        }
    }

    private void joinAfter(int at) {
        if (runs[at + SEEN] == 0) {
            System.arraycopy(piece, 0, runs, at, PLACES);
        } else {
            addRise(at, runs[at + LAST], piece[FIRST]);
            System.arraycopy(piece, LAST, runs, at + LAST, 2);
        }
    }

    private void addRise(int at, long from, long to) {
        runs[at + SUM] = values.plus(values.plus(runs[at + SUM], values.isLess(from, to) ? values.minus(to, from) : 0),
                piece[SUM]);
    }

    private void join(int at) {
        if (piece[SEEN] == 0) {
            return;
        }
        if (times == null || runs[at + SEEN] == 0 || isBefore(times, runs, at, piece, 0)) {
            joinAfter(at);
        } else if (isBefore(times, piece, 0, runs, at)) {
            addRise(at, piece[LAST], runs[at + FIRST]);
            System.arraycopy(piece, FIRST, runs, at + FIRST, 2);
        } else if (values.isLess(runs[at + FIRST], piece[FIRST])) {
            // The times overlap. As in ClickHouse, nothing is added and the greater values stay.
            runs[at + FIRST] = piece[FIRST];
            runs[at + LAST] = piece[LAST];
        }
    }

    private static boolean isBefore(NumberBits times, long[] a, int atA, long[] b, int atB) {
        if (a[atA + LAST_TIME] != b[atB + FIRST_TIME]) {
            return times.isLess(a[atA + LAST_TIME], b[atB + FIRST_TIME]);
        }
        return times.isLess(a[atA + LAST_TIME], b[atB + LAST_TIME])
                || times.isLess(a[atA + FIRST_TIME], b[atB + FIRST_TIME]);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        System.arraycopy(((DeltaSum) other).runs, otherGroup * PLACES, piece, 0, PLACES);
        join(group * PLACES);
    }

    private @Nullable NumberBits typeAt(int place) {
        return place == FIRST_TIME || place == LAST_TIME ? times : values;
    }

    @Override
    public void write(int group, ByteSink out) {
        for (int place = 0; place < SEEN; place++) {
            NumberBits type = typeAt(place);
            if (type != null) {
                type.write(runs[group * PLACES + place], out);
            }
        }
        out.put((int) runs[group * PLACES + SEEN]);
    }

    @Override
    public void read(int group, StateInput in) {
        for (int place = 0; place < SEEN; place++) {
            NumberBits type = typeAt(place);
            piece[place] = type == null ? 0 : type.read(in);
        }
        piece[SEEN] = in.flag() ? 1 : 0;
        join(group * PLACES);
    }

    @Override
    protected Column finish(int groupCount) {
        return values.column(groupCount, group -> runs[group * PLACES + SUM]);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * runs.length;
    }
}

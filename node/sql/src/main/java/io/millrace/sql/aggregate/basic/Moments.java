package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;

/**
 * Sums of values and of their products. In memory the values are measured from the group's first ones, so large values that lie close
 * together lose no digits. A state measures from zero, as ClickHouse does.
 */
final class Moments extends Accumulator {
    /** Decides which sums a state has. */
    enum Kind {
        VARIANCE, COVARIANCE, CORRELATION
    }

    /** The result, from the count and the summed products of distances from the means. */
    interface Formula {
        double of(double count, double xy, double xx, double yy);
    }

    // The places of a group's numbers.
    private static final int COUNT = 0;
    private static final int ORIGIN_X = 1;
    private static final int X = 2;
    private static final int XX = 3;
    private static final int ORIGIN_Y = 4;
    private static final int Y = 5;
    private static final int YY = 6;
    private static final int XY = 7;
    private static final int PLACES = 8;

    private final int[] written;
    private final Formula formula;
    private final List<DataType> types;
    private final NumberType result;
    private final double[] fromZero = new double[PLACES];
    private double[] sums = new double[0];

    Moments(Kind kind, Formula formula, List<DataType> types, NumberType result) {
        this.written = switch (kind) {
            case VARIANCE -> new int[] {COUNT, X, XX};
            case COVARIANCE -> new int[] {COUNT, X, Y, XY};
            case CORRELATION -> new int[] {COUNT, X, Y, XY, XX, YY};
        };
        this.formula = formula;
        this.types = types;
        this.result = result;
    }

    @Override
    protected void resize(int capacity) {
        sums = Arrays.copyOf(sums, Allowance.arrayLength((long) capacity * PLACES, Double.BYTES));
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput first = DoubleInput.of(arguments[0], types.getFirst());
        DoubleInput second = DoubleInput.of(arguments[arguments.length - 1], types.getLast());
        for (int i = 0; i < rowCount; i++) {
            int at = groups[i] * PLACES;
            if (sums[at + COUNT]++ == 0) {
                sums[at + ORIGIN_X] = first.at(i);
                sums[at + ORIGIN_Y] = second.at(i);
            }
            double x = first.at(i) - sums[at + ORIGIN_X];
            sums[at + X] += x;
            sums[at + XX] += x * x;
            if (arguments.length == 2) {
                double y = second.at(i) - sums[at + ORIGIN_Y];
                sums[at + Y] += y;
                sums[at + YY] += y * y;
                sums[at + XY] += x * y;
            }
        }
    }

    /** Adds sums that have another origin. */
    private static void addMoved(double[] target, int to, double[] source, int from) {
        double count = source[from + COUNT];
        double dx = source[from + ORIGIN_X] - target[to + ORIGIN_X];
        double dy = source[from + ORIGIN_Y] - target[to + ORIGIN_Y];
        double x = source[from + X];
        double y = source[from + Y];
        target[to + COUNT] += count;
        target[to + X] += x + count * dx;
        target[to + Y] += y + count * dy;
        target[to + XX] += source[from + XX] + dx * (2 * x + count * dx);
        target[to + YY] += source[from + YY] + dy * (2 * y + count * dy);
        target[to + XY] += source[from + XY] + dx * y + dy * x + count * dx * dy;
    }

    private void take(int group, double[] source, int from) {
        if (sums[group * PLACES + COUNT] == 0) {
            System.arraycopy(source, from, sums, group * PLACES, PLACES);
        } else {
            addMoved(sums, group * PLACES, source, from);
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        take(group, ((Moments) other).sums, otherGroup * PLACES);
    }

    @Override
    protected boolean isUnchangedByMergingFrom() {
        return true;
    }

    @Override
    public void write(int group, ByteSink out) {
        Arrays.fill(fromZero, 0);
        addMoved(fromZero, 0, sums, group * PLACES);
        for (int place : written) {
            StateBytes.putFloating(out, fromZero[place], result.widthBytes());
        }
    }

    @Override
    public void read(int group, StateInput in) {
        Arrays.fill(fromZero, 0);
        for (int place : written) {
            fromZero[place] = in.floating(result.widthBytes());
        }
        take(group, fromZero, 0);
    }

    @Override
    protected Column finish(int groupCount) {
        double[] out = new double[groupCount];
        for (int g = 0; g < groupCount; g++) {
            int at = g * PLACES;
            double count = sums[at + COUNT];
            double x = sums[at + X];
            double y = sums[at + Y];
            out[g] = formula.of(count, sums[at + XY] - x * y / count, Math.max(0, sums[at + XX] - x * x / count),
                    Math.max(0, sums[at + YY] - y * y / count));
        }
        return ColumnShapes.ofDoubles(result, out, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * sums.length;
    }
}

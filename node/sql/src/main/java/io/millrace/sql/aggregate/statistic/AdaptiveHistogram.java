package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Arrays;
import java.util.Collections;

/** The streaming histogram of Ben-Haim and Tom-Tov: weighted points, of which the two nearest are joined while there are too many. */
final class AdaptiveHistogram extends Accumulator {
    /** Lower bound, upper bound, height. */
    static final TupleType BIN = new TupleType(Collections.<DataType> nCopies(3, NumberType.FLOAT64));

    private final DataType type;
    private final int binCount;
    private Points[] byGroup = new Points[0];

    AdaptiveHistogram(DataType type, int binCount) {
        this.type = type;
        this.binCount = binCount;
    }

    /** In the order of their means. */
    private final class Points {
        final double[] means = new double[2 * binCount];
        final double[] weights = new double[2 * binCount];
        int count;
        double least = Double.MAX_VALUE;
        double most = -Double.MAX_VALUE;

        void widen(double low, double high) {
            least = Math.min(least, low);
            most = Math.max(most, high);
        }

        void add(double mean, double weight) {
            int at = count++;
            for (; at > 0 && means[at - 1] > mean; at--) {
                means[at] = means[at - 1];
                weights[at] = weights[at - 1];
            }
            means[at] = mean;
            weights[at] = weight;
            if (count == means.length) {
                compress();
            }
        }

        void addAll(Points other) {
            widen(other.least, other.most);
            for (int i = 0; i < other.count; i++) {
                add(other.means[i], other.weights[i]);
            }
        }

        void compress() {
            while (count > binCount) {
                int nearest = 0;
                for (int i = 1; i + 1 < count; i++) {
                    nearest = gapAfter(i) < gapAfter(nearest) ? i : nearest;
                }
                joinWithNext(nearest);
            }
        }

        double gapAfter(int i) {
            return means[i + 1] - means[i];
        }

        void joinWithNext(int i) {
            weights[i] += weights[i + 1];
            means[i] += weights[i + 1] * gapAfter(i) / weights[i];
            count--;
            System.arraycopy(means, i + 2, means, i + 1, count - i - 1);
            System.arraycopy(weights, i + 2, weights, i + 1, count - i - 1);
        }

        /** Changes the points, so it is for a copy. */
        void appendBins(TupleColumnBuilder out) {
            compress();
            for (int i = count - 2; i >= 0; i--) {
                if (gapAfter(i) <= Math.ulp(means[i])) {
                    joinWithNext(i);
                }
            }
            for (int i = 0; i < count; i++) {
                double neighbours = weights[Math.max(0, i - 1)] + weights[Math.min(count - 1, i + 1)];
                Append.floating(out.elements().get(0), i == 0 ? least : (means[i - 1] + means[i]) / 2);
                Append.floating(out.elements().get(1), i == count - 1 ? most : (means[i] + means[i + 1]) / 2);
                Append.floating(out.elements().get(2), (6 * weights[i] + neighbours) / 8);
                out.endRow();
            }
        }
    }

    @Override
    protected void resize(int capacity) {
        Allowance.ask(sizeBytes(capacity - byGroup.length));
        byGroup = Arrays.copyOf(byGroup, capacity);
    }

    private Points of(int group) {
        if (byGroup[group] == null) {
            byGroup[group] = new Points();
        }
        return byGroup[group];
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput values = DoubleInput.of(arguments[0], type);
        for (int row = 0; row < rowCount; row++) {
            double value = values.at(row);
            if (!Double.isFinite(value)) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "Aggregate function histogram needs finite values, got " + value);
            }
            of(groups[row]).widen(value, value);
            of(groups[row]).add(value, 1);
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        of(group).addAll(((AdaptiveHistogram) other).of(otherGroup));
    }

    @Override
    public void write(int group, ByteSink out) {
        Points points = of(group);
        StateBytes.putFloating(out, points.least, Double.BYTES);
        StateBytes.putFloating(out, points.most, Double.BYTES);
        out.putVarint(points.count);
        for (int i = 0; i < points.count; i++) {
            StateBytes.putFloating(out, points.means[i], Double.BYTES);
            StateBytes.putFloating(out, points.weights[i], Double.BYTES);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        of(group).widen(in.floating(Double.BYTES), in.floating(Double.BYTES));
        int count = in.varintCount(2 * Double.BYTES);
        in.require(count <= 2 * binCount, "it has more bins than the function keeps");
        for (int i = 0; i < count; i++) {
            of(group).add(in.floating(Double.BYTES), in.floating(Double.BYTES));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.arrays(BIN, groupCount, (group, out) -> {
            Points copy = new Points();
            copy.addAll(of(group));
            copy.appendBins((TupleColumnBuilder) out);
        });
    }

    @Override
    public long sizeBytes(int groupCount) {
        return (96 + 32L * binCount) * groupCount;
    }
}

package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** An accumulator whose state is a fixed number of doubles, of one or two numeric arguments. */
final class DoublesAccumulator extends Accumulator {
    /** What the doubles mean. The state of no rows is all zeros. */
    interface Summary {
        int length();

        /** Fills in the state of one row. With one argument, y is x. */
        void ofRow(double x, double y, double[] state);

        /** Merges {@code piece} into the state that starts at {@code at}. */
        default void join(double[] states, int at, double[] piece) {
            for (int i = 0; i < piece.length; i++) {
                states[at + i] += piece[i];
            }
        }

        void write(double[] state, ByteSink out);

        void read(StateInput in, double[] state);
    }

    private final Summary summary;
    private final List<DataType> types;
    private final DataType result;
    private final List<ToDoubleFunction<double[]>> formulas;
    private final double[] piece;
    private double[] states = new double[0];

    /** There is a formula for the result, or for each of its elements if it is a tuple. */
    DoublesAccumulator(Summary summary, List<DataType> types, DataType result,
            List<ToDoubleFunction<double[]>> formulas) {
        this.summary = summary;
        this.types = types;
        this.result = result;
        this.formulas = formulas;
        this.piece = new double[summary.length()];
    }

    @Override
    protected void resize(int capacity) {
        states = Arrays.copyOf(states, Allowance.arrayLength((long) capacity * piece.length, Double.BYTES));
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput x = DoubleInput.of(arguments[0], types.getFirst());
        DoubleInput y = DoubleInput.of(arguments[arguments.length - 1], types.getLast());
        for (int row = 0; row < rowCount; row++) {
            summary.ofRow(x.at(row), y.at(row), piece);
            summary.join(states, groups[row] * piece.length, piece);
        }
    }

    /** Valid until the next call. */
    private double[] load(int group) {
        System.arraycopy(states, group * piece.length, piece, 0, piece.length);
        return piece;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        summary.join(states, group * piece.length, ((DoublesAccumulator) other).load(otherGroup));
    }

    @Override
    public void write(int group, ByteSink out) {
        summary.write(load(group), out);
    }

    @Override
    public void read(int group, StateInput in) {
        Arrays.fill(piece, 0);
        summary.read(in, piece);
        summary.join(states, group * piece.length, piece);
    }

    @Override
    protected Column finish(int groupCount) {
        DataType each = formulas.size() == 1 ? result : NumberType.FLOAT64;
        List<Column> columns = formulas.stream()
                .map(formula -> Kernels.doubles(each, groupCount, group -> formula.applyAsDouble(load(group))))
                .toList();
        return columns.size() == 1 ? columns.getFirst() : new TupleColumn(columns, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * states.length;
    }

    static void writeFrom(int first, double[] state, int widthBytes, ByteSink out) {
        for (int i = first; i < state.length; i++) {
            StateBytes.putFloating(out, state[i], widthBytes);
        }
    }

    static void readFrom(int first, double[] state, int widthBytes, StateInput in) {
        for (int i = first; i < state.length; i++) {
            state[i] = in.floating(widthBytes);
        }
    }
}

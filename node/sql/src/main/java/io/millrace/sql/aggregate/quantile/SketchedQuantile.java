package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Quantiles from a sketch for each group. */
final class SketchedQuantile extends Accumulator {
    private final List<DataType> types;
    private final DataType each;
    private final QuantileLevels levels;
    private final Supplier<QuantileSketch> newSketch;
    private QuantileSketch[] sketches = new QuantileSketch[0];
    private long heldBytes;

    SketchedQuantile(List<DataType> types, DataType each, QuantileLevels levels, Supplier<QuantileSketch> newSketch) {
        this.types = types;
        this.each = each;
        this.levels = levels;
        this.newSketch = newSketch;
    }

    @Override
    protected void resize(int capacity) {
        sketches = Arrays.copyOf(sketches, capacity);
    }

    private QuantileSketch of(int group) {
        if (sketches[group] == null) {
            sketches[group] = newSketch.get();
            heldBytes += sketches[group].sizeBytes();
        }
        return sketches[group];
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        QuantileNumbers numbers = new QuantileNumbers(types.getFirst());
        long[] number = new long[numbers.wordCount()];
        IntPredicate load = numbers.loader(arguments[0], number);
        LongInput second = arguments.length == 2 ? LongInput.of(arguments[1], types.getLast()) : null;
        double unit = StrictMath.pow(10, types.getFirst().scale() - each.scale());
        for (int row = 0; row < rowCount; row++) {
            if (load.test(row)) {
                QuantileSketch sketch = of(groups[row]);
                long before = sketch.sizeBytes();
                sketch.add(numbers.toDouble(number, 0) / unit, second == null ? 0 : second.at(row));
                heldBytes += sketch.sizeBytes() - before;
            }
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        QuantileSketch sketch = of(group);
        long before = sketch.sizeBytes();
        sketch.merge(((SketchedQuantile) other).of(otherGroup));
        heldBytes += sketch.sizeBytes() - before;
    }

    @Override
    public void write(int group, ByteSink out) {
        of(group).write(out);
    }

    @Override
    public void read(int group, StateInput in) {
        QuantileSketch sketch = of(group);
        long before = sketch.sizeBytes();
        sketch.read(in);
        heldBytes += sketch.sizeBytes() - before;
    }

    @Override
    protected Column finish(int groupCount) {
        ColumnBuilder out = each.newBuilder(groupCount);
        for (int g = 0; g < groupCount; g++) {
            for (double level : levels.all()) {
                QuantileNumbers.appendResult(of(g).at(level), out);
            }
        }
        return levels.result(out, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return heldBytes + 64L * groupCount;
    }
}

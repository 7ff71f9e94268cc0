package io.millrace.sql.aggregate;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernel;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import java.util.List;

/** Feeds the same rows to other accumulators and makes its result of theirs. Its state is their states in a row. */
public final class DerivedAccumulator extends Accumulator {
    private final List<Accumulator> sources;
    private final boolean hasOwnMark;
    private final Kernel result;

    public DerivedAccumulator(List<Accumulator> sources, boolean hasOwnMark, Kernel result) {
        this.sources = List.copyOf(sources);
        this.hasOwnMark = hasOwnMark;
        this.result = result;
    }

    @Override
    protected void resize(int capacity) {
        sources.forEach(source -> source.reserve(capacity));
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        sources.forEach(source -> source.add(arguments, groups, rowCount, groupCount));
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        for (int i = 0; i < sources.size(); i++) {
            sources.get(i).merge(group, ((DerivedAccumulator) other).sources.get(i), otherGroup);
        }
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        for (int i = 0; i < sources.size(); i++) {
            sources.get(i)
                    .mergeAll(((DerivedAccumulator) other).sources.get(i), otherGroups, groups, count, groupCount);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        if (hasOwnMark) {
            StateBytes.putOwnMark(out);
        }
        sources.forEach(source -> source.write(group, out));
    }

    @Override
    public void read(int group, StateInput in) {
        if (hasOwnMark) {
            StateBytes.readOwnMark(in);
        }
        sources.forEach(source -> source.read(group, in));
    }

    @Override
    protected Column finish(int groupCount) {
        return result.apply(sources.stream().map(source -> source.result(groupCount)).toArray(Column[]::new),
                groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return sources.stream().mapToLong(source -> source.sizeBytes(groupCount)).sum();
    }
}

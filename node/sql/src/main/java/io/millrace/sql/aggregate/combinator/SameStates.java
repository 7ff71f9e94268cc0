package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import java.util.Arrays;
import java.util.function.Supplier;

/** Has the states of another accumulator, but is fed or finished in another way: -If, -Array, -Merge, -State. */
final class SameStates extends Accumulator {
    /** Passes rows on. An argument may be a dictionary. */
    interface Feed {
        void add(Accumulator inner, Column[] arguments, int[] groups, int rowCount, int groupCount);
    }

    /** Makes the result. */
    interface Finish {
        Column of(Accumulator inner, int groupCount);
    }

    private final Accumulator inner;
    private final Feed feed;
    private final Finish finish;

    SameStates(Accumulator inner, Feed feed, Finish finish) {
        this.inner = inner;
        this.feed = feed;
        this.finish = finish;
    }

    static AggregateFunction fedBy(AggregateFunction nested, Feed feed) {
        return new AggregateFunction(nested.declaredType(), nested.layout(),
                () -> new SameStates(nested.newAccumulator(), feed, Accumulator::result));
    }

    /** Takes a column of the function's states. */
    static AggregateFunction merging(AggregateFunction nested) {
        return fedBy(nested, (inner, arguments, groups, rowCount, groupCount) -> inner.addStates(arguments[0], groups,
                rowCount, groupCount));
    }

    /** Gives the function's states in place of its results. */
    static Supplier<Accumulator> states(AggregateFunction nested) {
        return () -> new SameStates(nested.newAccumulator(), Accumulator::add, Accumulator::states);
    }

    /** Passes on the rows at which {@code wanted} is 1. */
    static void addSome(Accumulator inner, Column[] arguments, int[] groups, byte[] wanted, int rowCount,
            int groupCount) {
        int[] count = new int[1];
        int[] rows = ColumnShapes.selected(wanted, rowCount, count);
        if (count[0] == rowCount) {
            inner.add(arguments, groups, rowCount, groupCount);
            return;
        }
        Column[] some = new Column[arguments.length];
        Arrays.setAll(some, c -> arguments[c].gather(rows, count[0]));
        if (groupCount == 1) {
            inner.addToGroup(some, 0, count[0]);
            return;
        }
        int[] theirGroups = new int[count[0]];
        for (int i = 0; i < theirGroups.length; i++) {
            theirGroups[i] = groups[rows[i]];
        }
        inner.add(some, theirGroups, count[0], groupCount);
    }

    @Override
    protected void resize(int capacity) {
        inner.reserve(capacity);
    }

    @Override
    protected Column prepared(Column argument) {
        return argument instanceof DictionaryColumn ? argument : super.prepared(argument);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        feed.add(inner, arguments, groups, rowCount, groupCount);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        inner.merge(group, ((SameStates) other).inner, otherGroup);
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        inner.mergeAll(((SameStates) other).inner, otherGroups, groups, count, groupCount);
    }

    @Override
    public void write(int group, ByteSink out) {
        inner.write(group, out);
    }

    @Override
    public void read(int group, StateInput in) {
        inner.read(group, in);
    }

    @Override
    protected Column finish(int groupCount) {
        return finish.of(inner, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return inner.sizeBytes(groupCount);
    }
}

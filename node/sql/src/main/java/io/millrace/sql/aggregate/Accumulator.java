package io.millrace.sql.aggregate;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The states of all groups of one aggregate function. The same calls in the same order give the same bytes on every machine. Writing
 * states or results leaves the accumulator usable. Owned by one thread.
 */
public abstract class Accumulator {
    private static final int LONG_RUN_ROWS = 64;

    private int capacity;

    /** Makes the arrays by group {@code capacity} long, which is more than before. New groups have the state of no rows. */
    protected abstract void resize(int capacity);

    /** {@link #add}, with the groups reserved. */
    protected abstract void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount);

    /** {@link #addToGroup}, with the group reserved. */
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        int[] groups = new int[Allowance.arrayLength(rowCount, Integer.BYTES)];
        if (group != 0) {
            Arrays.fill(groups, group);
        }
        addRows(arguments, groups, rowCount, group + 1);
    }

    /** Whether {@link #addRowsToGroup} is quicker than {@link #addRows}, and gives exactly the same state. */
    protected boolean takesRuns() {
        return false;
    }

    /** An argument in a form that {@link #addRows} takes: unless this is overridden, neither a constant nor with dictionaries. */
    protected Column prepared(Column argument) {
        return ColumnShapes.withoutDictionary(Columns.full(argument));
    }

    /** {@link #mergeAll}, with the groups reserved. An override takes no lock, and must leave {@code other} as it is. */
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        synchronized (other.isUnchangedByMergingFrom() ? this : other) { // no other thread takes this lock
            for (int i = 0; i < count; i++) {
                merge(groups[i], other, otherGroups[i]);
            }
        }
    }

    /** Some accumulators rearrange their states or use a scratch array when they are merged from. Threads then take turns. */
    protected boolean isUnchangedByMergingFrom() {
        return false;
    }

    /** Merges a state of another accumulator of the same function into {@code group}. Both groups are reserved. */
    public abstract void merge(int group, Accumulator other, int otherGroup);

    /** Writes the state of a reserved group: at least one byte. */
    public abstract void write(int group, ByteSink out);

    /**
     * Reads one state and merges it into a reserved group. Takes memory only in proportion to the bytes that are there.
     *
     * @throws ParseFailure if the bytes are no state; the accumulator cannot be used after that
     */
    public abstract void read(int group, StateInput in);

    /** {@link #result}, with the groups reserved. The column shares no array that may still change. */
    protected abstract Column finish(int groupCount);

    /** Heap bytes of the states, roughly. */
    public abstract long sizeBytes(int groupCount);

    /**
     * This function's {@link #result} for a count of groups, from an accumulator that gets the same rows. Empty unless that one has the
     * same states, which this function can then also merge.
     */
    public Optional<IntFunction<Column>> resultFrom(Accumulator other) {
        return Optional.empty();
    }

    /** Makes room for the groups below {@code groupCount}. */
    public final void reserve(int groupCount) {
        if (groupCount > capacity) {
            capacity = Allowance.grownLength(capacity, groupCount, Long.BYTES);
            resize(capacity);
        }
    }

    /**
     * Feeds rows.
     *
     * @param arguments columns of the types it was made for, in any form: constants and dictionaries are spelled out only if need be
     * @param groups the group of each row
     * @param groupCount groups there are so far: every group number is less
     */
    public final void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        reserve(groupCount);
        if (groupCount == 1) {
            addRowsToGroup(allPrepared(arguments), 0, rowCount);
            return;
        }
        Column[] columns = allPrepared(arguments);
        int done = takesRuns() ? addLongRuns(columns, groups, rowCount) : 0;
        if (done == 0) {
            addRows(columns, groups, rowCount, groupCount);
        } else if (done < rowCount) {
            addRows(sliced(columns, done, rowCount), Arrays.copyOfRange(groups, done, rowCount), rowCount - done,
                    groupCount);
        }
    }

    /**
     * Row by row, each step would wait for the one before to reach memory. Ends where the runs are no longer long on average.
     *
     * @return how many of the first rows it has added
     */
    private int addLongRuns(Column[] columns, int[] groups, int rowCount) {
        if (rowCount < LONG_RUN_ROWS || !Arrays.equals(groups, 0, LONG_RUN_ROWS - 1, groups, 1, LONG_RUN_ROWS)) {
            return 0;
        }
        int from = 0;
        for (int runCount = 0; from < rowCount && from >= runCount * LONG_RUN_ROWS; runCount++) {
            int sameCount = Arrays.mismatch(groups, from, rowCount - 1, groups, from + 1, rowCount);
            int end = sameCount < 0 ? rowCount : from + sameCount + 1;
            addRowsToGroup(sliced(columns, from, end), groups[from], end - from);
            from = end;
        }
        return from;
    }

    private static Column[] sliced(Column[] columns, int fromRow, int endRowExclusive) {
        Column[] slices = new Column[columns.length];
        for (int i = 0; i < slices.length; i++) {
            slices[i] = columns[i].slice(fromRow, endRowExclusive);
        }
        return slices;
    }

    /** As {@link #add} for rows that are all of one group. Floats may be added in another order. */
    public final void addToGroup(Column[] arguments, int group, int rowCount) {
        reserve(group + 1);
        addRowsToGroup(allPrepared(arguments), group, rowCount);
    }

    private Column[] allPrepared(Column[] arguments) {
        Column[] columns = new Column[arguments.length];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = prepared(arguments[i]);
        }
        return columns;
    }

    /**
     * Merges the state {@code otherGroups[i]} of another accumulator of the same function into {@code groups[i]}, for each {@code i} below
     * {@code count} in turn. The groups of {@code other} must be reserved. Several threads may merge from it at once.
     */
    public final void mergeAll(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        reserve(groupCount);
        mergeGroups(other, otherGroups, groups, count, groupCount);
    }

    /** Merges each row of a column of states into its group. */
    public final void addStates(Column states, int[] groups, int rowCount, int groupCount) {
        reserve(groupCount);
        StringInput rows = StringInput.of(ColumnShapes.withoutDictionary(states));
        StateInput in = new StateInput();
        try {
            for (int row = 0; row < rowCount; row++) {
                if (rows.length(row) > 0) { // else the column's default: the state of no rows
                    read(groups[row], in.over(rows.bytes(), rows.start(row), rows.end(row)));
                }
            }
        } catch (ParseFailure e) {
            throw e.toUser();
        }
    }

    /** The state of each group, as a column of the type AggregateFunction holds it. */
    public final StringColumn states(int groupCount) {
        reserve(groupCount);
        ByteSink out = new ByteSink(groupCount);
        int[] offsets = new int[Allowance.arrayLength(groupCount + 1L, Integer.BYTES)];
        for (int g = 0; g < groupCount; g++) {
            write(g, out);
            offsets[g + 1] = out.length();
        }
        return new StringColumn(out.array(), offsets, 0, groupCount);
    }

    /** One row per group. */
    public final Column result(int groupCount) {
        reserve(groupCount);
        return finish(groupCount);
    }
}

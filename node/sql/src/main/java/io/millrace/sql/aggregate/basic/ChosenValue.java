package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.OrderedLongs;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.RowComparator;
import java.util.List;

/** Keeps one row for each group: the last argument chooses it, and the first is the result. min has one argument, argMin two. */
final class ChosenValue extends Accumulator {
    private final GroupValues[] columns;
    private final GroupValues keys;
    private final ValueChoice choice;
    /** By group, its best row in the present block + 1; all 0 between blocks. */
    private int[] best = new int[0];

    ChosenValue(List<GroupValues> columns, ValueChoice choice) {
        this.columns = columns.toArray(GroupValues[]::new);
        this.keys = columns.getLast();
        this.choice = choice;
    }

    @Override
    protected void resize(int capacity) {
        best = new int[capacity];
        for (GroupValues column : columns) {
            column.resize(capacity);
        }
    }

    /** Few rows are kept, so strings stay constant or coded. */
    @Override
    protected Column prepared(Column argument) {
        return Cells.plain(argument) instanceof StringColumn && !keys.type().isNullable() ? argument
                : super.prepared(argument);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        int[] touched = new int[Math.min(rowCount, groupCount)];
        Column key = arguments[arguments.length - 1];
        int touchedCount = !choice.compares() ? chooseByPlace(groups, rowCount, touched)
                : keys.type().shape() instanceof Shape.OfInteger
                        ? chooseByNumber(new OrderedLongs(keys.type()).keysOf(key, rowCount), groups, touched)
                        : chooseByOrder(RowComparator.of(keys.type(), key, key), groups, rowCount, touched);
        for (int i = 0; i < touchedCount; i++) {
            int g = touched[i];
            if (choice != ValueChoice.FIRST || !keys.has(g)) {
                for (int c = 0; c < columns.length; c++) {
                    propose(columns[c], arguments[c], best[g] - 1);
                }
                decide(g);
            }
            best[g] = 0;
        }
    }

    private static void propose(GroupValues values, Column column, int row) {
        if (column instanceof NullableColumn) {
            values.propose(column, row);
        } else {
            values.propose(Cells.plain(column), Cells.plainRow(column, row));
        }
    }

    /** Each of these three fills in {@link #best}, lists the groups that have rows, and returns their count. */
    private int chooseByPlace(int[] groups, int rowCount, int[] touched) {
        int count = 0;
        for (int row = 0; row < rowCount; row++) {
            int g = groups[row];
            if (best[g] == 0) {
                touched[count++] = g;
                best[g] = row + 1;
            } else if (choice == ValueChoice.LAST) {
                best[g] = row + 1;
            }
        }
        return count;
    }

    private int chooseByNumber(long[] numbers, int[] groups, int[] touched) {
        long reverse = choice == ValueChoice.LEAST ? 0 : -1;
        int count = 0;
        for (int row = 0; row < numbers.length; row++) {
            int g = groups[row];
            if (best[g] == 0) {
                touched[count++] = g;
                best[g] = row + 1;
            } else if ((numbers[row] ^ reverse) < (numbers[best[g] - 1] ^ reverse)) {
                best[g] = row + 1;
            }
        }
        return count;
    }

    private int chooseByOrder(RowComparator order, int[] groups, int rowCount, int[] touched) {
        int count = 0;
        for (int row = 0; row < rowCount; row++) {
            int g = groups[row];
            if (best[g] == 0) {
                touched[count++] = g;
                best[g] = row + 1;
            } else if (choice.replaces(order.compare(row, best[g] - 1))) {
                best[g] = row + 1;
            }
        }
        return count;
    }

    private void decide(int group) {
        if (keys.isCandidateBetter(group, choice)) {
            for (GroupValues column : columns) {
                column.takeCandidate(group);
            }
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ChosenValue that = (ChosenValue) other;
        if (that.keys.has(otherGroup)) {
            for (int c = 0; c < columns.length; c++) {
                columns[c].propose(that.columns[c], otherGroup);
            }
            decide(group);
        }
    }

    @Override
    protected boolean isUnchangedByMergingFrom() {
        return true;
    }

    @Override
    public void write(int group, ByteSink out) {
        for (GroupValues column : columns) {
            column.write(group, out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        boolean hasValue = columns[0].propose(in);
        in.require(columns.length == 1 || keys.propose(in) == hasValue, "only one of its two values is there");
        if (hasValue) {
            decide(group);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return columns[0].copyValues(groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        long sum = 4L * best.length;
        for (GroupValues column : columns) {
            sum += column.sizeBytes();
        }
        return sum;
    }
}

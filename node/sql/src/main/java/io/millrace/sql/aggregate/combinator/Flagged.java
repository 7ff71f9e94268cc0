package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import java.util.Arrays;

/** Notes which groups had rows. The others get the default of the result type, which is NULL if that is Nullable. */
final class Flagged extends Accumulator {
    /** Where a state has the flag. */
    enum Place {
        /** The inner state follows only if the flag is set. */
        BEFORE,
        /** The same, but every group counts as one that had rows. */
        ALWAYS_SET,
        AFTER
    }

    private final Accumulator inner;
    private final DataType type;
    private final Place place;
    private boolean[] hasRows = new boolean[0];

    private Flagged(Accumulator inner, DataType type, Place place) {
        this.inner = inner;
        this.type = type;
        this.place = place;
    }

    static AggregateFunction around(AggregateFunction nested, DataType type, Place place) {
        String layout = place == Place.AFTER ? nested.layout() + " flag" : "flag " + nested.layout();
        return new AggregateFunction(type, "(" + layout + ")", () -> new Flagged(nested.newAccumulator(), type, place));
    }

    @Override
    protected void resize(int capacity) {
        inner.reserve(capacity);
        hasRows = Arrays.copyOf(hasRows, capacity);
    }

    @Override
    protected Column prepared(Column argument) {
        return argument;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; place != Place.ALWAYS_SET && row < rowCount; row++) {
            hasRows[groups[row]] = true;
        }
        inner.add(arguments, groups, rowCount, groupCount);
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        hasRows[group] |= rowCount > 0;
        inner.addToGroup(arguments, group, rowCount);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        Flagged that = (Flagged) other;
        hasRows[group] |= that.hasRows[otherGroup];
        inner.merge(group, that.inner, otherGroup);
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        Flagged that = (Flagged) other;
        for (int i = 0; i < count; i++) {
            hasRows[groups[i]] |= that.hasRows[otherGroups[i]];
        }
        inner.mergeAll(that.inner, otherGroups, groups, count, groupCount);
    }

    @Override
    public void write(int group, ByteSink out) {
        if (place == Place.AFTER) {
            inner.write(group, out);
            out.put(hasRows[group] ? 1 : 0);
        } else if (hasRows[group] || place == Place.ALWAYS_SET) {
            out.put(1);
            inner.write(group, out);
        } else {
            out.put(0);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        if (place == Place.AFTER) {
            inner.read(group, in);
            hasRows[group] |= in.flag();
        } else if (in.flag()) {
            inner.read(group, in);
            hasRows[group] = true;
        } else {
            in.require(place == Place.BEFORE, "it does not start with the flag of Nullable arguments");
        }
    }

    @Override
    protected Column finish(int groupCount) {
        Column result = inner.result(groupCount);
        if (place == Place.ALWAYS_SET) {
            return result;
        }
        Column values = type.isNullable() && !(result instanceof NullableColumn) ? ColumnShapes.withMask(result, null)
                : result;
        ColumnBuilder out = type.newBuilder(groupCount);
        for (int g = 0; g < groupCount; g++) {
            if (hasRows[g]) {
                out.appendFrom(values, g);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }

    @Override
    public long sizeBytes(int groupCount) {
        return inner.sizeBytes(groupCount) + hasRows.length;
    }
}

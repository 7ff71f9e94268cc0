package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import java.util.Arrays;

/** Makes a function over Nullable arguments of one over plain arguments: it sees only the rows without a NULL. */
public final class NullSkipping {
    private NullSkipping() {}

    /** The result is NULL if no row is left. */
    public static AggregateFunction withNullResult(AggregateFunction nested) {
        return skipping(Flagged.around(nested, TypeTraits.asNullable(nested.type()), Flagged.Place.BEFORE));
    }

    /** The result is as it was. ClickHouse starts the states of some such functions with a flag all the same. */
    public static AggregateFunction withSameResult(AggregateFunction nested, boolean hasFlag) {
        return skipping(hasFlag ? Flagged.around(nested, nested.declaredType(), Flagged.Place.ALWAYS_SET) : nested);
    }

    /** For an argument that is always NULL. */
    public static AggregateFunction withOnlyNull(AggregateFunction nested) {
        AggregateFunction unfed = withNullResult(nested);
        return new AggregateFunction(NothingType.NULL, unfed.layout(), () -> new SameStates(unfed.newAccumulator(),
                Accumulator::add, (inner, groupCount) -> Columns.full(Columns.defaults(NothingType.NULL, groupCount))));
    }

    private static AggregateFunction skipping(AggregateFunction nested) {
        return SameStates.fedBy(nested, (inner, arguments, groups, rowCount, groupCount) -> {
            byte[] wanted = new byte[rowCount];
            Arrays.fill(wanted, (byte) 1);
            Column[] plain = new Column[arguments.length];
            for (int c = 0; c < arguments.length; c++) {
                byte[] nulls = ColumnShapes.nullMask(arguments[c]);
                if (nulls != null) {
                    for (int row = 0; row < rowCount; row++) {
                        wanted[row] &= (byte) (1 - nulls[row]);
                    }
                }
                plain[c] = ColumnShapes.withoutNulls(arguments[c]);
            }
            SameStates.addSome(inner, plain, groups, wanted, rowCount, groupCount);
        });
    }
}

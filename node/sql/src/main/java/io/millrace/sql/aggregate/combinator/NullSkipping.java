package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import org.jspecify.annotations.Nullable;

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
            byte[] wanted = null;
            Column[] plain = new Column[arguments.length];
            for (int c = 0; c < arguments.length; c++) {
                byte[] nulls = ColumnShapes.nullMask(arguments[c]);
                if (nulls != null) {
                    wanted = without(nulls, wanted, rowCount);
                }
                plain[c] = arguments[c] instanceof DictionaryColumn d
                        ? new DictionaryColumn(d.dictionary(), false, d.codes(), d.offset(), d.rowCount())
                        : ColumnShapes.withoutNulls(arguments[c]);
            }
            if (wanted == null) {
                inner.add(plain, groups, rowCount, groupCount);
            } else {
                SameStates.addSome(inner, plain, groups, wanted, rowCount, groupCount);
            }
        });
    }

    /** Turns {@code nulls} into the rows that are still wanted. */
    private static byte[] without(byte[] nulls, byte @Nullable [] wanted, int rowCount) {
        for (int row = 0; row < rowCount; row++) {
            nulls[row] = (byte) ((1 - nulls[row]) & (wanted == null ? 1 : wanted[row]));
        }
        return nulls;
    }
}

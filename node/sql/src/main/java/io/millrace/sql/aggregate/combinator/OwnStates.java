package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.aggregate.Division;
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;

/**
 * Cuts a call in two at the states of its own accumulator. Unlike -State and -Merge, which may estimate, the halves give the answer of
 * the plain call, unless its {@link Division} is by rows.
 */
public final class OwnStates {
    /** Of the column between the halves. */
    public static final DataType TYPE = StringType.STRING;

    private OwnStates() {}

    /** Takes the function's arguments, and gives states. */
    public static AggregateFunction making(AggregateFunction function) {
        return new AggregateFunction(TYPE, function.layout(),
                SameStates.states(function), Division.STATES,
                new AggregateOrigin.StatesOf(function));
    }

    /** Takes states, and gives the function's result. */
    public static AggregateFunction merging(AggregateFunction function) {
        AggregateFunction fed = SameStates.merging(function);
        return new AggregateFunction(fed.declaredType(), fed.layout(), fed.accumulator(), Division.STATES);
    }
}

package io.millrace.sql.aggregate;

import io.millrace.sql.function.Argument;
import io.millrace.values.type.DataType;
import java.util.List;

/** What an {@link AggregateFunction} was made of. Another node makes the same function of it. */
public sealed interface AggregateOrigin {
    /** A call in a query. */
    record Called(String name, List<Argument> parameters, List<DataType> types) implements AggregateOrigin {
        public Called {
            parameters = List.copyOf(parameters);
            types = List.copyOf(types);
        }
    }

    /** The half of a function that gives its own states. */
    record StatesOf(AggregateFunction whole) implements AggregateOrigin {}
}

package io.millrace.values.type.state;

import io.millrace.values.type.DataType;
import java.util.List;
import java.util.ServiceLoader;

/** The aggregate functions, as far as types need them. Found by {@link ServiceLoader}. Thread-safe. */
public interface StateFunctions {
    /** @throws UserException if there is no such function, or it does not take these arguments */
    StateType stateType(AggregateName function, List<DataType> arguments);

    /** @throws UserException also if the function's result cannot serve as its state */
    SimpleStateType simpleStateType(AggregateName function, DataType valueType);
}

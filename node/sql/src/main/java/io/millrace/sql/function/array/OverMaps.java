package io.millrace.sql.function.array;

import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.tuple.TupleType;

/** A function with a lambda, applied to the (key, value) tuples of maps. Where it would return an array, it returns a map. */
record OverMaps(HigherOrderFunction ofArrays, boolean needsLambda, boolean takesLimit) implements HigherOrderFunction {
    @Override
    public boolean takesMaps() {
        return true;
    }

    @Override
    public DataType resultType(String name, DataType lambdaType, DataType elementType) {
        DataType result = ofArrays.resultType(name, lambdaType, elementType);
        if (!(result instanceof ArrayType array)) {
            return result;
        }
        if (array.element() instanceof TupleType entry && entry.elements().size() == 2) {
            return new MapType(entry.elements().get(0), entry.elements().get(1));
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS,
                "The lambda of " + name + " must return (key, value), not " + lambdaType.text());
    }

    @Override
    public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
        return ofArrays.apply(results, lambdaType, array, elementType);
    }
}

package io.millrace.sql.function.array;

import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.function.UnaryOperator;

/** A function whose lambda is a condition on each element. */
record OverCondition(UnaryOperator<DataType> resultOfElement, Body body, boolean needsLambda)
        implements
            HigherOrderFunction {
    interface Body {
        /** @param truths 1 for each element that meets the condition */
        Column apply(ArrayColumn array, byte[] truths, DataType resultType);
    }

    @Override
    public DataType resultType(String name, DataType lambdaType, DataType elementType) {
        if (!Takes.CONDITION.test(lambdaType)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Unexpected type of filter column: the lambda of " + name + " returns " + lambdaType.text()
                            + " instead of UInt8");
        }
        return resultOfElement.apply(elementType);
    }

    @Override
    public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
        byte[] truths = LogicFunctions.truths(results, lambdaType, results.rowCount());
        return body.apply(array, truths, resultOfElement.apply(elementType));
    }
}

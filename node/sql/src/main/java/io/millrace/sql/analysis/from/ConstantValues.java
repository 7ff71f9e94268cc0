package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;

/** Constants as Java values: what table functions take. */
final class ConstantValues {
    private ConstantValues() {}

    static Object of(Bound bound, Expression.FunctionCall call) {
        if (!(bound instanceof Bound.Constant c) || c.value().isNull(0)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table function " + call.name()
                    + " takes constants that are not NULL: " + QueryLine.of(call));
        }
        Argument argument = new Argument(c.type(), c.value());
        DataType type = TypeTraits.plain(c.type());
        if (type == BoolType.BOOL) {
            return argument.integer() != 0;
        }
        if (StringType.isStringLike(type)) {
            return argument.string();
        }
        if (type == NumberType.UINT64 && argument.integer() < 0) {
            return new java.math.BigInteger(Long.toUnsignedString(argument.integer()));
        }
        if (NumberRules.isInteger(type)) {
            return argument.integer();
        }
        if (NumberRules.isFloating(type)) {
            return argument.number();
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS,
                "Table function " + call.name() + " takes no argument of type " + type
                        .text());
    }
}

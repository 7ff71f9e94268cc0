package io.millrace.server.statement;

import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import java.time.ZoneOffset;

/** Finds integers that a conversion cut off, as it does in expressions, where data must not be changed in silence. Stateless. */
final class IntegerLoss {
    private static final FormatSettings PLAIN = FormatSettings.defaults(ZoneOffset.UTC);

    private IntegerLoss() {}

    /** @throws UserException ARGUMENT_OUT_OF_BOUND (69) when the integers in the first row of both columns differ */
    static void check(DataType type, Column value, Field field, Column converted) {
        if (type.equals(field.type()) || !isInteger(type) || !isInteger(field.type())) {
            return;
        }
        String given = text(type, value);
        if (!given.equals(text(field.type(), converted))) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND, "Value " + given + " is out of range of type "
                    + field.type().text() + " of column " + field.name());
        }
    }

    private static boolean isInteger(DataType type) {
        return switch (type) {
            case NullableType t -> isInteger(t.inner());
            case LowCardinalityType t -> isInteger(t.inner());
            case ArrayType t -> isInteger(t.element());
            default -> type.isWholeNumber();
        };
    }

    private static String text(DataType type, Column column) {
        ByteSink out = new ByteSink(32);
        new ValueText(type, PLAIN).write(column, 0, out);
        return out.copyString();
    }
}

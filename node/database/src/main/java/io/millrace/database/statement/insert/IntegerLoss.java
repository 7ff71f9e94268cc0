package io.millrace.database.statement.insert;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;

/** Finds integers that a conversion cut off, as it does in expressions, where data must not be changed in silence. Stateless. */
final class IntegerLoss {
    private static final FormatSettings PLAIN = FormatSettings.defaults(ZoneOffset.UTC);

    private IntegerLoss() {}

    /** @throws UserException ARGUMENT_OUT_OF_BOUND (69) when the integers in the first row of both columns differ */
    static void check(DataType type, Column value, Field field, Column converted) {
        check(type, ColumnShapes.flat(value), field.type(), ColumnShapes.flat(converted), field);
    }

    private static void check(DataType from, Column given, DataType to, Column converted, Field field) {
        if (from.equals(to)) {
            return;
        }
        if (isInteger(from) && isInteger(to)) {
            String text = text(from, given);
            if (!text.equals(text(to, converted))) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND, "Value " + text + " is out of range of type "
                        + field.type().text() + " of column " + field.name());
            }
        } else if (given instanceof ArrayColumn a && converted instanceof ArrayColumn b) {
            for (int i = 0; i < a.lengthAt(0); i++) {
                check(from.innerTypes().getFirst(), element(a, i), to.innerTypes().getFirst(), element(b, i), field);
            }
        } else if (from instanceof TupleType a && to instanceof TupleType b) {
            for (int i = 0; i < b.elements().size(); i++) {
                int source = b.castSource(a, i);
                if (source >= 0) {
                    check(a.elements().get(source), ((TupleColumn) given).elements().get(source), b.elements().get(i),
                            ((TupleColumn) converted).elements().get(i), field);
                }
            }
        }
    }

    private static Column element(ArrayColumn array, int index) {
        return array.elements().slice(array.startAt(0) + index, array.startAt(0) + index + 1);
    }

    private static boolean isInteger(DataType type) {
        return type instanceof ArrayType array ? isInteger(array.element()) : TypeTraits.plain(type).isWholeNumber();
    }

    private static String text(DataType type, Column column) {
        ByteSink out = new ByteSink(32);
        new ValueText(type, PLAIN).write(column, 0, out);
        return out.copyString();
    }
}

package io.millrace.values.type.enumeration;

import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;

/** To an enum: integers by their value, other enums by their names. */
final class EnumCasts {
    private EnumCasts() {}

    static Column byValue(Column column, DataType from, EnumType to) {
        LongInput in = LongInput.of(column, from);
        long[] out = new long[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            out[i] = in.at(i);
            if (out[i] != (int) out[i] || to.entryOf((int) out[i]) == null) {
                throw new UserException(ErrorCode.UNKNOWN_ELEMENT_OF_ENUM, "Unexpected value " + out[i] + " in enum");
            }
        }
        return ColumnShapes.ofLongs(to, out, out.length);
    }

    static Column byName(Column column, EnumType from, EnumType to) {
        LongInput in = LongInput.of(column, from);
        long[] out = new long[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            EnumType.Entry entry = from.entryOf((int) in.at(i));
            EnumType.Entry target = entry == null ? null : to.entryOf(entry.name());
            if (target == null) {
                throw new UserException(ErrorCode.UNKNOWN_ELEMENT_OF_ENUM, "Unknown element '"
                        + (entry == null ? Long.toString(in.at(i)) : entry.name()) + "' for enum " + to.text());
            }
            out[i] = target.value();
        }
        return ColumnShapes.ofLongs(to, out, out.length);
    }
}

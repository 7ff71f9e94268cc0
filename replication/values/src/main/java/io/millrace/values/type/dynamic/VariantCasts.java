package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ValueText;
import java.time.ZoneId;

/** Casts to a Variant. They see Nullable and LowCardinality, and the column is no constant. */
public final class VariantCasts {
    private VariantCasts() {}

    /** From a member, or from a Variant with some of the members. */
    public static Conversion toVariant(DataType from, VariantType to) {
        if (!to.holds(from)) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                    "Cannot convert " + from.text() + " to " + to.text() + ": a Variant takes only its own types");
        }
        DataType member = to.findMember(from);
        if (member != null) {
            return DynamicCasts.packing(from, new byte[] {(byte) to.members().indexOf(member)}, to);
        }
        return column -> from instanceof VariantType ? column : Columns.defaults(to, column.rowCount()).copyFull();
    }

    /** One value of VALUES or of the list of IN. If its type is no member, its text chooses one: 42 may be a UInt64. */
    public static Column ofConstant(DataType from, Column value, VariantType to, ZoneId serverZone) {
        if (to.holds(from)) {
            return toVariant(from, to).apply(value);
        }
        FormatSettings settings = FormatSettings.defaults(serverZone);
        ByteSink text = new ByteSink(64);
        new ValueText(from, settings).write(value, 0, text);
        ColumnBuilder out = to.newBuilder(1);
        new ValueText(to, settings).parse(text.array(), 0, text.length(), out);
        return out.build();
    }
}

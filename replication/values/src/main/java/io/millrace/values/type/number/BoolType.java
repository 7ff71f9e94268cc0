package io.millrace.values.type.number;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.ValueCast;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** True or false, kept as a UInt8. */
public enum BoolType implements DataType {
    BOOL;

    @Override
    public String text() {
        return "Bool";
    }

    @Override
    public Shape shape() {
        return NumberType.UINT8.shape();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new BoolReader(context, to);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new BoolWriter();
    }

    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        return NumberRules.isInteger(from) ? ValueCast.ofBits(bits -> bits == 0 ? 0 : 1) : null;
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return from instanceof NumberType ? column -> NumberCasts.toBool(column, from) : null;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.anyCase(parser -> BOOL, "Bool", "BOOLEAN"));
    }
}

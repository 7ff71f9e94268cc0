package io.millrace.values.type.time;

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
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A number of units of time, kept as an Int64. */
public enum IntervalType implements DataType {
    NANOSECOND, MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR, DAY, WEEK, MONTH, QUARTER, YEAR;

    /** As in the names of functions: {@code Day}. */
    public String unit() {
        return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }

    @Override
    public String text() {
        return "Interval" + unit();
    }

    @Override
    public Shape shape() {
        return NumberType.INT64.shape();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return NumberType.INT64.newReader(context, to);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return NumberType.INT64.newWriter(settings);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return from == NumberType.INT64 ? column -> column
                : from instanceof NumberType ? NumberType.INT64.castFrom(from, context) : null;
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return to == NumberType.INT64 ? column -> column
                : to instanceof NumberType ? to.castFrom(NumberType.INT64, context) : null;
    }

    @Override
    public boolean isRightAligned() {
        return true;
    }

    public static List<TypeFamily> families() {
        return Stream.of(values()).map(TypeFamily::of).toList();
    }
}

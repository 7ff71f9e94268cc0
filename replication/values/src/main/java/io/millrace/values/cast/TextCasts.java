package io.millrace.values.cast;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JoinedTexts;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import java.time.ZoneId;
import java.util.Map;

/** To String and from it. */
public final class TextCasts {
    /** 1900-01-01. */
    private static final int FIRST_DAY = -25_567;

    private TextCasts() {}

    static Conversion toText(DataType from, ZoneId zone, Map<String, String> formatSettings) {
        if (from == StringType.STRING) {
            return column -> column;
        }
        if (from instanceof FixedStringType) {
            return column -> withoutPadding((FixedBytesColumn) column);
        }
        // As in ClickHouse, settings change only the text of a value with parts.
        FormatSettings settings = FormatSettings.defaults(zone)
                .with(from instanceof JsonType || !from.innerTypes().isEmpty() ? formatSettings : Map.of());
        return column -> {
            ValueText values = new ValueText(from, settings);
            return JoinedTexts.of(column.rowCount(), (row, out) -> values.write(column, row, out));
        };
    }

    static Column withPadding(FixedBytesColumn column) {
        StringColumnBuilder out = new StringColumnBuilder(column.rowCount());
        for (int i = 0; i < column.rowCount(); i++) {
            out.append(column.bytes(), column.startAt(i), column.width());
        }
        return out.build();
    }

    private static Column withoutPadding(FixedBytesColumn column) {
        StringColumnBuilder out = new StringColumnBuilder(column.rowCount());
        for (int i = 0; i < column.rowCount(); i++) {
            int from = column.startAt(i);
            int end = from + column.width();
            while (end > from && column.bytes()[end - 1] == 0) {
                end--;
            }
            out.append(column.bytes(), from, end - from);
        }
        return out.build();
    }

    /** Text that is no value throws. */
    static Conversion fromText(DataType to, ZoneId zone, Map<String, String> formatSettings) {
        FormatSettings settings = FormatSettings.defaults(zone).with(formatSettings);
        return column -> {
            ValueText values = new ValueText(to, settings);
            StringInput in = StringInput.of(column);
            int n = column.rowCount();
            ColumnBuilder out = to.newBuilder(n);
            for (int i = 0; i < n; i++) {
                values.parse(in.bytes(), in.start(i), textEnd(column, in, i, values.type()), out);
            }
            return out.build();
        };
    }

    /** Whether a FixedString holds the type's own bytes, and not its text. */
    private static boolean isStoredForm(Column column, DataType type) {
        return column instanceof FixedBytesColumn fixed && type.shape().equals(new Shape.OfFixedBytes(fixed.width()));
    }

    /** The padding of a FixedString is no part of a number's or an address's text. */
    private static int textEnd(Column column, StringInput in, int row, DataType to) {
        int end = in.end(row);
        if (column instanceof FixedBytesColumn && !StringType.isStringLike(to)) {
            while (end > in.start(row) && in.bytes()[end - 1] == 0) {
                end--;
            }
        }
        return end;
    }

    private static ValueText values(DataType type, ZoneId zone, boolean isExact, boolean bestEffort) {
        FormatSettings settings = FormatSettings.defaults(zone);
        return new ValueText(type,
                bestEffort ? settings : settings.with(FormatSetting.DATE_TIME_INPUT_FORMAT, "basic"), isExact);
    }

    /** Text that is no value becomes NULL. */
    public static Conversion fromTextOrNull(NullableType to, ZoneId zone, boolean checkOverflow, boolean bestEffort) {
        return column -> {
            if (isStoredForm(column, to.inner())) {
                return ColumnShapes.withMask(column, null);
            }
            ValueText values = values(to.inner(), zone, checkOverflow, bestEffort);
            StringInput in = StringInput.of(column);
            int n = column.rowCount();
            NullableColumnBuilder out = (NullableColumnBuilder) to.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (values.tryParse(in.bytes(), in.start(i), textEnd(column, in, i, values.type()), out.values())) {
                    out.endValue();
                } else {
                    out.appendNull();
                }
            }
            return out.build();
        };
    }

    /** Text that is no value becomes the type's default. */
    public static Conversion fromTextOrDefault(DataType to, ZoneId zone, boolean checkOverflow, boolean bestEffort) {
        return column -> {
            if (isStoredForm(column, to)) {
                return column;
            }
            ValueText values = values(to, zone, checkOverflow, bestEffort);
            StringInput in = StringInput.of(column);
            int n = column.rowCount();
            ColumnBuilder out = to.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (!values.tryParse(in.bytes(), in.start(i), textEnd(column, in, i, values.type()), out)) {
                    appendZero(to, out);
                }
            }
            return out.build();
        };
    }

    /** Date32 counts from 1900: there that is its zero. */
    public static void appendZero(DataType to, ColumnBuilder out) {
        if (to == DateType.DATE32) {
            ((IntColumnBuilder) out).append(FIRST_DAY);
        } else {
            out.appendDefault();
        }
    }
}

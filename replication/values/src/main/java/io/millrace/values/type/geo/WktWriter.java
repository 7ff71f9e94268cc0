package io.millrace.values.type.geo;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** Writes well-known text. As in ClickHouse, numbers have six digits, and the rings of a polygon are closed. */
public final class WktWriter {
    private static final MathContext DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);

    private WktWriter() {}

    /** The column is no constant. */
    public static void write(GeoKind kind, Column column, int row, ByteSink out) {
        out.put(kind.keyword());
        int wraps = kind == GeoKind.POINT || kind == GeoKind.RING && ((ArrayColumn) column).lengthAt(row) > 0 ? 1 : 0;
        out.repeat("(", wraps);
        value(kind, column, row, false, out);
        out.repeat(")", wraps);
    }

    private static void value(GeoKind kind, Column column, int row, boolean closes, ByteSink out) {
        if (kind.element == null) {
            number(coordinate(column, 0, row), out);
            out.put(' ');
            number(coordinate(column, 1, row), out);
            return;
        }
        ArrayColumn list = (ArrayColumn) column;
        int first = list.startAt(row);
        if (kind == GeoKind.POLYGON && list.lengthAt(row) == 1
                && ((ArrayColumn) list.elements()).lengthAt(first) == 0) {
            out.put("()");
            return;
        }
        out.put('(');
        for (int i = first; i < list.endAt(row); i++) {
            out.put(i > first ? "," : "");
            value(kind.element, list.elements(), i, kind == GeoKind.POLYGON, out);
        }
        if (closes && list.lengthAt(row) > 1 && !isSamePoint(list.elements(), first, list.endAt(row) - 1)) {
            out.put(',');
            value(GeoKind.POINT, list.elements(), first, false, out);
        }
        out.put(')');
    }

    private static boolean isSamePoint(Column points, int a, int b) {
        return coordinate(points, 0, a) == coordinate(points, 0, b)
                && coordinate(points, 1, a) == coordinate(points, 1, b);
    }

    private static double coordinate(Column points, int axis, int row) {
        return ((DoubleColumn) ((TupleColumn) points).elements().get(axis)).valueAt(row);
    }

    private static void number(double value, ByteSink out) {
        if (!Double.isFinite(value)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "A coordinate in WKT cannot be " + value);
        }
        BigDecimal rounded = new BigDecimal(value, DIGITS).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        out.put(exponent >= -4 && exponent < DIGITS.getPrecision() ? rounded.toPlainString()
                : rounded.scaleByPowerOfTen(-exponent).toPlainString()
                        + String.format(Locale.ROOT, "e%+03d", exponent));
    }
}

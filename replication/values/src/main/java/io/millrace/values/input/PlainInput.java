package io.millrace.values.input;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import java.time.ZoneId;
import java.util.EnumMap;
import java.util.Map;

/** Converts single values to one type that is neither Nullable nor LowCardinality. Owned by one thread. */
final class PlainInput {
    /** The sources without parameters. */
    enum Source {
        SIGNED(NumberType.INT64), UNSIGNED(NumberType.UINT64), BOOLEAN(BoolType.BOOL), FLOAT(NumberType.FLOAT32),
        DOUBLE(NumberType.FLOAT64), DAY(DateType.DATE32);

        @SuppressWarnings("ImmutableEnumChecker") // types are immutable
        private final DataType type;

        Source(DataType type) {
            this.type = type;
        }
    }

    private static final int LONG_DIGITS = 18;
    private static final int MAX_SCALE = 76;
    private static final int MAX_PRECISION = 9;

    private final DataType type;
    private final Shape shape;
    private final FormatSettings settings;
    // Each route is made for its first value.
    private final Map<Source, InputRoute> routes = new EnumMap<>(Source.class);
    private final InputRoute[] instants = new InputRoute[MAX_PRECISION + 1];
    private final ZoneId[] instantZones = new ZoneId[MAX_PRECISION + 1];
    private final InputRoute[] decimals = new InputRoute[LONG_DIGITS + 1];
    private final InputRoute[] wideDecimals = new InputRoute[MAX_SCALE + 1];
    private final byte[] scratch = new byte[32];
    private final byte[] bigEndian = new byte[Long.BYTES];

    PlainInput(DataType type, FormatSettings settings) {
        this.type = type;
        this.shape = type.shape();
        this.settings = settings;
    }

    void append(Source source, long bits, ColumnBuilder out) {
        InputRoute route = routes.get(source);
        if (route == null) {
            route = new InputRoute(source.type, 0, type, settings);
            routes.put(source, route);
        }
        route.append(bits, out);
    }

    void appendInstant(long ticks, int precision, ZoneId zone, ColumnBuilder out) {
        requireUpTo(MAX_PRECISION, precision, "precision of an instant");
        if (!zone.equals(instantZones[precision])) {
            instantZones[precision] = zone;
            instants[precision] = new InputRoute(new DateTime64Type(precision, zone), precision, type, settings);
        }
        instants[precision].append(ticks, out);
    }

    void appendDecimal(long unscaled, int scale, ColumnBuilder out) {
        if (scale < 0 || scale > LONG_DIGITS) {
            for (int i = 0; i < Long.BYTES; i++) {
                bigEndian[i] = (byte) (unscaled >> 56 - 8 * i);
            }
            appendDecimal(bigEndian, 0, Long.BYTES, scale, out);
            return;
        }
        if (decimals[scale] == null) {
            decimals[scale] = new InputRoute(new DecimalType(LONG_DIGITS, scale), scale, type, settings);
        }
        decimals[scale].append(unscaled, out);
    }

    void appendDecimal(byte[] bytes, int from, int length, int scale, ColumnBuilder out) {
        requireUpTo(MAX_SCALE, scale, "scale of a decimal");
        int last = from + length - 1;
        int size = length;
        while (size > 1 && bytes[last - size + 1] == bytes[last - size + 2] >> 7) {
            size--; // only repeats the sign
        }
        requireUpTo(scratch.length, size, "number of bytes of a decimal");
        byte sign = size > 0 ? (byte) (bytes[from] >> 7) : 0;
        for (int i = 0; i < scratch.length; i++) {
            scratch[i] = i < size ? bytes[last - i] : sign;
        }
        if (shape instanceof Shape.OfWideInteger && shape.isSigned() && type.scale() == scale
                && size <= shape.widthBytes()) {
            Append.bytes(out, scratch, 0, shape.widthBytes());
        } else if (size <= Long.BYTES && scale <= LONG_DIGITS) {
            appendDecimal(ValueReader.littleEndian(scratch, 0, Long.BYTES, Long.BYTES), scale, out);
        } else {
            if (wideDecimals[scale] == null) {
                wideDecimals[scale] = new InputRoute(new DecimalType(MAX_SCALE, scale), 0, type, settings);
            }
            wideDecimals[scale].append(scratch, out);
        }
    }

    /** Appends the bytes as the value itself, if the type has such a binary form of this length. */
    boolean tryAppendBinary(byte[] bytes, int from, int length, ColumnBuilder out) {
        if (length != shape.widthBytes()) {
            return false;
        }
        if (shape instanceof Shape.OfLongPair) {
            for (int i = 0; i < length; i++) {
                scratch[i] = bytes[from + (i ^ 7)];
            }
            Append.bytes(out, scratch, 0, length);
            return true;
        }
        boolean isStoredSo = shape instanceof Shape.OfFixedBytes
                || shape instanceof Shape.OfWideInteger && type.isWholeNumber();
        if (isStoredSo) {
            Append.bytes(out, bytes, from, length);
        }
        return isStoredSo;
    }

    private static void requireUpTo(int max, int value, String what) {
        if (value < 0 || value > max) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "The " + what + " must be 0 to " + max + ", but is " + value);
        }
    }
}

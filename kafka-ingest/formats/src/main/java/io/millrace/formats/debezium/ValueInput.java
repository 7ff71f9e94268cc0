package io.millrace.formats.debezium;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the JSON values of one field from Kafka Connect's encoding, and appends them to one column (step 4 in {@code package-info}). It
 * belongs to the decoder's thread.
 */
final class ValueInput {
    /**
     * The largest scale that a decimal in a message may have, which is PostgreSQL's own limit on digits. A larger scale would let a small
     * message expand into a huge text.
     */
    private static final int MAX_SCALE = 131_072;
    private static final List<String> VARIABLE_DECIMAL = List.of("scale", "value");
    /**
     * A table for decoding Base64. For each byte value it has the six bits that the character stands for, or -1 if the byte is no Base64
     * character.
     */
    private static final int[] SEXTETS = IntStream.range(0, 256)
            .map("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"::indexOf)
            .toArray();

    private final ConnectType from;
    private final String name;
    private final TypedInput to;
    private final DataType type;
    private final boolean isString;
    /**
     * The bound of the fast path for integers, dates and timestamps. A number from 0 up to this bound, exclusive, is stored exactly as it
     * was sent, without conversion. The bound is 0 if the column has no such path.
     */
    private final long storedBelow;
    /**
     * The bound of the fast path for decimals. An unscaled integer from 0 up to this bound, exclusive, is stored exactly as it was sent.
     * The bound is 0 unless the column is a Decimal of at most 18 digits with the field's scale.
     */
    private final long digitsBelow;
    private final JsonText text = new JsonText();
    private final JsonMembers decimal = new JsonMembers(VARIABLE_DECIMAL, Map.of());
    private @Nullable ValueInput element;

    ValueInput(ConnectType from, Field column, FormatSettings settings, ColumnBuilder target) {
        this(from, column.name(), new TypedInput(column.name(), column.type(), settings, target));
    }

    private ValueInput(ConnectType from, String name, TypedInput to) {
        this.from = from;
        this.name = name;
        this.to = to;
        this.type = TypeTraits.plain(to.type());
        this.isString = TypeTraits.withoutNullable(to.type()) == StringType.STRING
                && !(to.type() instanceof LowCardinalityType);
        this.storedBelow = storedBelow();
        this.digitsBelow = type instanceof DecimalType column && column.scale() == from.scale()
                && column.precision() <= DecimalDigits.MOST
                        ? Integers.powerOfTen(column.precision())
                        : 0;
    }

    /** Returns the text that a column has for a JSON value. It is slow, and empty for a value that the column cannot hold. */
    static Optional<String> textOf(ConnectType from, Field column, String json, FormatSettings settings) {
        ColumnBuilder value = column.type().newBuilder(1);
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        try {
            new ValueInput(from, column, settings, value).put(bytes, 0, bytes.length);
        } catch (UserException _) {
            return Optional.empty();
        }
        return Optional.of(ChangeColumns.textOf(column.type(), value.build(), 0, settings));
    }

    private long storedBelow() {
        return switch (from.kind()) {
            case INT8, INT16, INT32, INT64 ->
                type instanceof NumberType number && type.isWholeNumber() && number.widthBytes() <= Long.BYTES
                        ? -1L >>> (Long.SIZE + 1 - Byte.SIZE * number.widthBytes())
                        : 0;
            case DATE -> type instanceof DateType ? to.timeGuard().range().most() : 0;
            case TIMESTAMP ->
                type instanceof DateTime64Type time && time.precision() == from.scale() ? to.timeGuard().range().most()
                        : 0;
            case BOOLEAN, FLOAT32, FLOAT64, UUID, BYTES, ARRAY, TEXT, DECIMAL, VARIABLE_DECIMAL, TIME, DURATION -> 0;
        };
    }

    boolean tryPutStored(long number) {
        boolean fits = number >= 0 && number < storedBelow;
        if (fits) {
            to.putStored(number);
        }
        return fits;
    }

    /** The fast path for the text of a decimal that is not negative, and has the column's number of digits after its point. */
    boolean tryPutDigits(byte[] b, int p, int end) {
        int point = from.scale() == 0 ? end : end - from.scale() - 1;
        if (digitsBelow == 0 || point <= p || end - p > DecimalDigits.MOST || (point < end && b[point] != '.')) {
            return false;
        }
        long digits = 0;
        for (int q = p; q < end; q++) {
            if (JsonScan.isDigit(b[q])) {
                digits = 10 * digits + b[q] - '0';
            } else if (q != point) {
                return false;
            }
        }
        if (digits < digitsBelow) {
            to.putStored(digits);
        }
        return digits < digitsBelow;
    }

    /**
     * Converts the JSON value in {@code b} from {@code p} to {@code end}, and appends it to the column.
     *
     * @throws UserException if the column cannot hold the value, or the value is not in the field's encoding
     */
    void put(byte[] b, int p, int end) {
        if (storedBelow == 0 || b[p] == '"' || !tryPutStored(DecimalDigits.valueOf(b, p, end))) {
            convert(b, p, end);
        }
    }

    private void convert(byte[] b, int p, int end) {
        try {
            switch (JsonKind.of(b[p])) {
                case NULL -> putNull();
                case BOOLEAN -> putBoolean(b[p] == 't');
                case NUMBER -> putNumber(b, p, end);
                case STRING -> putString(b, p, end);
                case ARRAY -> putArray(b, p, end);
                case OBJECT -> putObject(b, p, end);
            }
        } catch (ParseFailure | DateTimeException | ArithmeticException | IllegalArgumentException e) {
            throw new UserException(ErrorCode.CANNOT_PARSE_TEXT, "Cannot read " + ParseFailure.shown(b, p, end, 100)
                    + " for column " + name + " of type " + to.type().text() + ": " + e.getMessage(), e);
        }
    }

    /** Appends NULL to the column. An array column cannot hold NULL, so it gets an empty array instead. */
    void putNull() {
        if (type instanceof ArrayType) {
            var _ = to.beginList();
            to.endList();
        } else {
            to.putNull();
        }
    }

    void putBoolean(boolean value) {
        if (type == BoolType.BOOL) {
            to.putStored(value ? 1 : 0);
        } else {
            to.putBoolean(value);
        }
    }

    void putText(byte[] b, int p, int length) {
        if (isString) {
            to.putStored(b, p, length);
        } else {
            to.putValidText(b, p, length);
        }
    }

    private void putText(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        putText(bytes, 0, bytes.length);
    }

    private void putNumber(byte[] b, int p, int end) {
        switch (from.kind()) {
            case DATE, TIMESTAMP, TIME, DURATION -> putTicks(longAt(b, p, end));
            case DECIMAL, VARIABLE_DECIMAL -> putExactly(new BigDecimal(ascii(b, p, end)));
            case FLOAT32 -> {
                if (type == NumberType.FLOAT64) {
                    to.putFloat(Float.parseFloat(ascii(b, p, end))); // rounds to 32 bits first, as the source does when it widens the column
                } else {
                    putText(b, p, end - p);
                }
            }
            case BOOLEAN, INT8, INT16, INT32, INT64, FLOAT64, UUID, BYTES, ARRAY, TEXT -> {
                if (type.isWholeNumber() && end - p <= DecimalDigits.MOST) {
                    to.putLong(longAt(b, p, end));
                } else {
                    putText(b, p, end - p);
                }
            }
        }
    }

    private static long longAt(byte[] b, int p, int end) {
        boolean isNegative = b[p] == '-';
        long value = DecimalDigits.valueOf(b, isNegative ? p + 1 : p, end);
        return value == DecimalDigits.NONE ? Long.parseLong(ascii(b, p, end)) : isNegative ? -value : value;
    }

    private static String ascii(byte[] b, int p, int end) {
        return new String(b, p, end - p, StandardCharsets.ISO_8859_1);
    }

    /**
     * Appends a date, time or duration that was sent as a number of days or ticks. An integer column gets that number unchanged, and other
     * columns get the value that it stands for.
     */
    private void putTicks(long ticks) {
        if (type.isWholeNumber()) {
            to.putLong(ticks);
        } else if (from.kind() == ConnectType.Kind.DATE) {
            to.putDay(Math.toIntExact(ticks));
        } else if (from.kind() == ConnectType.Kind.TIMESTAMP) {
            to.putInstant(ticks, from.scale());
        } else if (type instanceof TimeOfDayType time && time.scale() == from.scale() && time.isWide()
                && Math.absExact(ticks) <= time.maxTicks()) {
            to.putStored(ticks);
        } else {
            to.putDecimal(ticks, from.scale());
        }
    }

    private void putString(byte[] b, int p, int end) {
        var _ = text.read(b, p, end);
        byte[] bytes = text.source;
        int start = text.from;
        int stop = start + text.length;
        switch (from.kind()) {
            case BYTES -> putBytes(base64());
            case DECIMAL -> {
                long digits = shortBase64(bytes, start, stop);
                if (digits >= 0 && digits < digitsBelow) {
                    to.putStored(digits);
                } else if (isDecimalText(bytes, start, stop)) {
                    putExactly(new BigDecimal(ascii(bytes, start, stop)));
                } else {
                    putDigits(base64(), from.scale());
                }
            }
            case TIMESTAMP -> {
                if (type instanceof TimeType) {
                    int scale = Math.max(Math.max(from.scale(), 6),
                            type instanceof DateTime64Type time ? time.precision() : 0);
                    long ticks = IsoTimes.ticks(bytes, start, stop, scale);
                    if (scale != from.scale() || !tryPutStored(ticks)) {
                        to.putInstant(ticks, scale);
                    }
                } else {
                    putText(bytes, start, text.length);
                }
            }
            case DATE, TIME -> putText(bytes, start, text.length - (stop > start && bytes[stop - 1] == 'Z' ? 1 : 0));
            case BOOLEAN, INT8, INT16, INT32, INT64, FLOAT32, FLOAT64, UUID, ARRAY, TEXT, VARIABLE_DECIMAL, DURATION ->
                putText(bytes, start, text.length);
        }
    }

    /**
     * Whether the string of a decimal is plain text such as {@code 12.50}, and not Base64. A connector with {@code decimal.handling.mode =
     * string} sends plain text, and without a schema only the point tells the two apart.
     *
     * @throws IllegalArgumentException if the string has no point, but cannot be Base64 because of its length, or may be the digits of a
     *     whole number
     */
    private boolean isDecimalText(byte[] b, int p, int end) {
        for (int q = p; q < end; q++) {
            if (b[q] == '.') {
                return true;
            }
        }
        if ((end - p) % 4 != 0
                || (from.mayBeDigits() && IntStream.range(p, end).allMatch(q -> JsonScan.isDigit(b[q])))) {
            throw new IllegalArgumentException(
                    "a text without a point could be Base64. Use a column of integers for it");
        }
        return false;
    }

    /**
     * Decodes a Base64 text of four or eight characters as a big-endian integer, without allocating. The result is negative if that integer
     * is negative or the text is anything else, and the caller must then take the general path.
     */
    private static long shortBase64(byte[] b, int p, int end) {
        if (end - p != 4 && end - p != 8) {
            return -1;
        }
        int padding = b[end - 1] != '=' ? 0 : b[end - 2] != '=' ? 1 : 2;
        long bits = SEXTETS[b[p] & 0xff] < 32 ? 0 : -1;
        for (int q = p; q < end - padding; q++) {
            bits = bits << 6 | SEXTETS[b[q] & 0xff];
        }
        return bits >> (2 * padding);
    }

    private byte[] base64() {
        return Base64.getDecoder().decode(Arrays.copyOfRange(text.source, text.from, text.from + text.length));
    }

    void putBytes(byte[] bytes) {
        if (bytes.length == TypeTraits.widthBytes(type) && type.shape() instanceof Shape.OfLongPair) {
            to.putFixedBytes(bytes, 0, bytes.length);
        } else {
            putText(bytes, 0, bytes.length);
        }
    }

    /**
     * Appends a decimal that was sent as an unscaled integer and a scale.
     *
     * @param digits the unscaled integer, big-endian and in two's complement
     */
    private void putDigits(byte[] digits, int scale) {
        if (digits.length > 0 && digits.length <= Long.BYTES && type instanceof DecimalType column
                && column.scale() == scale) {
            long value = digits[0];
            for (int i = 1; i < digits.length; i++) {
                value = value << 8 | (digits[i] & 0xff);
            }
            if (column.precision() > DecimalDigits.MOST) {
                to.putDecimal(digits, 0, digits.length, scale);
                return;
            }
            if (value < Integers.powerOfTen(column.precision()) && value > -Integers.powerOfTen(column.precision())) {
                to.putStored(value);
                return;
            }
        }
        putExactly(new BigDecimal(new BigInteger(digits), scale));
    }

    /**
     * Appends a decimal number. An integer or Decimal column must hold the number without losing a digit; only a column of floats may round
     * it.
     *
     * @throws ArithmeticException if the number has too many digits for the column, or its scale is out of range
     */
    private void putExactly(BigDecimal value) {
        if (value.scale() > MAX_SCALE || value.scale() < -MAX_SCALE) {
            throw new ArithmeticException("the scale " + value.scale() + " is out of range");
        }
        BigDecimal stored = value;
        if (type instanceof DecimalType || type.isWholeNumber()) {
            if (value.stripTrailingZeros().scale() > type.scale() || (type instanceof DecimalType column
                    && value.signum() != 0
                    && value.precision() - value.scale() > column.precision() - column.scale())) {
                throw new ArithmeticException(value + " has too many digits");
            }
            stored = value.setScale(type.scale(), RoundingMode.UNNECESSARY);
        }
        putText(stored.toPlainString());
    }

    private void putArray(byte[] b, int p, int end) {
        if (!(type instanceof ArrayType array)) {
            putText(b, p, end - p);
            return;
        }
        TypedInput elements = to.beginList();
        if (element == null) {
            element = new ValueInput(
                    Objects.requireNonNullElseGet(from.element(), () -> ConnectType.impliedBy(array.element())),
                    name, elements);
        }
        for (int q = JsonScan.skipSpace(b, p + 1, end); b[q] != ']';) {
            int after = JsonScan.skipField(b, q, end, JsonMembers.MAX_DEPTH);
            element.put(b, q, after);
            q = JsonScan.skipSpace(b, after, end);
            q = b[q] == ',' ? JsonScan.skipSpace(b, q + 1, end) : q;
        }
        to.endList();
    }

    private void putObject(byte[] b, int p, int end) {
        if (from.kind() != ConnectType.Kind.VARIABLE_DECIMAL && from.kind() != ConnectType.Kind.DECIMAL) {
            putText(b, p, end - p);
            return;
        }
        var _ = decimal.read(b, p, end);
        int scale = decimal.find(0);
        int digits = decimal.find(1);
        if (decimal.kind(scale) != JsonKind.NUMBER || decimal.kind(digits) != JsonKind.STRING) {
            throw new IllegalArgumentException("a decimal has a scale and a value");
        }
        var _ = text.read(b, decimal.start(digits), end);
        putDigits(base64(), Math.toIntExact(longAt(b, decimal.start(scale), decimal.end(scale))));
    }
}

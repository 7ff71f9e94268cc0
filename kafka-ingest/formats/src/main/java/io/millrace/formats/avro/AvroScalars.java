package io.millrace.formats.avro;

import io.millrace.formats.avro.AvroType.Kind;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeGuard;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeRange;
import io.millrace.values.type.time.TimeType;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Compiles the steps for numbers, bytes and enums. Values that are stored as they come take a fast path. */
final class AvroScalars {
    private AvroScalars() {}

    /** @param wraps whether a number outside the column's range is cut off */
    static AvroStep integer(AvroType from, AvroSlot slot, boolean wraps) {
        TypedInput to = slot.input();
        DataType type = slot.plainType();
        if (type instanceof TimeType) {
            return time(from, slot);
        }
        // Only Avro's own dates and timestamps become text. Views parse the digits of the others.
        if (type == StringType.STRING && from.logicalType.equals("date")) {
            return in -> to.putDay(in.readInt());
        }
        int precision = precisionOf(from.meaning());
        if (type instanceof TimeOfDayType time) {
            return precision > 0 ? in -> to.putInstant(in.readLong(), precision)
                    : in -> to.putDecimal(in.readLong(), time.scale());
        }
        if (type == StringType.STRING && precision > 0 && from.logicalType.contains("timestamp")) {
            return in -> to.putInstant(in.readLong(), precision);
        }
        boolean isInt = from.kind == Kind.INT;
        if (!(type.shape() instanceof Shape.OfInteger shape) || type instanceof EnumType || type == BoolType.BOOL) {
            return in -> to.putLong(isInt ? in.readInt() : in.readLong());
        }
        // Avro has no unsigned numbers, so ClickHouse writes large ones as negative ones of the same width.
        if (wraps || shape.widthBytes() == (isInt ? Integer.BYTES : Long.BYTES)) {
            return isInt ? in -> to.putStored(in.readInt()) : in -> to.putStored(in.readLong());
        }
        long most = -1L >>> Math.max(1, Long.SIZE - shape.widthBytes() * 8 + (shape.isSigned() ? 1 : 0));
        long least = shape.isSigned() ? ~most : 0;
        return in -> {
            long value = isInt ? in.readInt() : in.readLong();
            if (value < least || value > most) {
                throw new ParseFailure(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "Value " + value + " is out of range of type " + type.text()
                                + " (input_format_integer_overflow = 'wrap' cuts it off)",
                        in.position);
            }
            to.putStored(value);
        };
    }

    /** Digits after the point of a time; 0 for any other type. A time of day is a time on 1970-01-01. */
    static int precisionOf(String logicalType) {
        return switch (logicalType) {
            case "timestamp-millis", "local-timestamp-millis", "time-millis" -> 3;
            case "timestamp-micros", "local-timestamp-micros", "time-micros" -> 6;
            case "timestamp-nanos", "local-timestamp-nanos", "time-nanos" -> 9;
            default -> 0;
        };
    }

    /** An int or a long for a date or time column. */
    private static AvroStep time(AvroType from, AvroSlot slot) {
        TypedInput to = slot.input();
        DataType type = slot.plainType();
        boolean isDay = from.meaning().equals("date");
        int precision = precisionOf(from.meaning());
        if (isDay && !(type instanceof DateType)) {
            return in -> to.putDay(in.readInt());
        }
        if (precision > 0 && !(type instanceof DateTime64Type time && time.precision() == precision)) {
            return in -> to.putInstant(in.readLong(), precision);
        }
        boolean isInt = from.kind == Kind.INT;
        if (isInt && type instanceof DateTimeType) {
            return in -> to.putStored(in.readInt()); // a time after 2038 is written as a negative number
        }
        TimeGuard guard = to.timeGuard();
        if (!isDay || guard.overflow() != TimeOverflow.THROW) {
            return in -> to.putStored(guard.number(isInt ? in.readInt() : in.readLong(), in.position));
        }
        TimeRange range = guard.range();
        return in -> {
            int day = in.readInt();
            if (range.holds(day)) {
                to.putStored(day);
            } else {
                to.putDay(day); // out of range: putDay's error shows the date
            }
        };
    }

    /** For string, bytes and fixed. */
    static AvroStep bytes(AvroType from, AvroSlot slot) {
        TypedInput to = slot.input();
        DataType type = slot.plainType();
        int size = from.kind == Kind.FIXED ? from.sizeBytes : -1;
        if (type == StringType.STRING) {
            return in -> {
                int length = size < 0 ? in.readLength() : size;
                to.putStored(in.bytes, in.take(length), length);
            };
        }
        if (from.kind == Kind.STRING && ConnectNames.endsWithZ(from.connectName)
                && (type instanceof DateType || type instanceof TimeOfDayType)) {
            return in -> {
                int length = in.readLength();
                int start = in.take(length);
                to.putValidText(in.bytes, start,
                        length > 0 && in.bytes[start + length - 1] == 'Z' ? length - 1 : length);
            };
        }
        if (from.kind != Kind.STRING && from.meaning().equals("decimal") && !(type instanceof FixedStringType)) {
            // ClickHouse writes most precisions of DateTime64 as decimals.
            boolean isInstant = type instanceof DateTime64Type;
            return in -> {
                int length = size < 0 ? in.readLength() : size;
                if (isInstant && length > 0 && length <= Long.BYTES) {
                    to.putInstant(Long.reverseBytes(in.readLittleEndian(length)) >> (Long.SIZE - 8 * length),
                            from.scale);
                } else {
                    to.putDecimal(in.bytes, in.take(length), length, from.scale);
                }
            };
        }
        if (from.kind != Kind.STRING && (type instanceof DecimalType || type instanceof DateTime64Type)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Avro bytes need the logical type decimal to be read as "
                    + type.text() + ": column " + slot.name());
        }
        if (size == type.shape().widthBytes() && size > Long.BYTES) {
            return in -> to.putFixedBytes(in.bytes, in.take(size), size);
        }
        if (size == type.shape().widthBytes() && type.isWholeNumber()) {
            return in -> to.putStored(in.readLittleEndian(size));
        }
        return in -> {
            int length = size < 0 ? in.readLength() : size;
            to.putValidText(in.bytes, in.take(length), length);
        };
    }

    static AvroStep symbol(AvroType from, AvroSlot slot) {
        TypedInput to = slot.input();
        if (slot.plainType() instanceof EnumType type) {
            EnumType.@Nullable Entry[] entries = from.names.stream().map(type::entryOf).toArray(EnumType.Entry[]::new);
            return in -> {
                int index = in.readIndex(entries.length, "enum");
                EnumType.Entry entry = entries[index];
                if (entry == null) {
                    throw new ParseFailure(ErrorCode.UNKNOWN_ELEMENT_OF_ENUM,
                            "Unknown element '" + from.names.get(index) + "' for " + type.text(), in.position);
                }
                to.putStored(entry.value());
            };
        }
        if (slot.plainType() != StringType.STRING && !(slot.plainType() instanceof FixedStringType)) {
            throw slot.mismatch(from);
        }
        byte[][] symbols = from.names.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
        return in -> {
            byte[] symbol = symbols[in.readIndex(symbols.length, "enum")];
            to.putValidText(symbol, 0, symbol.length);
        };
    }
}

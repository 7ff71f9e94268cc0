package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoKind;
import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.uuid.UuidType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Reads a number, enum or string. The last occurrence counts. */
final class ScalarInput extends FieldInput {
    /** The years 0 to 9999. */
    static final long MIN_SECONDS = -62_167_219_200L;
    static final long MAX_SECONDS = 253_402_300_799L;

    /** How a value gets into the column. */
    private enum Way {
        STRING, INTEGER, TIME, DOUBLE, FLOAT, ENUM, ENUM_NAME, PARSED, CONVERTED
    }

    private final ColumnSlot slot;
    private final DataType plain;
    private final ProtoKind kind;
    private final Way way;
    private final boolean isNullable;
    private final boolean isUnsigned;
    private final boolean checksRange;
    private final long min;
    private final long max;
    private final byte[] defaultBytes;
    /** The enum's known numbers, sorted, with their values in the column and their names. */
    private final int[] numbers;
    private final int[] stored;
    private final byte[][] names;
    private final TypedInput typed;
    private ColumnBuilder column;
    private ColumnBuilder values;
    private boolean isPresent;
    /** The number, or the length of the string at {@link #from}. */
    private long bits;
    private int from;

    ScalarInput(FieldMatch.Scalar match, FormatSettings settings) {
        super(match.field());
        this.slot = match.slot();
        this.plain = slot.plain();
        this.kind = field.kind();
        this.way = wayOf(kind, slot);
        this.isNullable = slot.type().isNullable();
        this.isUnsigned = kind.isUnsigned();
        Shape shape = plain.shape();
        this.checksRange = !settings.wrapsIntegers()
                && !(isUnsigned && plain == NumberType.UINT64);
        this.max = Long.MAX_VALUE >> Math.clamp(63 - 8L * shape.widthBytes() + (shape.isSigned() ? 1 : 0), 0, 63);
        this.min = shape.isSigned() ? ~max : 0;
        this.defaultBytes = field.copyDefaultBytes();
        Map<Integer, byte[]> known = new TreeMap<>();
        field.enumValues().forEach((name, number) -> known.putIfAbsent(number, name.getBytes(StandardCharsets.UTF_8)));
        if (way == Way.ENUM) {
            known.keySet().retainAll(match.enumValues().keySet());
        }
        this.numbers = known.keySet().stream().mapToInt(number -> number).toArray();
        this.stored = Arrays.stream(numbers).map(number -> match.enumValues().getOrDefault(number, 0)).toArray();
        this.names = known.values().toArray(byte[][]::new);
        this.column = slot.type().newBuilder(0);
        this.values = column;
        this.typed = new TypedInput(slot.name(), slot.type(), settings, column);
    }

    private static Way wayOf(ProtoKind kind, ColumnSlot slot) {
        DataType type = slot.plain();
        if (kind.isBytes()) {
            return type instanceof StringType ? Way.STRING : Way.PARSED;
        }
        if (kind == ProtoKind.DOUBLE) {
            return type == NumberType.FLOAT64 ? Way.DOUBLE : Way.CONVERTED;
        }
        if (kind == ProtoKind.FLOAT) {
            return type == NumberType.FLOAT32 ? Way.FLOAT : Way.CONVERTED;
        }
        if (kind == ProtoKind.ENUM && slot.isText()) {
            return Way.ENUM_NAME;
        }
        return switch (type) {
            case EnumType _ -> kind == ProtoKind.ENUM ? Way.ENUM : Way.CONVERTED;
            case BoolType _ -> kind == ProtoKind.BOOL ? Way.INTEGER : Way.CONVERTED;
            case DecimalType _,DateTime64Type _,TimeOfDayType _ -> Way.CONVERTED;
            case DateType _,DateTimeType _ -> Way.TIME;
            default -> type.shape() instanceof Shape.OfInteger ? Way.INTEGER : Way.CONVERTED;
        };
    }

    @Override
    void bind(IntFunction<ColumnBuilder> columns) {
        column = slot.builder(columns);
        values = column instanceof NullableColumnBuilder nullable ? nullable.values() : column;
        typed.bind(column);
        isPresent = false;
    }

    @Override
    void read(ProtobufWire wire) {
        isPresent = true;
        int wireType = tag & 7;
        if (wireType == ProtobufWire.LENGTH) {
            int end = wire.lengthEnd();
            from = wire.at;
            bits = end - (long) from;
            wire.at = end;
        } else {
            bits = number(wireType == ProtobufWire.VARINT ? wire.varint()
                    : wire.fixed(wireType == ProtobufWire.FIXED64 ? 8 : 4));
        }
    }

    /** A varint is not cut to 32 bits: the writer's schema may have a wider type already. */
    private long number(long raw) {
        return switch (kind) {
            case SINT32, SINT64 -> ProtobufWire.unzigzag(raw);
            case INT32, ENUM -> raw >>> 32 == 0 ? (int) raw : raw;
            case FIXED32 -> raw & 0xFFFF_FFFFL;
            case BOOL -> raw == 0 ? 0 : 1;
            default -> raw;
        };
    }

    /** A wrapper without a value holds zero, not NULL. */
    void markPresent() {
        if (!isPresent) {
            isPresent = true;
            bits = 0;
            from = 0;
        }
    }

    @Override
    void finish(ProtobufWire wire) {
        if (isPresent) {
            isPresent = false;
            append(wire.bytes, from, bits);
        } else if (isNullable) {
            column.appendDefault();
        } else {
            append(defaultBytes, 0, kind.isBytes() ? defaultBytes.length : field.defaultBits());
        }
    }

    private void append(byte[] bytes, int start, long value) {
        switch (way) {
            case STRING -> Append.bytes(values, bytes, start, (int) value);
            case INTEGER -> Append.bits(values, checked(value, min, max));
            case TIME -> Append.bits(values, ofTime(value));
            case DOUBLE -> Append.floating(values, Double.longBitsToDouble(value));
            case FLOAT -> Append.floating(values, Float.intBitsToFloat((int) value));
            case ENUM -> Append.bits(values, stored[enumIndex(value)]);
            case ENUM_NAME, PARSED, CONVERTED -> {
                appendTyped(bytes, start, value);
                return;
            }
        }
        if (column instanceof NullableColumnBuilder nullable) {
            nullable.endValue();
        }
    }

    private void appendTyped(byte[] bytes, int start, long value) {
        if (way == Way.PARSED) {
            parse(bytes, start, (int) value);
        } else if (way == Way.ENUM_NAME) {
            byte[] name = names[enumIndex(value)];
            typed.putBytes(name, 0, name.length);
        } else if (kind == ProtoKind.DOUBLE) {
            typed.putDouble(Double.longBitsToDouble(value));
        } else if (kind == ProtoKind.FLOAT) {
            typed.putFloat(Float.intBitsToFloat((int) value));
        } else if (kind == ProtoKind.BOOL) {
            typed.putBoolean(value != 0);
        } else if (plain instanceof DateTime64Type) {
            putSeconds(value);
        } else if (isUnsigned) {
            typed.putUnsigned(value);
        } else {
            typed.putLong(value);
        }
    }

    private void parse(byte[] bytes, int start, int length) {
        if (length == 0 && !(plain instanceof FixedStringType)
                && !(plain instanceof EnumType type && type.entryOf("") != null)) {
            column.appendDefault();
        } else if (plain == IpType.IPV6 && length != 16) {
            throw badCast("of " + length + " bytes");
        } else if (plain == IpType.IPV6 || plain == UuidType.UUID && kind == ProtoKind.BYTES) {
            typed.putFixedBytes(bytes, start, length);
        } else {
            typed.putBytes(bytes, start, length);
        }
    }

    /** Days or seconds. */
    private long ofTime(long value) {
        try {
            return typed.timeGuard().number(isUnsigned && value < 0 && checksRange ? Long.MAX_VALUE : value, 0);
        } catch (ParseFailure e) {
            throw badCast(text(value));
        }
    }

    private void putSeconds(long value) {
        if (typed.timeGuard().overflow() != TimeOverflow.SATURATE) {
            typed.putLong(checked(value, MIN_SECONDS, MAX_SECONDS));
        } else if (isUnsigned) {
            typed.putUnsigned(value);
        } else {
            typed.putLong(value);
        }
    }

    private String text(long value) {
        return isUnsigned ? Long.toUnsignedString(value) : Long.toString(value);
    }

    private long checked(long value, long least, long most) {
        if ((value < least || value > most || isUnsigned && value < 0) && checksRange) {
            throw badCast(text(value));
        }
        return value;
    }

    private int enumIndex(long number) {
        if (number >= 0 && number < numbers.length && numbers[(int) number] == number) {
            return (int) number;
        }
        int index = number == (int) number ? Arrays.binarySearch(numbers, (int) number) : -1;
        if (index < 0) {
            throw badCast(Long.toString(number));
        }
        return index;
    }

    private UserException badCast(String value) {
        boolean isSeconds = plain instanceof DateTimeType || plain instanceof DateTime64Type;
        return new UserException(ErrorCode.PROTOBUF_BAD_CAST, "The value " + value + " in the field " + field
                + " does not fit the column " + slot + (isSeconds ? ". Numbers are read as seconds" : "")
                + (plain instanceof TimeType ? typed.timeGuard().advice() : ""));
    }
}

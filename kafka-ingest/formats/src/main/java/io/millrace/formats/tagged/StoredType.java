package io.millrace.formats.tagged;

import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** What is asked about a type for each value, computed once. Owned by one thread. */
public final class StoredType {
    final DataType plain;
    final Shape shape;
    final boolean isSchemaless;
    final StoredType[] inner;
    final ValueWriter writer;
    /** Of a tuple's elements. */
    final byte[][] utf8Names;
    private final byte[] scratch = new byte[32];
    private final boolean wraps;
    private final String columnName;

    public StoredType(String columnName, DataType type, FormatSettings settings) {
        this.columnName = columnName;
        this.plain = TypeTraits.plain(type);
        this.shape = plain.shape();
        this.isSchemaless = plain instanceof SchemalessType;
        this.inner = plain.innerTypes()
                .stream()
                .map(each -> new StoredType(columnName, each, settings))
                .toArray(StoredType[]::new);
        this.writer = plain.newWriter(settings);
        List<String> names = plain instanceof TupleType tuple
                ? IntStream.range(0, inner.length).mapToObj(tuple::nameAt).toList()
                : List.of();
        this.utf8Names = names.stream().map(name -> name.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
        this.wraps = settings.wrapsIntegers();
    }

    static StoredType[] of(Schema schema, FormatSettings settings) {
        return schema.fields()
                .stream()
                .map(field -> new StoredType(field.name(), field.type(), settings))
                .toArray(StoredType[]::new);
    }

    public void putInteger(long value, TypedInput to) {
        if (plain instanceof NumberType) {
            to.putLong(value);
        } else if (plain instanceof DecimalType || plain instanceof TimeOfDayType) {
            to.putDecimal(value, plain.scale());
        } else if (plain instanceof DateTime64Type time) {
            to.putInstant(value, time.precision());
        } else if (plain instanceof DateType) {
            to.putDay((int) ofTime(value, to));
        } else if (plain instanceof DateTimeType) {
            to.putStored(ofTime(value, to));
        } else if (plain == IpType.IPV4) {
            to.putUnsigned(checked(value));
        } else {
            to.putLong(value);
        }
    }

    private long ofTime(long value, TypedInput to) {
        try {
            return plain == DateType.DATE32 && value == (int) value ? value : to.timeGuard().number(value, 0);
        } catch (ParseFailure e) {
            throw new UserException(e.code(), e.getMessage() + " in column " + columnName);
        }
    }

    private long checked(long value) {
        int spareBits = Long.SIZE - 8 * shape.widthBytes();
        long cut = shape.isSigned() ? value << spareBits >> spareBits : value << spareBits >>> spareBits;
        if (cut != value && !wraps) {
            throw outOfRange(Long.toString(value));
        }
        return cut;
    }

    public void putUnsigned(long value, TypedInput to) {
        // ClickHouse writes a time before 1970 as the unsigned number with the same bits.
        if (value >= 0 || plain instanceof DateTime64Type) {
            putInteger(value, to);
        } else if (plain instanceof TimeType || plain instanceof DecimalType || plain instanceof IpType) {
            throw outOfRange(Long.toUnsignedString(value));
        } else {
            to.putUnsigned(value);
        }
    }

    UserException outOfRange(String value) {
        return new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                "Value " + value + " is out of range of type " + this);
    }

    /** Bytes of the type's width are the stored value. Others are its text. */
    public void putBinary(byte[] bytes, int from, int length, TypedInput to) {
        if (length != shape.widthBytes()) {
            to.putBytes(bytes, from, length);
        } else if (shape instanceof Shape.OfLongPair) {
            to.putFixedBytes(reversed(bytes, from, length, Long.BYTES), 0, length);
        } else if (plain instanceof DecimalType && shape instanceof Shape.OfWideInteger) {
            to.putDecimal(reversed(bytes, from, length, length), 0, length, plain.scale());
        } else {
            to.putFixedBytes(bytes, from, length);
        }
    }

    private byte[] reversed(byte[] bytes, int from, int length, int wordBytes) {
        for (int i = 0; i < length; i++) {
            scratch[i] = bytes[from + (i ^ wordBytes - 1)];
        }
        return scratch;
    }

    int byteCount(Column column, int row) {
        return column instanceof StringColumn strings ? strings.lengthAt(row) : shape.widthBytes();
    }

    public void writeBytes(Column column, int row, ByteSink out) {
        if (column instanceof StringColumn strings) {
            out.put(strings.bytes(), strings.startAt(row), strings.lengthAt(row));
        } else {
            writer.binary(column, row, out);
        }
    }

    UserException cannotHold(String what) {
        return new UserException(ErrorCode.ILLEGAL_COLUMN, "Cannot store " + what + " as " + this);
    }

    @Override
    public String toString() {
        return plain.text() + " in column " + columnName;
    }
}

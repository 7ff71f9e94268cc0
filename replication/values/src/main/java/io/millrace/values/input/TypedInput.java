package io.millrace.values.input;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeGuard;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Puts values into one column, or into one place inside it. Each {@code put}, and each {@code begin} with its {@code end}, appends one value.
 *
 * <p>A value that does not fit throws a {@link UserException} that names the column. To take it back, with any list or record that was
 * begun around it, truncate the column's builder: this class remembers nothing of a value. Owned by one thread.
 */
public final class TypedInput {
    private static final int SHOWN_BYTES = 100;
    private static final ZoneId UTC = ZoneId.of("UTC");
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");

    private final String name;
    private final DataType type;
    private final ZoneId zone;
    private final boolean takesNull;
    private final PlainInput plain;
    private final ValueText text;
    private final @Nullable TimeGuard times;
    private final TypedInput[] inner;
    private final List<String> fieldNames;
    private ColumnBuilder column;
    /** The column without its mask of NULLs. */
    private ColumnBuilder values;

    /** @param name of the column, for errors */
    public TypedInput(String name, DataType type, FormatSettings settings, ColumnBuilder column) {
        DataType plainType = TypeTraits.plain(type);
        this.name = name;
        this.type = type;
        this.zone = settings.zone();
        this.takesNull = type.isNullable() || settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT);
        this.times = plainType instanceof TimeType time ? new TimeGuard(time, settings) : null;
        this.plain = new PlainInput(plainType, settings);
        this.text = ValueText.ofInput(plainType, settings,
                !settings.wrapsIntegers());
        this.column = column;
        this.values = valuesOf(column);
        this.inner = new TypedInput[plainType.innerTypes().size()];
        this.fieldNames = plainType instanceof TupleType tuple
                ? IntStream.range(0, inner.length).mapToObj(tuple::nameAt).toList()
                : List.of();
        for (int i = 0; i < inner.length; i++) {
            String place = name + (fieldNames.isEmpty() ? "[]" : "." + fieldNames.get(i));
            inner[i] = new TypedInput(place, plainType.innerTypes().get(i), settings, innerBuilder(i));
        }
    }

    /** Directs values to another builder of the same type. */
    public void bind(ColumnBuilder target) {
        column = target;
        values = valuesOf(target);
        for (int i = 0; i < inner.length; i++) {
            inner[i].bind(innerBuilder(i));
        }
    }

    private static ColumnBuilder valuesOf(ColumnBuilder column) {
        return column instanceof NullableColumnBuilder nullable ? nullable.values() : column;
    }

    private ColumnBuilder innerBuilder(int index) {
        return values instanceof ArrayColumnBuilder array ? array.elements()
                : ((TupleColumnBuilder) values).elements().get(index);
    }

    public DataType type() {
        return type;
    }

    /** For a decoder that stores the values of a date or time column itself. */
    public TimeGuard timeGuard() {
        return Objects.requireNonNull(times, "not a date or time");
    }

    /** NULL, or the type's default under {@code input_format_null_as_default}. A DEFAULT expression is left to the caller. */
    public void putNull() {
        if (!takesNull) {
            throw failure(ErrorCode.CANNOT_INSERT_NULL_IN_ORDINARY_COLUMN,
                    "Cannot store NULL: the type is not Nullable, and input_format_null_as_default is off");
        }
        column.appendDefault();
    }

    /** For a time this is seconds, as in CAST. A format that means ticks calls {@link #putInstant}. */
    public void putLong(long value) {
        put(PlainInput.Source.SIGNED, value);
    }

    public void putUnsigned(long value) {
        put(PlainInput.Source.UNSIGNED, value);
    }

    public void putBoolean(boolean value) {
        put(PlainInput.Source.BOOLEAN, value ? 1 : 0);
    }

    public void putFloat(float value) {
        put(PlainInput.Source.FLOAT, Double.doubleToRawLongBits(value));
    }

    public void putDouble(double value) {
        put(PlainInput.Source.DOUBLE, Double.doubleToRawLongBits(value));
    }

    /** Days since 1970-01-01. */
    public void putDay(int day) {
        put(PlainInput.Source.DAY, day);
    }

    private void put(PlainInput.Source source, long bits) {
        try {
            plain.append(source, bits, values);
        } catch (UserException e) {
            throw located(e);
        }
        endValue();
    }

    /** Ticks of 10^-precision seconds since 1970. As a date or a text, the instant is read in UTC. */
    public void putInstant(long ticks, int precision) {
        putInstant(ticks, precision, UTC);
    }

    /** The same, with the zone in which it is read as a date or a text. */
    public void putInstant(long ticks, int precision, ZoneId shownIn) {
        try {
            plain.appendInstant(ticks, precision, shownIn, values);
        } catch (UserException e) {
            throw located(e);
        }
        endValue();
    }

    /** The number {@code unscaled} / 10^scale. */
    public void putDecimal(long unscaled, int scale) {
        try {
            plain.appendDecimal(unscaled, scale, values);
        } catch (UserException e) {
            throw located(e);
        }
        endValue();
    }

    /** The same, with the unscaled number in big-endian two's complement. */
    public void putDecimal(byte[] bytes, int from, int length, int scale) {
        try {
            plain.appendDecimal(bytes, from, length, scale, values);
        } catch (UserException e) {
            throw located(e);
        }
        endValue();
    }

    /** A string. Other types parse it as their text. As in CAST, most Nullable types take a bad text as NULL. */
    public void putBytes(byte[] bytes, int from, int length) {
        try {
            text.parse(bytes, from, from + length, values);
            endValue();
        } catch (UserException e) {
            if (!type.isNullable() || text.type() instanceof JsonType || isRefusedTime(bytes, from, length)
                    || !castsToNull(bytes, from, length)) {
                throw badText(e, bytes, from, length);
            }
            column.appendDefault();
        }
    }

    /** As {@link #putBytes}, but a bad text is always an error. */
    public void putValidText(byte[] bytes, int from, int length) {
        try {
            text.parse(bytes, from, from + length, values);
        } catch (UserException e) {
            throw badText(e, bytes, from, length);
        }
        endValue();
    }

    /** The integer that the column stores, unchecked. For a decoder that has looked at the type beforehand. */
    public void putStored(long bits) {
        Append.bits(values, bits);
        endValue();
    }

    /** The same for the bytes of a String. */
    public void putStored(byte[] bytes, int from, int length) {
        Append.bytes(values, bytes, from, length);
        endValue();
    }

    private UserException badText(UserException e, byte[] bytes, int from, int length) {
        if (e.code() == ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE) {
            return located(e); // the message already names the value
        }
        String value = TextEscapes.quote(ParseFailure.shown(bytes, from, from + length, SHOWN_BYTES));
        return failure(e.code(), "Value " + value + ": " + e.getMessage());
    }

    /** A text that starts as a date is meant as one, so NULL would lose it. */
    private boolean isRefusedTime(byte[] bytes, int from, int length) {
        return times != null && times.overflow() == TimeOverflow.THROW
                && DATE.matcher(ParseFailure.shown(bytes, from, from + length, SHOWN_BYTES)).lookingAt();
    }

    private boolean castsToNull(byte[] bytes, int from, int length) {
        try {
            return Casts.of(StringType.STRING, type, zone)
                    .apply(new StringColumn(bytes, new int[] {from, from + length}, 0, 1))
                    .isNull(0);
        } catch (UserException e) {
            throw located(e);
        }
    }

    /**
     * Bytes whose length the format's schema fixes. If the length is right, they are a UUID or an IPv6 address in network order, or a
     * little-endian wide integer. Otherwise as {@link #putBytes}.
     */
    public void putFixedBytes(byte[] bytes, int from, int length) {
        if (plain.tryAppendBinary(bytes, from, length, values)) {
            endValue();
        } else {
            putBytes(bytes, from, length);
        }
    }

    /** Put each element into the returned input, then call {@link #endList}. */
    public TypedInput beginList() {
        require(values instanceof ArrayColumnBuilder, "a list");
        return inner[0];
    }

    public void endList() {
        ((ArrayColumnBuilder) values).endRow();
        endValue();
    }

    /** For each entry put a {@link #key} and a {@link #value} and call {@link #endEntry}. Then call {@link #endList}. */
    public void beginMap() {
        require(values instanceof ArrayColumnBuilder && inner[0].fieldNames.size() == 2, "a map");
    }

    public TypedInput key() {
        return inner[0].field(0);
    }

    public TypedInput value() {
        return inner[0].field(1);
    }

    public void endEntry() {
        inner[0].endRecord();
    }

    /** Put values into any of the {@link #field}s, in any order, then call {@link #endRecord}. */
    public void beginRecord() {
        require(values instanceof TupleColumnBuilder, "a record");
    }

    /** @param index from 0 */
    public TypedInput field(int index) {
        if (index >= fieldNames.size()) {
            throw failure(ErrorCode.TYPE_MISMATCH,
                    "Cannot store a record of more than " + fieldNames.size() + " fields");
        }
        return inner[index];
    }

    /** Fields that got no value get their default. */
    public void endRecord() {
        for (TypedInput field : inner) {
            int given = field.column.rowCount() - values.rowCount();
            if (given == 0) {
                field.column.appendDefault();
            } else if (given > 1) {
                throw field.failure(ErrorCode.INCORRECT_DATA, "A record has " + given + " values for one field");
            }
        }
        ((TupleColumnBuilder) values).endRow();
        endValue();
    }

    private void endValue() {
        if (column instanceof NullableColumnBuilder nullable) {
            nullable.endValue();
        }
    }

    private void require(boolean fits, String what) {
        if (!fits) {
            throw failure(ErrorCode.TYPE_MISMATCH, "Cannot store " + what);
        }
    }

    private UserException failure(ErrorCode code, String message) {
        return new UserException(code, message + place());
    }

    private UserException located(UserException e) {
        return new UserException(e.code(), e.getMessage() + place(), e);
    }

    private String place() {
        return ": (while reading column " + name + " of type " + type.text() + ")";
    }
}

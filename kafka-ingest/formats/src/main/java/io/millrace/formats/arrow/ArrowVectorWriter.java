package io.millrace.formats.arrow;

import com.google.flatbuffers.FlatBufferBuilder;
import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.arrow.flatbuf.Date;
import org.apache.arrow.flatbuf.DateUnit;
import org.apache.arrow.flatbuf.Decimal;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.FixedSizeBinary;
import org.apache.arrow.flatbuf.FloatingPoint;
import org.apache.arrow.flatbuf.Int;
import org.apache.arrow.flatbuf.KeyValue;
import org.apache.arrow.flatbuf.Precision;
import org.apache.arrow.flatbuf.Time;
import org.apache.arrow.flatbuf.Timestamp;
import org.apache.arrow.flatbuf.Type;

/** Chooses the Arrow type that ClickHouse writes for a type, and collects the buffers of one field for the current batch. */
final class ArrowVectorWriter {
    /** @param details writes the table of the type's parameters */
    private record Form(byte type, ToIntFunction<FlatBufferBuilder> details, int widthBytes, ScalarBytes bytes) {
        Form(byte type, ScalarBytes bytes) {
            this(type, builder -> {
                builder.startTable(0);
                return builder.endTable();
            }, 0, bytes);
        }
    }

    private final String name;
    private final DataType type;
    private final boolean isNullable;
    private final FormatSettings settings;
    private final List<ArrowVectorWriter> children = new ArrayList<>();
    private final ByteSink validity = new ByteSink(64);
    private final ByteSink offsets = new ByteSink(64);
    private final ByteSink values = new ByteSink(64);
    private final Form form;
    private int count;
    private int nullCount;

    ArrowVectorWriter(String name, DataType type, FormatSettings settings) {
        this.name = name;
        this.type = TypeTraits.plain(type);
        this.isNullable = type.isNullable() || this.type instanceof NothingType;
        this.settings = settings;
        this.form = form(this.type.newWriter(settings), this.type.shape().widthBytes());
    }

    private Form form(ValueWriter writer, int width) {
        return switch (type) {
            case ArrayType array -> list(Type.List, "item", array.element());
            case MapType map ->
                list(Type.Map, "entries", new TupleType(List.of(map.key(), map.value()), List.of("key", "value")));
            case TupleType tuple -> struct(tuple);
            case NothingType _ -> new Form(Type.Null, writer::binary);
            case BoolType _ -> new Form(Type.Bool,
                    (column, row, out) -> ScalarBytes.putBit(Cells.integer(column, row, false) != 0, count, out));
            case StringType _ -> string(writer);
            case JsonType _ -> new Form(Type.Utf8, writer::json);
            case FixedStringType _ when !settings
                    .isOn(FormatSetting.OUTPUT_FORMAT_ARROW_FIXED_STRING_AS_FIXED_BYTE_ARRAY) ->
                string(writer);
            case DateType _ when width == Integer.BYTES
                    || !settings.isOn(FormatSetting.OUTPUT_FORMAT_ARROW_DATE_AS_UINT16) ->
                new Form(Type.Date, b -> Date.createDate(b, DateUnit.DAY), Integer.BYTES,
                        ScalarBytes.integer(type, Integer.BYTES));
            case DateTime64Type time -> timestamp(time);
            case TimeOfDayType time -> timeOfDay(time);
            case DecimalType decimal -> decimal(decimal, writer);
            case UuidType _ -> fixed(width, ScalarBytes.bigEndian(writer, Long.BYTES));
            default -> byShape(writer, width);
        };
    }

    private Form byShape(ValueWriter writer, int width) {
        return switch (type.shape()) {
            case Shape.OfInteger shape ->
                new Form(Type.Int, b -> Int.createInt(b, 8 * width, shape.isSigned()), width, writer::binary);
            case Shape.OfFloat _ -> new Form(Type.FloatingPoint, b -> FloatingPoint.createFloatingPoint(b,
                    width == Double.BYTES ? Precision.DOUBLE : Precision.SINGLE), width, writer::binary);
            case Shape.OfWideInteger _,Shape.OfFixedBytes _ -> fixed(width, writer::binary);
            default -> throw new UserException(ErrorCode.UNKNOWN_TYPE,
                    "Type " + type.text() + " is not supported for Arrow output: column " + name);
        };
    }

    private static Form fixed(int width, ScalarBytes bytes) {
        return new Form(Type.FixedSizeBinary, b -> FixedSizeBinary.createFixedSizeBinary(b, width), width, bytes);
    }

    private Form string(ValueWriter writer) {
        return new Form(settings.isOn(FormatSetting.OUTPUT_FORMAT_ARROW_STRING_AS_STRING) ? Type.Utf8 : Type.Binary,
                writer::text);
    }

    private Form timestamp(DateTime64Type time) {
        short unit = (short) Math.ceilDiv(time.precision(), 3);
        String zone = Objects.requireNonNullElse(time.zone(), settings.zone()).getId();
        return new Form(Type.Timestamp,
                b -> Timestamp.createTimestamp(b, unit, b.createString(zone.equals("Z") ? "UTC" : zone)), Long.BYTES,
                ScalarBytes.ticks(time, 3 * unit - time.precision()));
    }

    /** Seconds and milliseconds have 32 bits in Arrow. */
    private Form timeOfDay(TimeOfDayType time) {
        short unit = (short) Math.ceilDiv(time.scale(), 3);
        int width = time.scale() <= 3 ? Integer.BYTES : Long.BYTES;
        int moreDigits = 3 * unit - time.scale();
        long factor = Integers.powerOfTen(moreDigits);
        ScalarBytes narrow = (column, row, out) -> {
            long ticks = Cells.integer(column, row, true);
            if (ticks > Integer.MAX_VALUE / factor || ticks < Integer.MIN_VALUE / factor) {
                throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Value " + ticks + " of " + time.text()
                        + " does not fit in Arrow's time of 32 bits: cast column " + name + " to Time64(6)");
            }
            out.putLittleEndian(ticks * factor, Integer.BYTES);
        };
        return new Form(Type.Time, b -> Time.createTime(b, unit, 8 * width), width,
                width == Long.BYTES ? ScalarBytes.ticks(time, moreDigits) : narrow);
    }

    private static Form decimal(DecimalType decimal, ValueWriter writer) {
        int width = Math.max(16, decimal.widthBytes());
        ScalarBytes widened = (column, row, out) -> {
            long value = Cells.integer(column, row, true);
            out.putLittleEndian(value, Long.BYTES);
            out.putLittleEndian(value >> 63, Long.BYTES);
        };
        return new Form(Type.Decimal, b -> Decimal.createDecimal(b, decimal.precision(), decimal.scale(), 8 * width),
                width, width == decimal.widthBytes() ? writer::binary : widened);
    }

    private Form list(byte listType, String elementName, DataType element) {
        children.add(new ArrowVectorWriter(elementName, element, settings));
        return new Form(listType, (column, row, _) -> {
            ArrayColumn array = (ArrayColumn) column;
            for (int i = array.startAt(row); i < array.endAt(row); i++) {
                children.getFirst().put(array.elements(), i);
            }
        });
    }

    private Form struct(TupleType tuple) {
        for (int i = 0; i < tuple.elements().size(); i++) {
            children.add(new ArrowVectorWriter(tuple.nameAt(i), tuple.elements().get(i), settings));
        }
        return new Form(Type.Struct_, (column, row, _) -> {
            for (int i = 0; i < children.size(); i++) {
                children.get(i).put(((TupleColumn) column).elements().get(i), row);
            }
        });
    }

    int describe(FlatBufferBuilder b) {
        int inner = b.createVectorOfTables(children.stream().mapToInt(child -> child.describe(b)).toArray());
        int metadata = switch (type) {
            case UuidType _ ->
                b.createVectorOfTables(new int[] {entry(b, ArrowField.EXTENSION_KEY, ArrowField.UUID_EXTENSION)});
            case JsonType _ ->
                b.createVectorOfTables(new int[] {entry(b, ArrowField.EXTENSION_KEY, ArrowField.JSON_EXTENSION),
                    entry(b, "ARROW:extension:metadata", "")});
            default -> 0;
        };
        return Field.createField(b, b.createString(name), isNullable, form.type(), form.details().applyAsInt(b), 0,
                inner, metadata);
    }

    private static int entry(FlatBufferBuilder b, String key, String value) {
        return KeyValue.createKeyValue(b, b.createString(key), b.createString(value));
    }

    void put(Column column, int row) {
        boolean isNull = form.type() == Type.Null || isNullable && column.isNull(row);
        ScalarBytes.putBit(!isNull, count, validity);
        if (isNull && form.widthBytes() > 0) {
            for (int i = 0; i < form.widthBytes(); i++) {
                values.put(0);
            }
        } else if (!isNull || form.type() == Type.Bool || form.type() == Type.Struct_) {
            form.bytes().put(Cells.plain(column), Cells.plainRow(column, row), values);
        }
        switch (form.type()) {
            case Type.List, Type.Map -> offsets.putLittleEndian(children.getFirst().count, Integer.BYTES);
            case Type.Utf8, Type.Binary -> offsets.putLittleEndian(values.length(), Integer.BYTES);
            default -> {}
        }
        nullCount += isNull ? 1 : 0;
        count++;
    }

    /** This field and all below it, depth first. The methods that follow leave out the children. */
    Stream<ArrowVectorWriter> flatten() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(ArrowVectorWriter::flatten));
    }

    void putNode(FlatBufferBuilder b) {
        FieldNode.createFieldNode(b, count, nullCount);
    }

    List<byte[]> copyBuffers() {
        byte[] bitmap = nullCount == 0 ? new byte[0] : validity.copyBytes();
        return switch (form.type()) {
            case Type.Null -> List.of();
            case Type.Struct_ -> List.of(bitmap);
            case Type.List, Type.Map -> List.of(bitmap, offsets.copyBytes());
            case Type.Utf8, Type.Binary -> List.of(bitmap, offsets.copyBytes(), values.copyBytes());
            default -> List.of(bitmap, values.copyBytes());
        };
    }

    long sizeBytes() {
        return (long) validity.length() + offsets.length() + values.length();
    }

    void beginBatch() {
        validity.clear();
        values.clear();
        offsets.clear();
        offsets.putLittleEndian(0, Integer.BYTES);
        count = 0;
        nullCount = 0;
    }
}

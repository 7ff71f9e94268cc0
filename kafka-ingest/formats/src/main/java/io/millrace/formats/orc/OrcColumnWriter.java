package io.millrace.formats.orc;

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
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.apache.orc.OrcProto;
import org.jspecify.annotations.Nullable;

/** Chooses the ORC type that ClickHouse writes for a type, and collects the streams of one column for the current stripe. */
final class OrcColumnWriter {
    private final String name;
    private final FormatSettings settings;
    private final OrcProto.Type.Builder description = OrcProto.Type.newBuilder();
    private final Map<OrcProto.Stream.Kind, ByteSink> streams = new EnumMap<>(OrcProto.Stream.Kind.class);
    private final List<OrcRunWriter> runs = new ArrayList<>();
    private final List<OrcColumnWriter> all;
    private final @Nullable OrcRunWriter present;
    private final ObjIntConsumer<Column> values;
    // Of the whole file.
    private long valueCount;
    private boolean hasNull;

    /**
     * @param name of the table's column, for errors
     * @param all  the columns of the file; this one and those below it are added
     */
    OrcColumnWriter(String name, DataType type, FormatSettings settings, List<OrcColumnWriter> all) {
        this.name = name;
        this.settings = settings;
        this.all = all;
        all.add(this);
        this.present = type.isNullable() ? addRuns(OrcProto.Stream.Kind.PRESENT, true, false) : null;
        this.values = valuesOf(TypeTraits.plain(type));
    }

    private ObjIntConsumer<Column> valuesOf(DataType type) {
        ValueWriter writer = type.newWriter(settings);
        return switch (type) {
            case ArrayType array -> lists(OrcProto.Type.Kind.LIST, addChild(array.element())::put);
            case MapType map -> lists(OrcProto.Type.Kind.MAP, members(map.entry()));
            case TupleType tuple -> {
                description.setKind(OrcProto.Type.Kind.STRUCT);
                IntStream.range(0, tuple.elements().size()).mapToObj(tuple::nameAt).forEach(description::addFieldNames);
                yield members(tuple);
            }
            case BoolType _ -> booleans();
            case StringType _,FixedStringType _ ->
                strings(settings.isOn(FormatSetting.OUTPUT_FORMAT_ORC_STRING_AS_STRING), writer::text);
            case UuidType _,TimeOfDayType _ -> strings(true, writer::text);
            case DateType _ -> integers(OrcProto.Type.Kind.DATE, type.shape().isSigned());
            case DateTimeType _ -> timestamps(0, false);
            case DateTime64Type time -> timestamps(time.precision(), true);
            case DecimalType decimal when decimal.widthBytes() < OrcField.DECIMAL256_BYTES -> decimals(decimal, writer);
            case NothingType _ -> throw unsupported(type);
            default -> byShape(type, writer);
        };
    }

    private ObjIntConsumer<Column> byShape(DataType type, ValueWriter writer) {
        return switch (type.shape()) {
            case Shape.OfInteger shape -> integers(integerKind(shape.widthBytes()), true);
            case Shape.OfFloat shape -> {
                description.setKind(
                        shape.widthBytes() == Float.BYTES ? OrcProto.Type.Kind.FLOAT : OrcProto.Type.Kind.DOUBLE);
                ByteSink data = addStream(OrcProto.Stream.Kind.DATA);
                yield (column, row) -> writer.binary(column, row, data);
            }
            case Shape.OfWideInteger _,Shape.OfFixedBytes _ -> strings(false, writer::binary);
            default -> throw unsupported(type);
        };
    }

    private static OrcProto.Type.Kind integerKind(int widthBytes) {
        return switch (widthBytes) {
            case Byte.BYTES -> OrcProto.Type.Kind.BYTE;
            case Short.BYTES -> OrcProto.Type.Kind.SHORT;
            case Integer.BYTES -> OrcProto.Type.Kind.INT;
            default -> OrcProto.Type.Kind.LONG;
        };
    }

    private UserException unsupported(DataType type) {
        return new UserException(ErrorCode.ILLEGAL_COLUMN,
                "Type " + type.text() + " is not supported for ORC output: column " + name);
    }

    private OrcColumnWriter addChild(DataType type) {
        description.addSubtypes(all.size() + 1); // column 0 is the row
        return new OrcColumnWriter(name, type, settings, all);
    }

    private ByteSink addStream(OrcProto.Stream.Kind kind) {
        return streams.computeIfAbsent(kind, _ -> new ByteSink(64));
    }

    private OrcRunWriter addRuns(OrcProto.Stream.Kind kind, boolean isBytes, boolean isSigned) {
        runs.add(new OrcRunWriter(addStream(kind), isBytes, isSigned));
        return runs.getLast();
    }

    private ObjIntConsumer<Column> members(TupleType tuple) {
        List<OrcColumnWriter> children = tuple.elements().stream().map(this::addChild).toList();
        return (column, row) -> {
            for (int i = 0; i < children.size(); i++) {
                children.get(i).put(((TupleColumn) column).elements().get(i), row);
            }
        };
    }

    private ObjIntConsumer<Column> lists(OrcProto.Type.Kind kind, ObjIntConsumer<Column> elements) {
        description.setKind(kind);
        OrcRunWriter lengths = addRuns(OrcProto.Stream.Kind.LENGTH, false, false);
        return (column, row) -> {
            ArrayColumn array = (ArrayColumn) column;
            lengths.put(array.endAt(row) - array.startAt(row));
            for (int i = array.startAt(row); i < array.endAt(row); i++) {
                elements.accept(array.elements(), i);
            }
        };
    }

    private ObjIntConsumer<Column> booleans() {
        description.setKind(OrcProto.Type.Kind.BOOLEAN);
        OrcRunWriter data = addRuns(OrcProto.Stream.Kind.DATA, true, false);
        return (column, row) -> data.putBoolean(Cells.integer(column, row, false) != 0);
    }

    private ObjIntConsumer<Column> integers(OrcProto.Type.Kind kind, boolean extendsSign) {
        description.setKind(kind);
        OrcRunWriter data = addRuns(OrcProto.Stream.Kind.DATA, kind == OrcProto.Type.Kind.BYTE, true);
        return (column, row) -> data.put(Cells.integer(column, row, extendsSign));
    }

    private ObjIntConsumer<Column> strings(boolean isText, ScalarBytes bytes) {
        description.setKind(isText ? OrcProto.Type.Kind.STRING : OrcProto.Type.Kind.BINARY);
        ByteSink data = addStream(OrcProto.Stream.Kind.DATA);
        OrcRunWriter lengths = addRuns(OrcProto.Stream.Kind.LENGTH, false, false);
        return (column, row) -> {
            int from = data.length();
            bytes.put(column, row, data);
            lengths.put(data.length() - from);
        };
    }

    private ObjIntConsumer<Column> timestamps(int precision, boolean isSigned) {
        description.setKind(OrcProto.Type.Kind.TIMESTAMP);
        String zone = settings.text(FormatSetting.OUTPUT_FORMAT_ORC_WRITER_TIME_ZONE_NAME);
        OrcTimestamps timestamps = new OrcTimestamps(zone, OrcTimestamps.rulesOf(zone));
        OrcRunWriter seconds = addRuns(OrcProto.Stream.Kind.DATA, false, true);
        OrcRunWriter nanos = addRuns(OrcProto.Stream.Kind.SECONDARY, false, false);
        long ticksPerSecond = Math.powExact(10L, precision);
        return (column, row) -> timestamps.write(Cells.integer(column, row, isSigned), ticksPerSecond, seconds, nanos);
    }

    private ObjIntConsumer<Column> decimals(DecimalType type, ValueWriter writer) {
        description.setKind(OrcProto.Type.Kind.DECIMAL).setPrecision(type.precision()).setScale(type.scale());
        ByteSink data = addStream(OrcProto.Stream.Kind.DATA);
        OrcRunWriter scales = addRuns(OrcProto.Stream.Kind.SECONDARY, false, true);
        ByteSink wide = new ByteSink(type.widthBytes());
        return (column, row) -> {
            if (type.widthBytes() <= Long.BYTES) {
                long value = Cells.integer(column, row, true);
                putZigzag(value >> 63, value, data);
            } else {
                wide.clear();
                writer.binary(column, row, wide);
                putZigzag(ValueReader.littleEndian(wide.array(), Long.BYTES, wide.length(), Long.BYTES),
                        ValueReader.littleEndian(wide.array(), 0, wide.length(), Long.BYTES), data);
            }
            scales.put(type.scale());
        };
    }

    private static void putZigzag(long high, long low, ByteSink out) {
        long upper = (high << 1 | low >>> 63) ^ high >> 63;
        long lower = low << 1 ^ high >> 63;
        for (; upper != 0; upper >>>= 7) {
            out.put((int) lower | 0x80);
            lower = lower >>> 7 | upper << Long.SIZE - 7;
        }
        out.putVarint(lower);
    }

    void put(Column column, int row) {
        boolean isNull = column.isNull(row);
        if (present != null) {
            present.putBoolean(!isNull);
        }
        if (isNull) {
            hasNull = true;
        } else {
            valueCount++;
            values.accept(Cells.plain(column), Cells.plainRow(column, row));
        }
    }

    // The methods that follow leave out the children.

    OrcProto.Type description() {
        return description.build();
    }

    OrcProto.ColumnStatistics statistics() {
        return OrcProto.ColumnStatistics.newBuilder().setNumberOfValues(valueCount).setHasNull(hasNull).build();
    }

    Collection<ByteSink> buffers() {
        return streams.values();
    }

    /** Hands out the streams and empties them. */
    void endStripe(BiConsumer<OrcProto.Stream.Kind, ByteSink> target) {
        runs.forEach(OrcRunWriter::flush);
        streams.forEach(target);
        streams.values().forEach(ByteSink::clear);
    }

    /** Also drops what a failed file left behind. */
    void beginFile() {
        endStripe((_, _) -> {});
        valueCount = 0;
        hasNull = false;
    }
}

package io.millrace.formats.tagged;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes BSONEachRow. An element is its type, its key and its value; types and sizes are filled in afterwards. */
public final class BsonOutput implements BlockEncoder {
    private final StoredType[] types;
    private final byte[][] names;
    private final boolean writesStrings;

    public BsonOutput(Schema schema, FormatSettings settings) {
        this.types = StoredType.of(schema, settings);
        this.names = schema.fields()
                .stream()
                .map(field -> field.name().getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
        this.writesStrings = settings.isOn(FormatSetting.OUTPUT_FORMAT_BSON_STRING_AS_STRING);
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            document(types, names, block.columns(), row, out);
        }
    }

    private void document(StoredType[] fields, byte[][] keys, List<Column> columns, int row, ByteSink out) {
        int from = leaveRoom(4, out);
        for (int i = 0; i < fields.length; i++) {
            int start = leaveRoom(1, out);
            out.put(keys[i]);
            endElement(start, fields[i], columns.get(i), row, out);
        }
        endDocument(from, out);
    }

    private void list(StoredType type, ArrayColumn array, int row, ByteSink out) {
        int from = leaveRoom(4, out);
        StoredType element = type.inner[0];
        for (int i = array.startAt(row); i < array.endAt(row); i++) {
            int start = leaveRoom(1, out);
            if (type.plain instanceof MapType) {
                List<Column> entry = ((TupleColumn) array.elements()).elements();
                element.inner[0].writer.text(Cells.plain(entry.getFirst()), Cells.plainRow(entry.getFirst(), i), out);
                endElement(start, element.inner[1], entry.getLast(), i, out);
            } else {
                out.putLong((long) i - array.startAt(row));
                endElement(start, element, array.elements(), i, out);
            }
        }
        endDocument(from, out);
    }

    private void endElement(int start, StoredType type, Column column, int row, ByteSink out) {
        for (int i = start + 1; i < out.length(); i++) {
            if (out.array()[i] == 0) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "A BSON key cannot have a zero byte: (while writing " + type + ")");
            }
        }
        out.put(0);
        BsonType kind = column.isNull(row) ? BsonType.NULL
                : value(type, Cells.plain(column), Cells.plainRow(column, row), out);
        out.array()[start] = (byte) kind.code;
    }

    private BsonType value(StoredType type, Column column, int row, ByteSink out) {
        return switch (column) {
            case FloatColumn floats -> floating(floats.valueAt(row), out);
            case DoubleColumn doubles -> floating(doubles.valueAt(row), out);
            case StringColumn _,FixedBytesColumn _ -> bytes(type, column, row, out);
            case ArrayColumn array -> {
                list(type, array, row, out);
                yield type.plain instanceof MapType ? BsonType.DOCUMENT : BsonType.ARRAY;
            }
            case TupleColumn tuple -> {
                document(type.inner, type.utf8Names, tuple.elements(), row, out);
                yield ((TupleType) type.plain).hasNames() ? BsonType.DOCUMENT : BsonType.ARRAY;
            }
            default -> integer(type, Cells.integer(column, row, type.shape.isSigned()), out);
        };
    }

    private static BsonType floating(double value, ByteSink out) {
        out.putLittleEndian(Double.doubleToRawLongBits(value), 8);
        return BsonType.DOUBLE;
    }

    private static BsonType integer(StoredType type, long value, ByteSink out) {
        if (type.plain instanceof BoolType) {
            out.put((int) value);
            return BsonType.BOOLEAN;
        }
        boolean isShort = type.shape.widthBytes() <= (type.shape.isSigned() ? 4 : 2) || type.plain == IpType.IPV4;
        out.putLittleEndian(value, isShort ? 4 : 8);
        return isShort ? BsonType.INT32 : type.plain instanceof DateTime64Type ? BsonType.DATETIME : BsonType.INT64;
    }

    private BsonType bytes(StoredType type, Column column, int row, ByteSink out) {
        long length = type.byteCount(column, row);
        if (writesStrings && (type.plain instanceof StringType || type.plain instanceof FixedStringType)) {
            out.putLittleEndian(length + 1, 4);
            type.writeBytes(column, row, out);
            out.put(0);
            return BsonType.STRING;
        }
        out.putLittleEndian(length, 4);
        out.put(type.plain == UuidType.UUID ? BsonType.UUID_SUBTYPE : 0);
        type.writeBytes(column, row, out);
        return BsonType.BINARY;
    }

    private static int leaveRoom(int sizeBytes, ByteSink out) {
        out.putLittleEndian(0, sizeBytes);
        return out.length() - sizeBytes;
    }

    private static void endDocument(int from, ByteSink out) {
        out.put(0);
        for (int i = 0; i < 4; i++) {
            out.array()[from + i] = (byte) (out.length() - from >> 8 * i);
        }
    }
}

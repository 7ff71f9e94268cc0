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
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.uuid.UuidType;
import java.util.Set;

/** Writes MsgPack, each value in its shortest form. Strings are written as binary, because they need not be UTF-8. */
public final class MsgPackOutput implements BlockEncoder {
    private static final int UUID_CHARS = 36;

    private final StoredType[] types;
    private final String uuidForm;

    public MsgPackOutput(Schema schema, FormatSettings settings) {
        this.types = StoredType.of(schema, settings);
        this.uuidForm = settings.text(FormatSetting.OUTPUT_FORMAT_MSGPACK_UUID_REPRESENTATION);
        if (!Set.of("ext", "str", "bin").contains(uuidForm)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "output_format_msgpack_uuid_representation must be ext, str or bin, but is '" + uuidForm + "'");
        }
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            for (int i = 0; i < types.length; i++) {
                value(types[i], block.column(i), row, out);
            }
        }
    }

    private void value(StoredType type, Column outer, int outerRow, ByteSink out) {
        if (outer.isNull(outerRow)) {
            out.put(MsgPackCodes.NIL);
            return;
        }
        Column column = Cells.plain(outer);
        int row = Cells.plainRow(outer, outerRow);
        switch (column) {
            case FloatColumn floats ->
                coded(MsgPackCodes.FLOAT32, Float.floatToRawIntBits(floats.valueAt(row)), 4, out);
            case DoubleColumn doubles ->
                coded(MsgPackCodes.FLOAT64, Double.doubleToRawLongBits(doubles.valueAt(row)), 8, out);
            case ArrayColumn map when type.plain instanceof MapType -> {
                count(MsgPackCodes.FIX_MAP, MsgPackCodes.MAP16, map.lengthAt(row), out);
                for (int i = map.startAt(row); i < map.endAt(row); i++) {
                    elements(type.inner[0], (TupleColumn) map.elements(), i, out);
                }
            }
            case ArrayColumn array -> {
                count(MsgPackCodes.FIX_ARRAY, MsgPackCodes.ARRAY16, array.lengthAt(row), out);
                for (int i = array.startAt(row); i < array.endAt(row); i++) {
                    value(type.inner[0], array.elements(), i, out);
                }
            }
            case TupleColumn tuple -> {
                count(MsgPackCodes.FIX_ARRAY, MsgPackCodes.ARRAY16, type.inner.length, out);
                elements(type, tuple, row, out);
            }
            case FixedBytesColumn uuids when type.plain == UuidType.UUID && uuidForm.equals("ext") -> {
                coded(MsgPackCodes.FIX_EXT16, MsgPackCodes.UUID_TYPE, 1, out);
                out.putLittleEndian(Long.reverseBytes(uuids.wordAt(row, 0)), 8);
                out.putLittleEndian(Long.reverseBytes(uuids.wordAt(row, 1)), 8);
            }
            case FixedBytesColumn uuids when type.plain == UuidType.UUID && uuidForm.equals("str") -> {
                coded(MsgPackCodes.STR8, UUID_CHARS, 1, out);
                type.writer.text(uuids, row, out);
            }
            case StringColumn _,FixedBytesColumn _ -> {
                int length = type.byteCount(column, row);
                shortest(MsgPackCodes.BIN8, length, length, out);
                type.writeBytes(column, row, out);
            }
            default -> integer(Cells.integer(column, row, type.shape.isSigned()), type.shape.isSigned(), out);
        }
    }

    private void elements(StoredType type, TupleColumn tuple, int row, ByteSink out) {
        for (int i = 0; i < type.inner.length; i++) {
            value(type.inner[i], tuple.elements().get(i), row, out);
        }
    }

    private static void integer(long value, boolean isSigned, ByteSink out) {
        if (value < 128 && value >= (isSigned ? -32 : 0)) {
            out.put((int) value);
        } else if (isSigned && value < 0) {
            shortest(MsgPackCodes.INT8, value, ~value << 1, out);
        } else {
            shortest(MsgPackCodes.UINT8, value, value, out);
        }
    }

    /** Takes the first of 1, 2, 4 and 8 bytes that holds {@code neededBits}. */
    private static void shortest(int code8, long value, long neededBits, ByteSink out) {
        int step = neededBits >>> 8 == 0 ? 0 : neededBits >>> 16 == 0 ? 1 : neededBits >>> 32 == 0 ? 2 : 3;
        coded(code8 + step, value, 1 << step, out);
    }

    private static void count(int fixCode, int code16, int count, ByteSink out) {
        if (count < 16) {
            out.put(fixCode | count);
        } else if (count <= 0xFFFF) {
            coded(code16, count, 2, out);
        } else {
            coded(code16 + 1, count, 4, out);
        }
    }

    private static void coded(int code, long value, int widthBytes, ByteSink out) {
        out.put(code);
        out.putLittleEndian(Long.reverseBytes(value) >>> Long.SIZE - 8 * widthBytes, widthBytes);
    }
}

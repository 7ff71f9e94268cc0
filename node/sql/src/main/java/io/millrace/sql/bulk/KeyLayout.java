package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberRules;
import java.util.List;

/**
 * Where the columns of a key lie in a table. Numbers and the flags of NULLs are packed into as few words as hold them. Any other value is
 * a string of bytes. Immutable.
 */
final class KeyLayout {
    /** Bits of a word. */
    private record Field(int word, int shift) {}

    private static final Field NOWHERE = new Field(-1, 0);

    /** A column: its value is in {@code bits}, or else the string at {@code string}. */
    private record Part(DataType type, Shape plain, Field bits, int string, Field nullFlag) {
        boolean isNumber() {
            return bits.word() >= 0;
        }

        boolean isNullable() {
            return nullFlag.word() >= 0;
        }
    }

    private final Part[] parts;
    private final int wordCount;
    private final int stringCount;

    KeyLayout(List<DataType> types) {
        parts = new Part[types.size()];
        int[] usedBits = new int[2 * parts.length];
        int strings = 0;
        int words = 0;
        for (int c = 0; c < parts.length; c++) {
            Shape shape = types.get(c).shape();
            Shape plain = plain(shape);
            boolean isNullable = shape instanceof Shape.OfNullable
                    || (shape instanceof Shape.OfDictionary d && d.isNullable());
            Field bits = isNumber(shape) ? place(usedBits, Byte.SIZE * plain.widthBytes()) : NOWHERE;
            Field nullFlag = isNullable ? place(usedBits, 1) : NOWHERE;
            parts[c] = new Part(types.get(c), plain, bits, isNumber(shape) ? -1 : strings++, nullFlag);
            words = Math.max(words, 1 + Math.max(bits.word(), nullFlag.word()));
        }
        wordCount = words;
        stringCount = strings;
    }

    private static Field place(int[] usedBits, int bitCount) {
        int word = 0;
        while (usedBits[word] + bitCount > Long.SIZE) {
            word++;
        }
        usedBits[word] += bitCount;
        return new Field(word, usedBits[word] - bitCount);
    }

    private static Shape plain(Shape shape) {
        return shape instanceof Shape.OfNullable n ? n.values()
                : shape instanceof Shape.OfDictionary d ? d.entries() : shape;
    }

    /** Whether the values have {@link KeyBits}; else they have {@link KeyBytes}. */
    static boolean isNumber(Shape shape) {
        return plain(shape) instanceof Shape.OfInteger || plain(shape) instanceof Shape.OfFloat;
    }

    int wordCount() {
        return wordCount;
    }

    int stringCount() {
        return stringCount;
    }

    boolean isNullable(int column) {
        return parts[column].isNullable();
    }

    /** Whether {@link #unpack} can make a column. A float's key has lost the sign of zero, for example. */
    boolean canUnpack(int column) {
        Part part = parts[column];
        return part.plain() instanceof Shape.OfInteger || part.plain() instanceof Shape.OfBytes
                || (!part.isNumber() && !part.isNullable() && part.plain().widthBytes() > 0);
    }

    /** An array for each word, with a value for each row. */
    long[][] words(Column[] columns, int rowCount) {
        long[][] words = new long[wordCount][];
        for (int w = 0; w < wordCount; w++) {
            words[w] = new long[Allowance.arrayLength(rowCount, Long.BYTES)];
        }
        long[] bits = null;
        for (int c = 0; c < parts.length; c++) {
            Part part = parts[c];
            if (part.isNumber() && part.bits().shift() == 0) {
                KeyBits.read(columns[c], rowCount, words[part.bits().word()]);
            } else if (part.isNumber()) {
                bits = bits == null ? new long[Allowance.arrayLength(rowCount, Long.BYTES)] : bits;
                KeyBits.read(columns[c], rowCount, bits);
                shiftIn(bits, part.bits().shift(), words[part.bits().word()]);
            }
            if (part.isNullable() && KeyBytes.canHaveNulls(columns[c])) {
                flagNulls(columns[c], part.nullFlag().shift(), words[part.nullFlag().word()]);
            }
        }
        return words;
    }

    private static void shiftIn(long[] bits, int shift, long[] words) {
        for (int i = 0; i < words.length; i++) {
            words[i] |= bits[i] << shift;
        }
    }

    private static void flagNulls(Column column, int shift, long[] words) {
        for (int i = 0; i < words.length; i++) {
            words[i] |= (column.isNull(i) ? 1L : 0L) << shift;
        }
    }

    KeyBytes[] strings(Column[] columns, int rowCount) {
        KeyBytes[] strings = new KeyBytes[stringCount];
        for (int c = 0; c < parts.length; c++) {
            if (!parts[c].isNumber()) {
                strings[parts[c].string()] = KeyBytes.of(columns[c], rowCount);
            }
        }
        return strings;
    }

    /** A column of a table's keys, in the shape of its type. It may share the table's arrays. */
    Column unpack(int column, KeyTable table) {
        Part part = parts[column];
        long[] words = table.words();
        int count = table.size;
        byte[] nulls = new byte[part.isNullable() ? count : 0];
        for (int k = 0; k < nulls.length; k++) {
            nulls[k] = (byte) (words[k * wordCount + part.nullFlag().word()] >>> part.nullFlag().shift() & 1);
        }
        Column values = switch (part.plain()) {
            case Shape.OfInteger shape -> integers(part, shape, words, nulls, count);
            case Shape.OfBytes _ -> ((WideKeyTable) table).strings(part.string());
            default -> new FixedBytesColumn(((WideKeyTable) table).strings(part.string()).bytes(),
                    part.plain().widthBytes(), 0, count);
        };
        Column flat = part.isNullable() ? new NullableColumn(nulls, 0, values) : values;
        if (!(part.type().shape() instanceof Shape.OfDictionary)) {
            return flat;
        }
        return parts.length == 1 && !part.isNullable()
                ? new DictionaryColumn(flat, false, ColumnShapes.sequence(count), 0, count)
                : encoded(part.type(), flat);
    }

    private Column integers(Part part, Shape.OfInteger shape, long[] words, byte[] nulls, int count) {
        if (wordCount == 1 && shape.widthBytes() == Long.BYTES) {
            return new LongColumn(words, 0, count);
        }
        long[] values = new long[Allowance.arrayLength(count, Long.BYTES)];
        for (int k = 0; k < count; k++) {
            values[k] = words[k * wordCount + part.bits().word()] >>> part.bits().shift();
        }
        for (int k = 0; k < nulls.length; k++) {
            values[k] = nulls[k] == 0 ? values[k] : shape.defaultValue();
        }
        return ColumnShapes.ofLongs(NumberRules.integer(true, shape.widthBytes()), values, count);
    }

    private static Column encoded(DataType type, Column flat) {
        ColumnBuilder out = type.newBuilder(flat.rowCount());
        for (int k = 0; k < flat.rowCount(); k++) {
            out.appendFrom(flat, k);
        }
        return out.build();
    }
}

package io.millrace.storage.part;

import static io.millrace.storage.part.IntCodec.require;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** The reverse of {@link ChunkEncoder}. Owned by one thread. */
public final class ChunkDecoder {
    /** More elements than any granule has: damaged lengths must not take all memory. */
    static final int MAX_ELEMENTS = 1 << 28;

    private final IntDecoder numbers = new IntDecoder();
    private final SparseDecoder sparse = new SparseDecoder(numbers);

    /**
     * Reads a whole chunk. The column may share its bytes, so nobody may write them any more.
     *
     * @throws CorruptionException when the bytes are not {@code rowCount} values of the type
     */
    public Column decode(DataType type, byte[] chunk, int rowCount) {
        return whole(chunk, in -> decode(type, in, rowCount));
    }

    /** As {@link #decode}, but plain strings that were written with a dictionary come as a {@link DictionaryColumn}. */
    Column decodeCoded(DataType type, byte[] chunk, int rowCount) {
        return type.shape() instanceof Shape.OfBytes ? whole(chunk, in -> strings(in, rowCount))
                : decode(type, chunk, rowCount);
    }

    /** As {@link #decodeCoded}, but only these rows, which ascend. */
    Column decodeRows(DataType type, byte[] chunk, int rowCount, int[] rows) {
        return whole(chunk, in -> type.shape() instanceof Shape.OfBytes ? sparse.strings(in, rowCount, rows)
                : sparse.decode(type.shape(), in, rowCount, rows));
    }

    /** The same for a {@link TextChunk}. */
    Column decodeTextRows(byte[] chunk, byte[] stream, int rowCount, int[] rows) {
        return whole(chunk, in -> {
            in.skip(1);
            return sparse.decodeText(in, stream, rowCount, rows);
        });
    }

    /** The lengths of the strings of a whole chunk, as 4-byte integers. It may be a {@link TextChunk}. */
    Column decodeLengths(byte[] chunk, int rowCount) {
        if (TextChunk.isOne(chunk)) {
            return new IntColumn(textLengths(chunk, rowCount), 0, rowCount);
        }
        Column strings = whole(chunk, in -> strings(in, rowCount));
        return strings instanceof DictionaryColumn coded
                ? lengthsOf((StringColumn) coded.dictionary()).gather(coded.codes(), rowCount)
                : lengthsOf((StringColumn) strings);
    }

    private static IntColumn lengthsOf(StringColumn strings) {
        int[] lengths = new int[strings.rowCount()];
        for (int row = 0; row < lengths.length; row++) {
            lengths[row] = strings.lengthAt(row);
        }
        return new IntColumn(lengths, 0, lengths.length);
    }

    /** Reads a {@link TextChunk}. The column shares the bytes of its stream. */
    Column decodeText(byte[] chunk, byte[] stream, int rowCount) {
        int[] offsets = textLengths(chunk, rowCount);
        addUp(0, offsets, offsets.length);
        require(offsets[rowCount] == stream.length, "the lengths do not fit the bytes");
        return new StringColumn(stream, offsets, 0, rowCount);
    }

    private int[] textLengths(byte[] chunk, int rowCount) {
        ByteReader in = new ByteReader(chunk, 1, chunk.length - 1);
        int[] lengths = lengths(in, rowCount);
        in.expectEnd();
        return lengths;
    }

    private static Column whole(byte[] chunk, Function<ByteReader, Column> read) {
        ByteReader in = new ByteReader(chunk);
        try {
            Column column = read.apply(in);
            in.expectEnd();
            return column;
        } catch (ArithmeticException e) {
            throw new CorruptionException("encoded column is damaged: sizes overflow; fetch or restore the part", e);
        }
    }

    Column decode(DataType type, ByteReader in, int count) {
        return decode(type.shape(), in, count);
    }

    private Column decode(Shape shape, ByteReader in, int count) {
        return switch (shape) {
            case Shape.OfInteger s -> ints(in, s.widthBytes(), count);
            case Shape.OfFloat s -> s.widthBytes() == 4 ? new FloatColumn(numbers.floats(in, count), 0, count)
                    : new DoubleColumn(numbers.doubles(in, count), 0, count);
            case Shape.OfWideInteger _,Shape.OfFixedBytes _,Shape.OfLongPair _ ->
                fixedBytes(in, shape.widthBytes(), count);
            case Shape.OfBytes s -> {
                Column strings = strings(in, count);
                yield strings instanceof DictionaryColumn d ? d.dictionary().gather(d.codes(), count) : strings;
            }
            case Shape.OfDictionary s -> dictionary(s, in, count);
            case Shape.OfNullable s -> {
                byte[] nulls = numbers.bytes(in, count);
                yield new NullableColumn(nulls, 0, decode(s.values(), in, count));
            }
            case Shape.OfArray s -> {
                int[] offsets = lengths(in, count);
                addUp(0, offsets, offsets.length);
                require(offsets[count] <= MAX_ELEMENTS, "too many array elements");
                yield new ArrayColumn(offsets, 0, count, decode(s.element(), in, offsets[count]));
            }
            case Shape.OfTuple s -> {
                List<Column> elements = new ArrayList<>();
                for (Shape element : s.elements()) {
                    elements.add(decode(element, in, count));
                }
                yield new TupleColumn(elements, count);
            }
        };
    }

    private Column ints(ByteReader in, int width, int count) {
        return switch (width) {
            case 1 -> new ByteColumn(numbers.bytes(in, count), 0, count);
            case 2 -> new ShortColumn(numbers.shorts(in, count), 0, count);
            case 4 -> new IntColumn(numbers.ints(in, count), 0, count);
            default -> new LongColumn(numbers.longs(in, count), 0, count);
        };
    }

    private static Column fixedBytes(ByteReader in, int width, int count) {
        int encoding = in.u8();
        long size = (long) count * width;
        require(size <= Integer.MAX_VALUE - 16, "more than 2 GiB of fixed strings");
        byte[] out;
        switch (encoding) {
            case ChunkEncoder.PLAIN -> {
                int from = in.skip(size);
                out = Arrays.copyOfRange(in.bytes(), from, from + (int) size);
            }
            case ChunkEncoder.DICTIONARY -> {
                int from = in.skip(width);
                out = new byte[(int) size];
                for (int i = 0; i < count; i++) {
                    System.arraycopy(in.bytes(), from, out, i * width, width);
                }
            }
            default -> throw unknown(encoding);
        }
        return new FixedBytesColumn(out, width, 0, count);
    }

    /** The array has one extra element, for {@link #addUp}. */
    private int[] lengths(ByteReader in, int count) {
        int[] lengths = new int[count + 1];
        numbers.ints(in, count, lengths);
        return lengths;
    }

    /** Turns lengths into offsets. */
    static void addUp(int first, int[] lengths, int count) {
        long total = first;
        for (int i = 0; i < count; i++) {
            long length = Integer.toUnsignedLong(lengths[i]);
            lengths[i] = (int) total;
            total += length;
        }
        require(total <= Integer.MAX_VALUE - 16, "lengths out of range");
    }

    /** Those that were written with a dictionary keep it. */
    Column strings(ByteReader in, int count) {
        int encoding = in.u8();
        return switch (encoding) {
            case ChunkEncoder.PLAIN -> plainStrings(in, count);
            case ChunkEncoder.DICTIONARY -> {
                int distinct = in.count();
                require(distinct <= count, "more strings in the dictionary than rows");
                StringColumn dictionary = plainStrings(in, distinct);
                yield new DictionaryColumn(dictionary, false, codes(in, count, distinct), 0, count);
            }
            default -> throw unknown(encoding);
        };
    }

    private StringColumn plainStrings(ByteReader in, int count) {
        int[] offsets = lengths(in, count);
        int from = in.skip(0);
        addUp(from, offsets, offsets.length);
        int sizeBytes = offsets[count] - from;
        in.skip(sizeBytes);
        if (sizeBytes >= in.bytes().length - in.bytes().length / 4) {
            return new StringColumn(in.bytes(), offsets, 0, count);
        }
        // A small part of the bytes must not keep them all in memory.
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] -= from;
        }
        return new StringColumn(Arrays.copyOfRange(in.bytes(), from, from + sizeBytes), offsets, 0, count);
    }

    private int[] codes(ByteReader in, int count, int distinct) {
        int[] codes = numbers.ints(in, count);
        require(areBelow(distinct, codes), "a code outside the dictionary");
        return codes;
    }

    /** Also checks that no code is negative. */
    static boolean areBelow(int end, int[] codes) {
        int signs = 0;
        for (int code : codes) {
            signs |= code | (end - 1 - code);
        }
        return signs >= 0;
    }

    private Column dictionary(Shape.OfDictionary shape, ByteReader in, int count) {
        int encoding = in.u8();
        if (encoding != ChunkEncoder.DICTIONARY) {
            throw unknown(encoding);
        }
        int distinct = in.count();
        boolean nullable = shape.isNullable();
        require(distinct <= count + (nullable ? 1 : 0), "more entries in the dictionary than rows");
        int[] codes = codes(in, count, distinct);
        return new DictionaryColumn(decode(shape.entries(), in, distinct), nullable, codes, 0, count);
    }

    static CorruptionException unknown(int encoding) {
        return new CorruptionException("unknown encoding of a column " + encoding
                + "; the data is damaged or was written by a newer version");
    }
}

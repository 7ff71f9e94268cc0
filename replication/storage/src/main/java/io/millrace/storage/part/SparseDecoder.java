package io.millrace.storage.part;

import static io.millrace.storage.part.IntCodec.require;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes some rows of a chunk. The values are those that {@link ChunkDecoder} gives for these rows, and share no bytes with the chunk. Rows
 * are given in ascending order, none twice. Owned by one thread.
 */
final class SparseDecoder {
    private final IntDecoder whole;
    private final SparseInts numbers;
    private int[] lengths = new int[0];

    /** Where the wanted strings or arrays begin among the bytes or elements of all, and the offsets that they have without the others. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Spans(int[] starts, int[] offsets, long total) {
        int count() {
            return starts.length;
        }

        int lengthAt(int i) {
            return offsets[i + 1] - offsets[i];
        }
    }

    SparseDecoder(IntDecoder whole) {
        this.whole = whole;
        this.numbers = new SparseInts(whole);
    }

    Column decode(Shape shape, ByteReader in, int count, int[] rows) {
        return switch (shape) {
            case Shape.OfInteger s -> ints(in, s.widthBytes(), count, rows);
            case Shape.OfFloat s -> floats(numbers.read(in, count, s.widthBytes(), rows), s.widthBytes());
            case Shape.OfWideInteger _,Shape.OfFixedBytes _,Shape.OfLongPair _ ->
                fixedBytes(in, shape.widthBytes(), count, rows);
            case Shape.OfBytes _ -> ColumnShapes.flat(strings(in, count, rows));
            case Shape.OfDictionary s -> dictionary(s, in, count, rows);
            case Shape.OfNullable s -> {
                byte[] nulls = ((ByteColumn) ints(in, 1, count, rows)).values();
                yield new NullableColumn(nulls, 0, decode(s.values(), in, count, rows));
            }
            case Shape.OfArray s -> arrays(s, in, count, rows);
            case Shape.OfTuple s -> {
                List<Column> elements = new ArrayList<>();
                for (Shape element : s.elements()) {
                    elements.add(decode(element, in, count, rows));
                }
                yield new TupleColumn(elements, rows.length);
            }
        };
    }

    /** For a {@link TextChunk}, after its tag. */
    Column decodeText(ByteReader in, byte[] stream, int count, int[] rows) {
        Spans spans = spans(in, count, rows);
        require(spans.total() == stream.length, "the lengths do not fit the bytes");
        return copyStrings(stream, 0, spans);
    }

    private Column ints(ByteReader in, int width, int count, int[] rows) {
        return ColumnShapes.ofLongs(NumberRules.integer(true, width), numbers.read(in, count, width, rows),
                rows.length);
    }

    private static Column floats(long[] bits, int width) {
        if (width == Double.BYTES) {
            double[] values = new double[bits.length];
            Arrays.setAll(values, i -> Double.longBitsToDouble(bits[i]));
            return new DoubleColumn(values, 0, values.length);
        }
        float[] values = new float[bits.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = Float.intBitsToFloat((int) bits[i]);
        }
        return new FloatColumn(values, 0, values.length);
    }

    private static Column fixedBytes(ByteReader in, int width, int count, int[] rows) {
        boolean isConstant = hasDictionary(in);
        int from = in.skip(isConstant ? width : (long) count * width);
        byte[] bytes = new byte[Allowance.arrayLength((long) rows.length * width, 1)];
        for (int i = 0; i < rows.length; i++) {
            System.arraycopy(in.bytes(), isConstant ? from : from + rows[i] * width, bytes, i * width, width);
        }
        return new FixedBytesColumn(bytes, width, 0, rows.length);
    }

    /** Reads the tag of strings, fixed bytes or codes. */
    private static boolean hasDictionary(ByteReader in) {
        int encoding = in.u8();
        if (encoding != ChunkEncoder.PLAIN && encoding != ChunkEncoder.DICTIONARY) {
            throw ChunkDecoder.unknown(encoding);
        }
        return encoding == ChunkEncoder.DICTIONARY;
    }

    /** Those that were written with a dictionary keep it, unless it has more entries than there are rows. */
    Column strings(ByteReader in, int count, int[] rows) {
        if (!hasDictionary(in)) {
            Spans spans = spans(in, count, rows);
            return copyStrings(in.bytes(), in.skip(spans.total()), spans);
        }
        int distinct = in.count();
        require(distinct <= count, "more strings in the dictionary than rows");
        int[] offsets = lengths(in, distinct);
        int from = in.skip(0);
        ChunkDecoder.addUp(from, offsets, distinct + 1);
        in.skip(offsets[distinct] - from);
        StringColumn entries = new StringColumn(in.bytes(), offsets, 0, distinct);
        int[] codes = codes(in, count, distinct, rows);
        return distinct > rows.length ? entries.gather(codes, rows.length)
                : new DictionaryColumn(entries.gather(ColumnShapes.sequence(distinct), distinct), false, codes, 0,
                        rows.length);
    }

    private static StringColumn copyStrings(byte[] bytes, int from, Spans spans) {
        byte[] copy = new byte[Allowance.arrayLength(spans.offsets()[spans.count()], 1)];
        for (int i = 0; i < spans.count(); i++) {
            System.arraycopy(bytes, from + spans.starts()[i], copy, spans.offsets()[i], spans.lengthAt(i));
        }
        return new StringColumn(copy, spans.offsets(), 0, spans.count());
    }

    private int[] codes(ByteReader in, int count, int distinct, int[] rows) {
        int[] codes = ((IntColumn) ints(in, Integer.BYTES, count, rows)).values();
        require(ChunkDecoder.areBelow(distinct, codes), "a code outside the dictionary");
        return codes;
    }

    /** Only the entries that the rows use are read. */
    private Column dictionary(Shape.OfDictionary shape, ByteReader in, int count, int[] rows) {
        require(hasDictionary(in), "codes without a dictionary");
        int distinct = in.count();
        require(distinct <= count + (shape.isNullable() ? 1 : 0), "more entries in the dictionary than rows");
        int[] codes = codes(in, count, distinct, rows);
        int[] entries = renumber(codes, distinct, shape.isNullable());
        return new DictionaryColumn(decode(shape.entries(), in, distinct, entries), shape.isNullable(), codes, 0,
                rows.length);
    }

    /** Returns the entries that the codes use, in ascending order, and changes each code to its place among them. NULL stays first. */
    private static int[] renumber(int[] codes, int distinct, boolean isNullable) {
        boolean[] isUsed = new boolean[distinct];
        for (int code : codes) {
            isUsed[code] = true;
        }
        int[] places = new int[distinct];
        int[] entries = new int[distinct];
        int count = 0;
        for (int entry = 0; entry < distinct; entry++) {
            places[entry] = count;
            entries[count] = entry;
            count += isUsed[entry] || (isNullable && entry == 0) ? 1 : 0;
        }
        Arrays.setAll(codes, i -> places[codes[i]]);
        return Arrays.copyOf(entries, count);
    }

    private Column arrays(Shape.OfArray shape, ByteReader in, int count, int[] rows) {
        Spans spans = spans(in, count, rows);
        require(spans.total() <= ChunkDecoder.MAX_ELEMENTS, "too many array elements");
        int[] elements = new int[Allowance.arrayLength(spans.offsets()[rows.length], Integer.BYTES + Long.BYTES)];
        for (int i = 0; i < rows.length; i++) {
            for (int element = 0; element < spans.lengthAt(i); element++) {
                elements[spans.offsets()[i] + element] = spans.starts()[i] + element;
            }
        }
        return new ArrayColumn(spans.offsets(), 0, rows.length,
                decode(shape.element(), in, (int) spans.total(), elements));
    }

    /** The array has room for one more, and holds the lengths until the next call. */
    private int[] lengths(ByteReader in, int count) {
        if (lengths.length <= count) {
            lengths = new int[Allowance.arrayLength(count + 1L, Integer.BYTES)];
        }
        whole.ints(in, count, lengths);
        lengths[count] = 0;
        return lengths;
    }

    private Spans spans(ByteReader in, int count, int[] rows) {
        int[] all = lengths(in, count);
        int[] starts = new int[rows.length];
        int[] offsets = new int[rows.length + 1];
        long total = 0;
        int from = 0;
        for (int i = 0; i < rows.length; from = rows[i++]) {
            total += sum(all, from, rows[i]);
            starts[i] = (int) total;
            offsets[i + 1] = offsets[i] + all[rows[i]];
        }
        return new Spans(starts, offsets, total + sum(all, from, count));
    }

    private static long sum(int[] lengths, int from, int endExclusive) {
        long sum = 0;
        for (int i = from; i < endExclusive; i++) {
            sum += Integer.toUnsignedLong(lengths[i]);
        }
        return sum;
    }
}

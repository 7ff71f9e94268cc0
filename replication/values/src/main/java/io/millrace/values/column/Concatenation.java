package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Columns of one shape after each other, by copying their arrays. */
public final class Concatenation {
    private Concatenation() {}

    public static Column of(Shape shape, List<? extends Column> parts) {
        if (parts.isEmpty()) {
            return shape.newBuilder(0).build();
        }
        if (parts.size() == 1) {
            return full(parts.getFirst());
        }
        List<Column> plain = new ArrayList<>(parts.size());
        long total = 0;
        for (Column part : parts) {
            plain.add(full(part));
            total += part.rowCount();
        }
        int rowCount = Allowance.arrayLength(total, 1);
        return switch (plain.getFirst()) {
            case ByteColumn _ ->
                new ByteColumn(joined(plain, new byte[Allowance.arrayLength(rowCount, 1)]), 0, rowCount);
            case ShortColumn _ ->
                new ShortColumn(joined(plain, new short[Allowance.arrayLength(rowCount, 2)]), 0, rowCount);
            case IntColumn _ ->
                new IntColumn(joined(plain, new int[Allowance.arrayLength(rowCount, 4)]), 0, rowCount);
            case LongColumn _ ->
                new LongColumn(joined(plain, new long[Allowance.arrayLength(rowCount, 8)]), 0, rowCount);
            case FloatColumn _ ->
                new FloatColumn(joined(plain, new float[Allowance.arrayLength(rowCount, 4)]), 0, rowCount);
            case DoubleColumn _ ->
                new DoubleColumn(joined(plain, new double[Allowance.arrayLength(rowCount, 8)]), 0, rowCount);
            case FixedBytesColumn first -> fixedBytes(plain, first.width(), rowCount);
            case StringColumn first -> strings(plain, rowCount);
            case DictionaryColumn first -> dictionaries(shape, plain, first, rowCount);
            case NullableColumn first -> nullables(shape, plain, rowCount);
            case ArrayColumn first -> arrays(shape, plain, rowCount);
            case TupleColumn first -> tuples((Shape.OfTuple) shape, plain, rowCount);
            case ConstColumn first -> throw new IllegalStateException("constant inside a constant");
        };
    }

    private static Column full(Column column) {
        return column instanceof ConstColumn c ? c.copyFull() : column;
    }

    /** Copies the values, codes or NULL masks of the parts into {@code out}, an array of the same kind. */
    private static <A> A joined(List<Column> parts, A out) {
        int at = 0;
        for (Column part : parts) {
            int count = part.rowCount();
            switch (part) {
                case ByteColumn c -> System.arraycopy(c.values(), c.offset(), out, at, count);
                case ShortColumn c -> System.arraycopy(c.values(), c.offset(), out, at, count);
                case IntColumn c -> System.arraycopy(c.values(), c.offset(), out, at, count);
                case LongColumn c -> System.arraycopy(c.values(), c.offset(), out, at, count);
                case FloatColumn c -> System.arraycopy(c.values(), c.offset(), out, at, count);
                case DoubleColumn c -> System.arraycopy(c.values(), c.offset(), out, at, count);
                case DictionaryColumn c -> System.arraycopy(c.codes(), c.offset(), out, at, count);
                case NullableColumn c -> System.arraycopy(c.nulls(), c.offset(), out, at, count);
                default -> throw new IllegalStateException("no such array in " + part.getClass().getSimpleName());
            }
            at += count;
        }
        return out;
    }

    private static Column fixedBytes(List<Column> parts, int width, int rowCount) {
        byte[] out = new byte[Allowance.arrayLength((long) width * rowCount, 1)];
        int at = 0;
        for (Column part : parts) {
            FixedBytesColumn c = (FixedBytesColumn) part;
            System.arraycopy(c.bytes(), c.startAt(0), out, at, width * c.rowCount());
            at += width * c.rowCount();
        }
        return new FixedBytesColumn(out, width, 0, rowCount);
    }

    private static Column strings(List<Column> parts, int rowCount) {
        long total = 0;
        for (Column part : parts) {
            StringColumn c = (StringColumn) part;
            total += c.offsets()[c.offset() + c.rowCount()] - c.startAt(0);
        }
        byte[] out = new byte[Allowance.arrayLength(total, 1)];
        int[] offsets = new int[Allowance.arrayLength(rowCount + 1L, 4)];
        int at = 0;
        int row = 0;
        for (Column part : parts) {
            StringColumn c = (StringColumn) part;
            int start = c.startAt(0);
            int length = c.offsets()[c.offset() + c.rowCount()] - start;
            System.arraycopy(c.bytes(), start, out, at, length);
            row = shiftOffsets(c.offsets(), c.offset(), c.rowCount(), at - start, offsets, row);
            at += length;
        }
        return new StringColumn(out, offsets, 0, rowCount);
    }

    private static int shiftOffsets(int[] from, int offset, int rowCount, int shift, int[] to, int row) {
        for (int i = 1; i <= rowCount; i++) {
            to[row + i] = from[offset + i] + shift;
        }
        return row + rowCount;
    }

    private static Column dictionaries(Shape shape, List<Column> parts, DictionaryColumn first, int rowCount) {
        if (parts.stream().allMatch(p -> ((DictionaryColumn) p).dictionary().equals(first.dictionary()))) {
            int[] codes = joined(parts, new int[Allowance.arrayLength(rowCount, 4)]);
            return new DictionaryColumn(first.dictionary(), first.isNullable(), codes, 0, rowCount);
        }
        int[] known = new int[parts.stream()
                .mapToInt(p -> ((DictionaryColumn) p).dictionary().rowCount())
                .max()
                .orElseThrow()];
        DictionaryColumnBuilder entries = (DictionaryColumnBuilder) shape.newBuilder(Math.min(rowCount, known.length));
        entries.expectDistinct(Math.min(rowCount, known.length));
        int[] codes = new int[Allowance.arrayLength(rowCount, 4)];
        int at = 0;
        for (Column part : parts) {
            listEntries((DictionaryColumn) part, known, entries, codes, at);
            at += part.rowCount();
        }
        DictionaryColumn listed = entries.build();
        for (int row = 0; row < rowCount; row++) {
            codes[row] = listed.codeAt(codes[row]);
        }
        return new DictionaryColumn(listed.dictionary(), listed.isNullable(), codes, 0, rowCount);
    }

    /**
     * Appends each entry that the part uses, once. No code is needed yet, so the builder can look many up together.
     *
     * @param known  zeros, before and after; meanwhile one more than the builder's row of each entry that was met
     * @param places gets that row for each row of the part, from {@code at} on
     */
    private static void listEntries(DictionaryColumn part, int[] known, DictionaryColumnBuilder out, int[] places,
            int at) {
        for (int row = 0; row < part.rowCount(); row++) {
            int code = part.codeAt(row);
            if (known[code] == 0) {
                out.appendEntry(part, row);
                known[code] = out.rowCount();
            }
            places[at + row] = known[code] - 1;
        }
        if (part.rowCount() >= part.dictionary().rowCount() / 16) {
            Arrays.fill(known, 0, part.dictionary().rowCount(), 0);
            return;
        }
        for (int row = 0; row < part.rowCount(); row++) {
            known[part.codeAt(row)] = 0;
        }
    }

    private static Column nullables(Shape shape, List<Column> parts, int rowCount) {
        List<Column> values = parts.stream().map(p -> ((NullableColumn) p).values()).toList();
        byte[] nulls = joined(parts, new byte[rowCount]);
        return new NullableColumn(nulls, 0, of(((Shape.OfNullable) shape).values(), values));
    }

    private static Column arrays(Shape shape, List<Column> parts, int rowCount) {
        int[] offsets = new int[Allowance.arrayLength(rowCount + 1L, 4)];
        List<Column> elements = new ArrayList<>(parts.size());
        int at = 0;
        int row = 0;
        for (Column part : parts) {
            ArrayColumn c = (ArrayColumn) part;
            int start = c.offsets()[c.offset()];
            int end = c.offsets()[c.offset() + c.rowCount()];
            elements.add(c.elements().slice(start, end));
            row = shiftOffsets(c.offsets(), c.offset(), c.rowCount(), at - start, offsets, row);
            at = Math.addExact(at, end - start);
        }
        return new ArrayColumn(offsets, 0, rowCount, of(((Shape.OfArray) shape).element(), elements));
    }

    private static Column tuples(Shape.OfTuple shape, List<Column> parts, int rowCount) {
        List<Column> elements = new ArrayList<>(shape.elements().size());
        for (int i = 0; i < shape.elements().size(); i++) {
            int place = i;
            elements.add(of(shape.elements().get(i),
                    parts.stream().map(p -> ((TupleColumn) p).elements().get(place)).toList()));
        }
        return new TupleColumn(elements, rowCount);
    }
}

package io.millrace.ingest.block;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.Block;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Copies runs of rows into another order, run by run instead of row by row: polls interleave the topic partitions, but a
 * block's rows must stand in the order of topic partition and offset. The copy shares nothing with its source, so the source's builders can
 * be reused, as can the arrays of the previous copy once it is no longer read.
 *
 * @param from first row of each run, in the wanted order
 * @param end  its end, exclusive
 */
public record RunOrder(int[] from, int[] end, int rowCount) {

    /** All rows as they are. */
    public static RunOrder whole(int rowCount) {
        return new RunOrder(new int[] {0}, new int[] {rowCount}, rowCount);
    }

    public static RunOrder of(int[] from, int[] end) {
        return new RunOrder(from, end, IntStream.range(0, from.length).map(i -> end[i] - from[i]).sum());
    }

    /** All rows but these, in their order. */
    public static RunOrder except(BitSet rows, int rowCount) {
        IntStream.Builder from = IntStream.builder();
        IntStream.Builder end = IntStream.builder();
        for (int first = rows.nextClearBit(0); first < rowCount;) {
            int next = rows.nextSetBit(first) < 0 ? rowCount : rows.nextSetBit(first);
            from.add(first);
            end.add(next);
            first = rows.nextClearBit(next);
        }
        return of(from.build().toArray(), end.build().toArray());
    }

    /** The block itself if there are no such rows. */
    public static Block without(BitSet rows, Block block) {
        return rows.isEmpty() ? block : except(rows, block.rowCount()).apply(block, new SpareArrays());
    }

    /** @param memory becomes the copy's; nothing that was copied into it may be in use */
    public Block apply(Block block, SpareArrays memory) {
        memory.rewind();
        List<Column> columns = block.columns().stream().map(column -> apply(column, memory)).toList();
        return new Block(block.schema(), columns, rowCount);
    }

    private Column apply(Column column, SpareArrays memory) {
        return switch (column) {
            case ByteColumn c ->
                new ByteColumn((byte[]) copy(c.values(), c.offset(), memory.bytes(rowCount)), 0, rowCount);
            case ShortColumn c ->
                new ShortColumn((short[]) copy(c.values(), c.offset(), memory.shorts(rowCount)), 0, rowCount);
            case IntColumn c -> new IntColumn((int[]) copy(c.values(), c.offset(), memory.ints(rowCount)), 0, rowCount);
            case LongColumn c ->
                new LongColumn((long[]) copy(c.values(), c.offset(), memory.longs(rowCount)), 0, rowCount);
            case FloatColumn c ->
                new FloatColumn((float[]) copy(c.values(), c.offset(), memory.floats(rowCount)), 0, rowCount);
            case DoubleColumn c ->
                new DoubleColumn((double[]) copy(c.values(), c.offset(), memory.doubles(rowCount)), 0, rowCount);
            case DictionaryColumn c ->
                new DictionaryColumn(whole(c.dictionary().rowCount()).apply(c.dictionary(), memory), c.isNullable(),
                        (int[]) copy(c.codes(), c.offset(), memory.ints(rowCount)), 0, rowCount);
            case NullableColumn c -> new NullableColumn((byte[]) copy(c.nulls(), c.offset(), memory.bytes(rowCount)), 0,
                    apply(c.values(), memory));
            case FixedBytesColumn c -> fixed(c, memory);
            case StringColumn c -> string(c, memory);
            case ArrayColumn c -> array(c, memory);
            case TupleColumn c ->
                new TupleColumn(c.elements().stream().map(element -> apply(element, memory)).toList(), rowCount);
            case ConstColumn c -> c.slice(0, rowCount);
        };
    }

    /** {@code source} and {@code target} are arrays of the same type. */
    private Object copy(Object source, int offset, Object target) {
        int at = 0;
        for (int i = 0; i < from.length; i++) {
            int length = end[i] - from[i];
            System.arraycopy(source, offset + from[i], target, at, length);
            at += length;
        }
        return target;
    }

    private FixedBytesColumn fixed(FixedBytesColumn c, SpareArrays memory) {
        byte[] out = memory.bytes(Math.multiplyExact(rowCount, c.width()));
        int at = 0;
        for (int i = 0; i < from.length; i++) {
            int length = (end[i] - from[i]) * c.width();
            if (length > 0) {
                System.arraycopy(c.bytes(), c.startAt(from[i]), out, at, length);
            }
            at += length;
        }
        return new FixedBytesColumn(out, c.width(), 0, rowCount);
    }

    private StringColumn string(StringColumn c, SpareArrays memory) {
        int[] offsets = memory.ints(rowCount + 1);
        offsets[0] = 0;
        int total = 0;
        int row = 0;
        for (int i = 0; i < from.length; i++) {
            if (end[i] > from[i]) {
                int shift = total - c.startAt(from[i]);
                for (int r = from[i]; r < end[i]; r++) {
                    offsets[++row] = c.endAt(r) + shift;
                }
                total = offsets[row];
            }
        }
        byte[] out = memory.bytes(total);
        int at = 0;
        for (int i = 0; i < from.length; i++) {
            if (end[i] > from[i]) {
                int start = c.startAt(from[i]);
                int length = c.endAt(end[i] - 1) - start;
                System.arraycopy(c.bytes(), start, out, at, length);
                at += length;
            }
        }
        return new StringColumn(out, offsets, 0, rowCount);
    }

    private ArrayColumn array(ArrayColumn c, SpareArrays memory) {
        int[] offsets = memory.ints(rowCount + 1);
        offsets[0] = 0;
        int[] elementFrom = new int[from.length];
        int[] elementEnd = new int[from.length];
        int row = 0;
        int total = 0;
        for (int i = 0; i < from.length; i++) {
            if (end[i] > from[i]) {
                elementFrom[i] = c.startAt(from[i]);
                elementEnd[i] = c.endAt(end[i] - 1);
                int shift = total - elementFrom[i];
                for (int r = from[i]; r < end[i]; r++) {
                    offsets[++row] = c.endAt(r) + shift;
                }
                total = offsets[row];
            }
        }
        return new ArrayColumn(offsets, 0, rowCount, RunOrder.of(elementFrom, elementEnd).apply(c.elements(), memory));
    }
}

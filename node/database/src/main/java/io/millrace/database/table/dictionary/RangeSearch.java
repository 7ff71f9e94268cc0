package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.DictionaryTable;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.KeyedRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ip.IpType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** LAYOUT(RANGE_HASHED): finds the row of a key whose range holds a point. The point is the last of the columns that it is given. */
final class RangeSearch implements KeySearch.InMemory {
    private final KeyedRows rows;
    private final DataType pointType;
    /** Guarded by its own monitor. */
    private final KeyIndex keyNumbers;
    /** A point is the number of a key, and a place in the ranges of that key. */
    private final Intervals ranges;

    /** Reads the source to its end. */
    RangeSearch(DictionaryDefinition meaning, BlockStream source, Allowance allowance) {
        DictionaryTable.Key.InRange key = (DictionaryTable.Key.InRange) meaning.key();
        int min = key.types().size();
        this.pointType = key.point();
        List<Field> fields = new ArrayList<>(source.schema().fields());
        for (int bound = min; bound <= min + 1; bound++) {
            fields.set(bound, new Field(fields.get(bound).name(), pointType));
        }
        Schema closed = new Schema(fields);
        boolean isNullOpen = meaning.isNullBoundOpen();
        this.rows = KeyedRows.read(meaning.table().fullName(),
                SmallRows.map(source, closed, block -> withoutNulls(isNullOpen ? block
                        : SmallRows.filter(block,
                                row -> !block.column(min).isNull(row) && !block.column(min + 1).isNull(row)),
                        min, closed)),
                meaning.searchedColumns(), false, allowance);
        Block all = rows.block();
        this.keyNumbers = new KeyIndex(key.types());
        int[] numbers = keyNumbers.add(values(all.columns().subList(0, min)), all.rowCount());
        Comparator<Intervals.Interval> order = Comparator.comparing(Intervals.Interval::first)
                .thenComparing(Intervals.Interval::last);
        this.ranges = new Intervals(IntStream.range(0, all.rowCount())
                .filter(row -> IntStream.range(0, min).noneMatch(column -> all.column(column).isNull(row)))
                .mapToObj(row -> new Intervals.Interval(new Intervals.Point(numbers[row], place(all.column(min), row)),
                        new Intervals.Point(numbers[row], place(all.column(min + 1), row)), row))
                .toList(), meaning.prefersLastRange() ? order.reversed() : order, all.rowCount());
    }

    static boolean takes(DataType bound) {
        return bound != IpType.IPV4
                && (bound.shape() instanceof Shape.OfInteger || bound.shape() instanceof Shape.OfFloat);
    }

    /** An open end becomes the least or the greatest value of the type, as ClickHouse shows it. */
    private Block withoutNulls(Block block, int min, Schema closed) {
        List<Column> columns = new ArrayList<>(block.columns());
        for (int bound = min; bound <= min + 1; bound++) {
            Column given = ColumnShapes.flat(block.column(bound));
            Column values = ColumnShapes.withoutNulls(given);
            ColumnBuilder filled = pointType.newBuilder(block.rowCount());
            for (int row = 0; row < block.rowCount(); row++) {
                if (given.isNull(row)) {
                    appendEdge(filled, bound > min);
                } else {
                    filled.appendFrom(values, row);
                }
            }
            columns.set(bound, filled.build());
        }
        return new Block(closed, columns, block.rowCount());
    }

    private void appendEdge(ColumnBuilder to, boolean isGreatest) {
        Shape shape = pointType.shape();
        if (shape instanceof Shape.OfFloat) {
            Append.floating(to, isGreatest ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY);
        } else {
            long least = shape.isSigned() ? 1L << (Byte.SIZE * shape.widthBytes() - 1) : 0;
            Append.bits(to, isGreatest ? ~least : least);
        }
    }

    /** A number that is ordered as the values are. */
    private long place(Column column, int row) {
        return switch (column) {
            case FloatColumn floats -> place(floats.valueAt(row));
            case DoubleColumn doubles -> place(doubles.valueAt(row));
            default -> pointType.shape().isSigned() ? Cells.integer(column, row, true)
                    : Cells.integer(column, row, false) ^ Long.MIN_VALUE;
        };
    }

    private static long place(double value) {
        long bits = Double.doubleToLongBits(value + 0.0); // -0.0 becomes 0.0
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    private static Column[] values(List<Column> columns) {
        return columns.stream().map(ColumnShapes::flat).map(ColumnShapes::withoutNulls).toArray(Column[]::new);
    }

    @Override
    public int[] find(Column[] keys, int keyCount) {
        Column[] values = values(List.of(keys));
        Column points = values[keys.length - 1];
        int[] found = keyNumbers.find(Arrays.copyOf(values, keys.length - 1), keyCount);
        for (int row = 0; row < keyCount; row++) {
            for (Column key : keys) {
                found[row] = key.isNull(row) ? -1 : found[row];
            }
            found[row] = found[row] < 0 ? rowCount() : ranges.rowAt(found[row], place(points, row));
        }
        return found;
    }

    @Override
    public Column gather(String column, int[] found) {
        return rows.gather(column, found);
    }

    @Override
    public Block block() {
        return rows.block();
    }

    @Override
    public int rowCount() {
        return rows.rowCount();
    }
}

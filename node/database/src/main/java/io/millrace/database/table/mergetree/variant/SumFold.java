package io.millrace.database.table.mergetree.variant;

import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import java.util.Arrays;
import java.util.List;

/** Sums a column in its own type: integers wrap around, and Float32 is rounded at each step. NULLs are skipped. */
record SumFold(String name, DataType type) implements ColumnFold {
    static boolean isSummable(DataType type) {
        return AggregateUse.isNumeric(TypeTraits.plain(type));
    }

    @Override
    public List<String> names() {
        return List.of(name);
    }

    @Override
    public List<Column> fold(List<Column> columns, int[] runOfRow, int runCount) {
        return List.of(sum(columns.getFirst(), runOfRow, runCount));
    }

    Column sum(Column column, int[] runOfRow, int runCount) {
        Column flat = ColumnShapes.withoutDictionary(column);
        Column sums = type.isNullable() ? sumNullable(flat, runOfRow, runCount) : sumValues(flat, runOfRow, runCount);
        return type instanceof LowCardinalityType low ? ColumnShapes.toDictionary(low, sums) : sums;
    }

    /** Sets the mark of each sum that is not zero. As in ClickHouse, the zero of a Nullable column is NULL. */
    void markNonZero(Column sums, byte[] marks) {
        RowComparator withZero = RowComparator.of(type, sums, Columns.defaults(type, 1));
        for (int row = 0; row < marks.length; row++) {
            if (marks[row] == 0 && withZero.compare(row, 0) != 0) {
                marks[row] = 1;
            }
        }
    }

    private Column sumNullable(Column column, int[] runOfRow, int runCount) {
        byte[] nulls = new byte[runCount];
        Arrays.fill(nulls, (byte) 1);
        int[] rows = new int[column.rowCount()];
        int[] runs = new int[rows.length];
        int count = 0;
        for (int row = 0; row < rows.length; row++) {
            if (!column.isNull(row)) {
                nulls[runOfRow[row]] = 0;
                rows[count] = row;
                runs[count++] = runOfRow[row];
            }
        }
        return new NullableColumn(nulls, 0,
                sumValues(ColumnShapes.withoutNulls(column).gather(rows, count), runs, runCount));
    }

    private Column sumValues(Column values, int[] runOfRow, int runCount) {
        DataType plain = TypeTraits.plain(type);
        if (values instanceof FixedBytesColumn wide) {
            return sumWide(wide, runOfRow, runCount);
        }
        if (plain.shape() instanceof Shape.OfFloat) {
            return sumFloats(plain, values, runOfRow, runCount);
        }
        long[] sums = new long[runCount];
        for (int row = 0; row < values.rowCount(); row++) {
            sums[runOfRow[row]] += Cells.integer(values, row, true);
        }
        return ColumnShapes.ofLongs(plain, sums, runCount);
    }

    private static Column sumFloats(DataType plain, Column values, int[] runOfRow, int runCount) {
        DoubleInput in = DoubleInput.of(values, plain);
        double[] sums = new double[runCount];
        for (int row = 0; row < values.rowCount(); row++) {
            double sum = sums[runOfRow[row]] + in.at(row);
            // The bits of a computed NaN depend on the processor.
            sums[runOfRow[row]] = Double.isNaN(sum) ? Double.NaN : values instanceof FloatColumn ? (float) sum : sum;
        }
        return ColumnShapes.ofDoubles(plain, sums, runCount);
    }

    private static Column sumWide(FixedBytesColumn values, int[] runOfRow, int runCount) {
        int width = values.width();
        byte[] sums = new byte[Allowance.arrayLength((long) runCount * width, 1)];
        for (int row = 0; row < values.rowCount(); row++) {
            int from = values.startAt(row);
            int to = runOfRow[row] * width;
            int carry = 0;
            for (int i = 0; i < width; i++) {
                carry += (sums[to + i] & 0xff) + (values.bytes()[from + i] & 0xff);
                sums[to + i] = (byte) carry;
                carry >>>= 8;
            }
        }
        return new FixedBytesColumn(sums, width, 0, runCount);
    }
}

package io.millrace.sql.function;

import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.JoinedTexts;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/** Kernels from what is done to one row. */
public final class Kernels {
    private Kernels() {}

    /** One string in, one out. The sink has the rows before, which must be left alone. */
    public interface StringToString {
        void apply(byte[] bytes, int from, int end, ByteSink out);
    }

    /** One string in, an integer out. */
    public interface StringToLong {
        long apply(byte[] bytes, int from, int end);
    }

    /** Two strings in, an integer out. */
    public interface StringsToLong {
        long apply(StringInput left, StringInput right, int row);
    }

    /** Any row in, a string out. */
    public interface RowToString {
        void apply(int row, ByteSink out);
    }

    /** Any row in, the elements of an array out. */
    public interface RowToElements {
        void apply(int row, ColumnBuilder out);
    }

    /** Any row in, an integer out. */
    public interface RowToLong {
        long apply(int row);
    }

    public static Resolved mapString(String name, List<Argument> a, StringToString map) {
        Takes.takes(Takes.TEXT).check(name, a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            return joinedStrings(n, (row, out) -> map.apply(in.bytes(), in.start(row), in.end(row), out));
        });
    }

    public static Resolved measureString(String name, List<Argument> a, DataType type, StringToLong map) {
        Takes.takes(Takes.TEXT).check(name, a);
        return new Resolved(type, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            return longs(type, n, row -> map.apply(in.bytes(), in.start(row), in.end(row)));
        });
    }

    public static Resolved compareStrings(String name, List<Argument> a, DataType type, StringsToLong map) {
        Takes.takes(Takes.TEXT, Takes.TEXT).check(name, a);
        return new Resolved(type, (columns, n) -> {
            StringInput left = StringInput.of(columns[0]);
            StringInput right = StringInput.of(columns[1]);
            return longs(type, n, row -> map.apply(left, right, row));
        });
    }

    /** The same for every row: known when the function is resolved. */
    public static Resolved constantString(String value) {
        return new Resolved(StringType.STRING, (columns, n) -> ColumnShapes.constantString(value, n));
    }

    public static Resolved constantLong(DataType type, long value) {
        return new Resolved(type, (columns, n) -> ColumnShapes.constantLong(type, value, n));
    }

    /** The type's default in every row: NULL if it is Nullable. */
    public static Resolved defaults(DataType type) {
        return new Resolved(type, (columns, n) -> Columns.defaults(type, n));
    }

    public static Column strings(int rowCount, RowToString row) {
        StringColumnBuilder out = new StringColumnBuilder(rowCount);
        ByteSink text = new ByteSink(64);
        for (int i = 0; i < rowCount; i++) {
            text.clear();
            row.apply(i, text);
            out.append(text.array(), 0, text.length());
        }
        return out.build();
    }

    /** As {@link #strings}, with one copy less: the sink still has the rows before, and they must be left alone. */
    public static Column joinedStrings(int rowCount, JoinedTexts.RowText row) {
        return JoinedTexts.of(rowCount, row);
    }

    public static Column longs(DataType type, int rowCount, RowToLong row) {
        long[] out = new long[rowCount];
        for (int i = 0; i < rowCount; i++) {
            out[i] = row.apply(i);
        }
        return ColumnShapes.ofLongs(type, out, rowCount);
    }

    public static Column doubles(DataType type, int rowCount, IntToDoubleFunction row) {
        double[] out = new double[rowCount];
        Arrays.setAll(out, row);
        return ColumnShapes.ofDoubles(type, out, rowCount);
    }

    public static Column arrays(DataType element, int rowCount, RowToElements row) {
        ArrayColumnBuilder out = (ArrayColumnBuilder) new ArrayType(element).newBuilder(rowCount);
        for (int i = 0; i < rowCount; i++) {
            row.apply(i, out.elements());
            out.endRow();
        }
        return out.build();
    }

    /** All arguments, which were checked to be numbers. */
    public static DoubleInput[] numbers(Column[] columns, List<Argument> a) {
        DoubleInput[] numbers = new DoubleInput[a.size()];
        Arrays.setAll(numbers, i -> DoubleInput.of(columns[i], a.get(i).type()));
        return numbers;
    }

    /** Integers of an argument that was checked to be one. */
    public static LongInput integers(Column[] columns, List<Argument> a, int index) {
        return LongInput.of(columns[index], a.get(index).type());
    }

    public static final DataType UINT8 = NumberType.UINT8;
}

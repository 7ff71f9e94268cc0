package io.millrace.sql.function.array;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import java.util.List;
import java.util.function.Predicate;

/** Parts of arrays, and arrays made longer or moved: arraySlice, arrayResize, arrayRotateLeft and the like. */
public final class ArrayPartFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS};
    /** More are refused before any memory is asked for. */
    static final long MOST_ELEMENTS = 1L << 30;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("arraySlice", (a, c) -> slice(a), RAW);
        r.add("arrayPopBack", (a, c) -> without("arrayPopBack", a, 0, 1), RAW);
        r.add("arrayPopFront", (a, c) -> without("arrayPopFront", a, 1, 0), RAW);
        r.add("arrayResize", (a, c) -> resize(a, c), Trait.HANDLES_NULLS, Trait.MAY_THROW);
        r.add("arrayRotateLeft", (a, c) -> rotate("arrayRotateLeft", a, 1), RAW);
        r.add("arrayRotateRight", (a, c) -> rotate("arrayRotateRight", a, -1), RAW);
        r.add("arrayShiftLeft", (a, c) -> shift("arrayShiftLeft", a, c, 1), RAW);
        r.add("arrayShiftRight", (a, c) -> shift("arrayShiftRight", a, c, -1), RAW);
    }

    private static Resolved without(String name, List<Argument> a, int atStart, int atEnd) {
        Signatures.count(name, a, 1);
        DataType element = Signatures.element(name, a, 0);
        return ArrayFunctions.perRow(new ArrayType(element), (array, row, out) -> ArrayFunctions.copy(array,
                array.startAt(row) + atStart, array.endAt(row) - atEnd, out));
    }

    /** Where NULL is allowed: a missing start is the array's, a missing length leads to its end. */
    private static Resolved slice(List<Argument> a) {
        Predicate<DataType> place = t -> NothingType.isNothing(t) || NumberRules.isInteger(TypeTraits.plain(t));
        Takes.takes(Takes.ARRAY, place).optional(place).check("arraySlice", a);
        ArrayType type = new ArrayType(Signatures.element("arraySlice", a, 0));
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            LongInput offset = plainIntegers(columns, a, 1);
            LongInput length = a.size() == 3 ? plainIntegers(columns, a, 2) : null;
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                long size = array.lengthAt(row);
                long at = columns[1].isNull(row) ? 1 : offset.at(row);
                if (at != 0) {
                    long from = at > 0 ? at - 1 : size + at;
                    long end = size;
                    if (length != null && !columns[2].isNull(row)) {
                        long count = length.at(row);
                        end = count < 0 ? size + count : from > 0 && count > size - from ? size : from + count;
                    }
                    from = Math.clamp(from, 0L, size);
                    int start = array.startAt(row);
                    ArrayFunctions.copy(array, start + (int) from, start + (int) Math.clamp(end, from, size),
                            out.elements());
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private static LongInput plainIntegers(Column[] columns, List<Argument> a, int index) {
        return LongInput.of(ColumnShapes.withoutNulls(columns[index]), TypeTraits.plain(a.get(index).type()));
    }

    /** The array with elements of a type that also holds the filling value, and that value. */
    private record Filled(ArrayType type, Conversion toArray, Conversion toValue) {
        static Filled of(String name, List<Argument> a, int valueAt, FunctionContext c) {
            DataType element = Signatures.element(name, a, 0);
            DataType common = a.size() > valueAt ? Supertype.of(element, a.get(valueAt).type()) : element;
            ArrayType type = new ArrayType(common);
            return new Filled(type, Casts.of(a.getFirst().type(), type, c.serverZone()),
                    a.size() > valueAt ? Casts.of(a.get(valueAt).type(), common, c.serverZone()) : column -> column);
        }

        /** The value, or the type's default where none is given. */
        Column value(Column[] columns, int valueAt, int rowCount) {
            return columns.length > valueAt ? toValue.apply(columns[valueAt])
                    : Columns.defaults(type.element(), rowCount);
        }
    }

    static void fill(ColumnBuilder out, Column value, int row, long count) {
        for (long i = 0; i < count; i++) {
            out.appendFrom(value, row);
        }
    }

    private static Resolved resize(List<Argument> a, FunctionContext c) {
        Signatures.count("arrayResize", a, 2, 3);
        Signatures.integer("arrayResize", a, 1);
        Filled filled = Filled.of("arrayResize", a, 2, c);
        if (NothingType.isNothing(filled.type().element())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "arrayResize of an array without a type of elements");
        }
        return new Resolved(filled.type(), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(filled.toArray().apply(columns[0]));
            Column value = filled.value(columns, 2, n);
            LongInput size = Kernels.integers(columns, a, 1);
            ArrayColumnBuilder out = (ArrayColumnBuilder) filled.type().newBuilder(n);
            for (int row = 0; row < n; row++) {
                // A negative size counts from the end.
                long wanted = size.at(row) == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(size.at(row));
                if (wanted > MOST_ELEMENTS) {
                    throw new UserException(ErrorCode.TOO_LARGE_ARRAY_SIZE,
                            "Too large array size: " + size.at(row) + ", maximum: " + MOST_ELEMENTS);
                }
                int kept = (int) Math.min(wanted, array.lengthAt(row));
                if (size.at(row) < 0) {
                    fill(out.elements(), value, row, wanted - kept);
                    ArrayFunctions.copy(array, array.endAt(row) - kept, array.endAt(row), out.elements());
                } else {
                    ArrayFunctions.copy(array, array.startAt(row), array.startAt(row) + kept, out.elements());
                    fill(out.elements(), value, row, wanted - kept);
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private static Resolved rotate(String name, List<Argument> a, int direction) {
        Takes.takes(Takes.ARRAY, Takes.INTEGER).check(name, a);
        ArrayType type = new ArrayType(Signatures.element(name, a, 0));
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            LongInput places = Kernels.integers(columns, a, 1);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                int length = array.lengthAt(row);
                if (length > 0) {
                    int first = array.startAt(row) + (int) Math.floorMod(direction * places.at(row), (long) length);
                    ArrayFunctions.copy(array, first, array.endAt(row), out.elements());
                    ArrayFunctions.copy(array, array.startAt(row), first, out.elements());
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private static Resolved shift(String name, List<Argument> a, FunctionContext c, int direction) {
        Signatures.count(name, a, 2, 3);
        Signatures.integer(name, a, 1);
        Filled filled = Filled.of(name, a, 2, c);
        return new Resolved(filled.type(), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(filled.toArray().apply(columns[0]));
            Column value = filled.value(columns, 2, n);
            LongInput places = Kernels.integers(columns, a, 1);
            ArrayColumnBuilder out = (ArrayColumnBuilder) filled.type().newBuilder(n);
            for (int row = 0; row < n; row++) {
                int length = array.lengthAt(row);
                int by = Math.clamp(places.at(row), -length, length) * direction;
                fill(out.elements(), value, row, Math.max(0, -by));
                ArrayFunctions.copy(array, array.startAt(row) + Math.max(0, by), array.endAt(row) + Math.min(0, by),
                        out.elements());
                fill(out.elements(), value, row, Math.max(0, by));
                out.endRow();
            }
            return out.build();
        });
    }
}

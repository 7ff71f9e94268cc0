package io.millrace.sql.function.map;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** mapAdd, mapSubtract and mapPopulateSeries. Each also takes an array of keys with an array of values, and then returns two arrays. */
public final class MapArithmetic implements FunctionFamily {
    private static final String SERIES = "mapPopulateSeries";
    private static final long MAX_SERIES_LENGTH = 1L << 30;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("mapAdd", (a, c) -> sum("mapAdd", a, 1, c), Trait.MAY_THROW);
        r.add("mapSubtract", (a, c) -> sum("mapSubtract", a, -1, c), Trait.MAY_THROW);
        r.add(SERIES, MapArithmetic::series, Trait.MAY_THROW);
    }

    private static Resolved result(boolean isMap, MapType type, Kernel kernel) {
        return isMap ? new Resolved(type, kernel)
                : new Resolved(type.entry().mapInnerTypes(ArrayType::new), (columns, n) -> {
                    ArrayColumn maps = (ArrayColumn) kernel.apply(columns, n);
                    return new TupleColumn(List.of(MapSide.KEYS.arraysIn(maps), MapSide.VALUES.arraysIn(maps)), n);
                });
    }

    private static Resolved sum(String name, List<Argument> a, int sign, FunctionContext c) {
        Signatures.count(name, a, 2, Integer.MAX_VALUE);
        boolean isMap = MapFunctions.startsWithMap(a);
        MapType type = widened(name, operand(name, a, 0));
        List<Conversion> conversions = new ArrayList<>();
        for (int i = 0; i < a.size(); i++) {
            if (isMap != a.get(i).type() instanceof MapType) {
                throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                        "Function " + name + " takes either only maps or only tuples, got " + a.getFirst().type().text()
                                + " and " + a.get(i).type().text());
            }
            MapType operand = operand(name, a, i);
            if (!widened(name, operand).equals(type)) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Function " + name
                        + " needs keys of one type, and values that are all signed, all unsigned or all floats. Got "
                        + a.getFirst().type().text() + " and " + a.get(i).type().text());
            }
            Conversion widen = Casts.of(operand, type, c.serverZone());
            conversions.add(isMap ? widen : column -> {
                List<Column> pair = ((TupleColumn) Columns.full(column)).elements();
                return widen.apply(
                        MapFunctions.zip(name, pair.get(0), pair.get(1), ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH));
            });
        }
        return result(isMap, type, (columns, n) -> {
            List<Column> operands = IntStream.range(0, columns.length)
                    .mapToObj(i -> conversions.get(i).apply(columns[i]))
                    .toList();
            return summed(type, ColumnShapes.compact(Columns.concat(type, operands)), n, sign);
        });
    }

    private static MapType operand(String name, List<Argument> a, int index) {
        if (a.get(index).type() instanceof TupleType pair && pair.elements().size() == 2
                && pair.elements().get(0) instanceof ArrayType keys
                && pair.elements().get(1) instanceof ArrayType values) {
            return new MapType(keys.element(), values.element());
        }
        return MapFunctions.mapAt(name, a, index);
    }

    private static MapType widened(String name, MapType map) {
        NumberType value = NumberRules.number(map.value());
        if (value == null || value.widthBytes() > 8) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function " + name + " cannot add values of type " + map.value().text());
        }
        return new MapType(map.key(),
                value.isFloating() ? NumberType.FLOAT64 : NumberRules.integer(value.isSigned(), 8));
    }

    /** @param all {@code n} rows of each operand, one operand after the other; all but the first count with {@code sign} */
    private static Column summed(MapType type, ArrayColumn all, int n, int sign) {
        Column keys = MapSide.KEYS.columnIn(all);
        Column values = MapSide.VALUES.columnIn(all);
        int total = Allowance.arrayLength(keys.rowCount(), 32);
        int[] rows = new int[total];
        for (int i = 0; i < all.rowCount(); i++) {
            Arrays.fill(rows, all.startAt(i), all.endAt(i), i % n);
        }
        RowComparator byKey = RowComparator.of(type.key(), keys, keys);
        RowComparator order = (x, y) -> rows[x] != rows[y] ? Integer.compare(rows[x], rows[y]) : byKey.compare(x, y);
        int[] offsets = new int[n + 1];
        int[] distinct = new int[total];
        boolean isFloating = values instanceof DoubleColumn;
        long[] integers = new long[isFloating ? 0 : total];
        double[] floats = new double[isFloating ? total : 0];
        int count = 0;
        for (int entry : RowSort.sort(total, order)) {
            if (count == 0 || order.compare(distinct[count - 1], entry) != 0) {
                distinct[count++] = entry;
                offsets[rows[entry] + 1]++;
            }
            int factor = entry < all.startAt(n) ? 1 : sign;
            if (values instanceof DoubleColumn doubles) {
                floats[count - 1] += factor * doubles.valueAt(entry);
            } else {
                integers[count - 1] += factor * ((LongColumn) values).valueAt(entry);
            }
        }
        for (int row = 0; row < n; row++) {
            offsets[row + 1] += offsets[row];
        }
        return MapFunctions.column(offsets, keys.gather(distinct, count),
                isFloating ? new DoubleColumn(floats, 0, count) : new LongColumn(integers, 0, count));
    }

    private static Resolved series(List<Argument> a, FunctionContext c) {
        boolean isMap = MapFunctions.startsWithMap(a);
        int lastIndex = isMap ? 1 : 2;
        Signatures.count(SERIES, a, 1, lastIndex + 1);
        if (a.size() < lastIndex) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function " + SERIES + " needs a map or two arrays, got " + a.getFirst().type().text());
        }
        MapType type = isMap ? MapFunctions.mapAt(SERIES, a, 0)
                : new MapType(Signatures.element(SERIES, a, 0), Signatures.element(SERIES, a, 1));
        if (!type.entry().elements().stream().allMatch(t -> NumberRules.isInteger(t) && TypeTraits.isLongBacked(t))) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function " + SERIES + " needs integers as keys and values, got " + type.text());
        }
        Kernel toKey = a.size() > lastIndex ? exactly(a, lastIndex, type.key(), c) : null;
        return result(isMap, type, (columns, n) -> populated(type,
                isMap ? ColumnShapes.compact(columns[0])
                        : MapFunctions.zip(SERIES, columns[0], columns[1], ErrorCode.BAD_ARGUMENTS),
                toKey == null ? null : LongInput.of(toKey.apply(columns, n), type.key())));
    }

    private static Kernel exactly(List<Argument> a, int index, DataType to, FunctionContext c) {
        Signatures.integer(SERIES, a, index);
        return Composition.of(f -> f.call("accurateCast", f.argument(index), f.text(to.text()))).resolve(a, c).kernel();
    }

    private static Column populated(MapType type, ArrayColumn maps, @Nullable LongInput lastKeys) {
        LongInput keys = LongInput.of(MapSide.KEYS.columnIn(maps), type.key());
        LongInput values = LongInput.of(MapSide.VALUES.columnIn(maps), type.value());
        // With the top bit flipped, unsigned keys compare as signed ones.
        long flip = TypeTraits.isSigned(type.key()) ? 0 : Long.MIN_VALUE;
        int n = maps.rowCount();
        long[] firstKeys = new long[n];
        int[] offsets = new int[n + 1];
        for (int row = 0; row < n; row++) {
            long first = Long.MAX_VALUE;
            long last = Long.MIN_VALUE;
            for (int e = maps.startAt(row); e < maps.endAt(row); e++) {
                first = Math.min(first, keys.at(e) ^ flip);
                last = Math.max(last, keys.at(e) ^ flip);
            }
            last = lastKeys == null || maps.lengthAt(row) == 0 ? last : lastKeys.at(row) ^ flip;
            if (first <= last && Long.compareUnsigned(last - first, MAX_SERIES_LENGTH - offsets[row]) >= 0) {
                throw new UserException(ErrorCode.TOO_LARGE_ARRAY_SIZE,
                        "Function " + SERIES + " would make more than " + MAX_SERIES_LENGTH + " entries");
            }
            firstKeys[row] = first ^ flip;
            offsets[row + 1] = offsets[row] + (first <= last ? (int) (last - first) + 1 : 0);
        }
        int total = Allowance.arrayLength(offsets[n], 24);
        long[] allKeys = new long[total];
        long[] allValues = new long[total];
        for (int row = 0; row < n; row++) {
            int length = offsets[row + 1] - offsets[row];
            for (int i = 0; i < length; i++) {
                allKeys[offsets[row] + i] = firstKeys[row] + i;
            }
            // Backwards, so that the first of equal keys wins.
            for (int e = maps.endAt(row) - 1; e >= maps.startAt(row); e--) {
                long place = keys.at(e) - firstKeys[row];
                if (place >= 0 && place < length) {
                    allValues[offsets[row] + (int) place] = values.at(e);
                }
            }
        }
        return MapFunctions.column(offsets, ColumnShapes.ofLongs(type.key(), allKeys, total),
                ColumnShapes.ofLongs(type.value(), allValues, total));
    }
}

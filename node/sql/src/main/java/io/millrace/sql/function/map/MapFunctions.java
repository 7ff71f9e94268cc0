package io.millrace.sql.function.map;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.array.ArrayFunctions;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.time.TimeType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Maps: building, joining, taking apart. */
public final class MapFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("map", MapFunctions::map, Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.add("mapFromArrays", List.of("MAP_FROM_ARRAYS"), MapFunctions::fromArrays, Trait.HANDLES_LOW_CARDINALITY,
                Trait.MAY_THROW);
        r.add("mapKeys", (a, c) -> side("mapKeys", a, MapSide.KEYS), Trait.HANDLES_LOW_CARDINALITY);
        r.add("mapValues", (a, c) -> side("mapValues", a, MapSide.VALUES), Trait.HANDLES_LOW_CARDINALITY);
        r.add("mapConcat", MapFunctions::concat, Trait.HANDLES_LOW_CARDINALITY);
        r.add("mapUpdate", (a, c) -> update(a));
        r.overload("concat", a -> a.size() > 1 && a.stream().allMatch(x -> x.type() instanceof MapType),
                MapFunctions::concat, Trait.HANDLES_LOW_CARDINALITY);
        for (String name : List.of("length", "empty", "notEmpty")) {
            // They read only the offsets, so they need not know the entries or copy them out of their dictionaries.
            List<Argument> array = List.of(new Argument(new ArrayType(NothingType.NOTHING), null));
            r.overload(name, a -> a.size() == 1 && startsWithMap(a), (a, c) -> FunctionBinder.bind(name, array, c),
                    Trait.HANDLES_LOW_CARDINALITY);
        }
    }

    static boolean startsWithMap(List<Argument> a) {
        return !a.isEmpty() && a.getFirst().type() instanceof MapType;
    }

    static MapType mapAt(String name, List<Argument> a, int index) {
        if (a.get(index).type() instanceof MapType map) {
            return map;
        }
        throw Signatures.illegal(name, a, index);
    }

    static ArrayColumn column(int[] offsets, Column keys, Column values) {
        return new ArrayColumn(offsets, 0, offsets.length - 1, new TupleColumn(List.of(keys, values), keys.rowCount()));
    }

    /** Maps from two columns of arrays. ClickHouse's functions differ in the code for arrays of different lengths. */
    static ArrayColumn zip(String name, Column keyArrays, Column valueArrays, ErrorCode whenUneven) {
        ArrayColumn keys = ColumnShapes.compact(keyArrays);
        ArrayColumn values = ColumnShapes.compact(valueArrays);
        for (int row = 0; row < keys.rowCount(); row++) {
            if (keys.lengthAt(row) != values.lengthAt(row)) {
                throw new UserException(whenUneven, "Function " + name + " got " + keys.lengthAt(row) + " keys and "
                        + values.lengthAt(row) + " values");
            }
        }
        return column(keys.offsets(), keys.elements(), values.elements());
    }

    private static List<Argument> asArrays(List<Argument> a) {
        return a.stream()
                .map(x -> x.type() instanceof MapType map ? new Argument(map.asArray(), x.constant()) : x)
                .toList();
    }

    private static Resolved map(List<Argument> a, FunctionContext c) {
        if (a.size() % 2 != 0) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Function map needs a value for each key, got " + a.size() + " arguments");
        }
        MapType type = new MapType(Supertype.of(everySecond(a, 0)), CastSettings.commonOrVariant(everySecond(a, 1), c));
        List<Conversion> conversions = IntStream.range(0, a.size())
                .mapToObj(i -> Casts.of(a.get(i).type(), i % 2 == 0 ? type.key() : type.value(), c.serverZone()))
                .toList();
        return new Resolved(type, (columns, n) -> {
            Column[] given = new Column[columns.length];
            Arrays.setAll(given, i -> conversions.get(i).apply(columns[i]));
            ColumnBuilder keys = type.key().newBuilder(n);
            ColumnBuilder values = type.value().newBuilder(n);
            int[] offsets = new int[n + 1];
            for (int row = 0; row < n; row++) {
                for (int i = 0; i < given.length; i += 2) {
                    keys.appendFrom(given[i], row);
                    values.appendFrom(given[i + 1], row);
                }
                offsets[row + 1] = keys.rowCount();
            }
            return column(offsets, keys.build(), values.build());
        });
    }

    private static List<DataType> everySecond(List<Argument> a, int first) {
        return IntStream.range(0, a.size() / 2).mapToObj(i -> a.get(2 * i + first).type()).toList();
    }

    private static Resolved fromArrays(List<Argument> a, FunctionContext c) {
        String name = "mapFromArrays";
        Signatures.count(name, a, 2);
        DataType key = Signatures.element(name, asArrays(a), 0);
        MapType type = new MapType(TypeTraits.withoutNullable(key), Signatures.element(name, asArrays(a), 1));
        Conversion toKey = Casts.of(key, type.key(), c.serverZone());
        return new Resolved(type, (columns, n) -> {
            ArrayColumn maps = zip(name, columns[0], columns[1], ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH);
            Column keys = MapSide.KEYS.columnIn(maps);
            if (key.isNullable() && ColumnShapes.nullMask(keys) != null) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Function mapFromArrays got NULL as a key");
            }
            return column(maps.offsets(), Columns.full(toKey.apply(keys)), MapSide.VALUES.columnIn(maps));
        });
    }

    private static Resolved side(String name, List<Argument> a, MapSide side) {
        Signatures.count(name, a, 1);
        return new Resolved(new ArrayType(TypeTraits.withoutLowCardinality(side.typeIn(mapAt(name, a, 0)))),
                (columns, n) -> ColumnShapes.withoutDictionary(side.arraysIn(ColumnShapes.compact(columns[0]))));
    }

    private static Resolved concat(List<Argument> a, FunctionContext c) {
        Resolved arrays = ArrayFunctions.concat("mapConcat", asArrays(a), c);
        return new Resolved(
                Supertype.of(IntStream.range(0, a.size()).<DataType> mapToObj(i -> mapAt("mapConcat", a, i)).toList()),
                arrays.kernel());
    }

    /** The entries of the first map whose keys the second does not have, then all of the second. */
    private static Resolved update(List<Argument> a) {
        Signatures.count("mapUpdate", a, 2);
        MapType type = mapAt("mapUpdate", a, 0);
        if (!TimeType.areAlike(type, a.get(1).type())) {
            throw Signatures.illegalPair("mapUpdate", a);
        }
        return new Resolved(type, (columns, n) -> {
            ArrayColumn old = ColumnShapes.compact(columns[0]);
            // A constant has one row, so that it is not copied and hashed for each.
            ArrayColumn changes = ColumnShapes.compact(columns[1] instanceof ConstColumn c ? c.single() : columns[1]);
            KeyIndex index = new KeyIndex(List.of(type.key()));
            int[] changedKeys = index.add(new Column[] {MapSide.KEYS.columnIn(changes)}, changes.elements().rowCount());
            int[] oldKeys = index.find(new Column[] {MapSide.KEYS.columnIn(old)}, old.elements().rowCount());
            int[] lastChangedRow = new int[Allowance.arrayLength(index.size(), 4)];
            Arrays.fill(lastChangedRow, -1);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                int changesRow = Math.min(row, changes.rowCount() - 1);
                for (int e = changes.startAt(changesRow); e < changes.endAt(changesRow); e++) {
                    lastChangedRow[changedKeys[e]] = row;
                }
                for (int e = old.startAt(row); e < old.endAt(row); e++) {
                    if (oldKeys[e] < 0 || lastChangedRow[oldKeys[e]] != row) {
                        out.elements().appendFrom(old.elements(), e);
                    }
                }
                out.appendFrom(changes, changesRow);
            }
            return out.build();
        });
    }
}

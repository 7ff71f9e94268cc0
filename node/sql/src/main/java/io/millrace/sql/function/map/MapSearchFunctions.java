package io.millrace.sql.function.map;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.array.ArrayFunctions;
import io.millrace.sql.function.array.LambdaFunctions;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.util.Arrays;
import java.util.List;

/** Looking into maps: {@code m[key]}, mapContains and their relatives. */
public final class MapSearchFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY};

    /** Makes a result from maps and a byte for each entry, which is 1 if the entry matches. */
    private interface OverMatches {
        Column apply(ArrayColumn maps, byte[] matches);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.overload("arrayElement", MapFunctions::startsWithMap, (a, c) -> element("arrayElement", a, false, c), RAW);
        r.overload("arrayElementOrNull", MapFunctions::startsWithMap,
                (a, c) -> element("arrayElementOrNull", a, true, c), RAW);
        r.overload("has", MapFunctions::startsWithMap, (a, c) -> contains("has", a, MapSide.KEYS, c), RAW);
        r.add("mapContainsKey", List.of("mapContains"), (a, c) -> contains("mapContainsKey", a, MapSide.KEYS, c), RAW);
        r.add("mapContainsValue", (a, c) -> contains("mapContainsValue", a, MapSide.VALUES, c), RAW);
        addLike(r, "mapContainsKeyLike", "mapExtractKeyLike", MapSide.KEYS);
        addLike(r, "mapContainsValueLike", "mapExtractValueLike", MapSide.VALUES);
    }

    private static void addLike(FunctionRegistry.Registration r, String contains, String extract, MapSide side) {
        r.add(contains,
                (a, c) -> new Resolved(NumberType.UINT8, like(contains, a, side, c, MapSearchFunctions::anyMatch)),
                Trait.HANDLES_LOW_CARDINALITY);
        r.add(extract, (a, c) -> {
            Kernel kernel = like(extract, a, side, c,
                    (maps, matches) -> ColumnShapes.withoutDictionary(LambdaFunctions.filter(maps, matches)));
            return new Resolved(TypeTraits.withoutLowCardinality(a.getFirst().type()), kernel);
        }, Trait.HANDLES_LOW_CARDINALITY);
    }

    private static Resolved element(String name, List<Argument> a, boolean isMissingNull, FunctionContext c) {
        Signatures.count(name, a, 2);
        MapType map = MapFunctions.mapAt(name, a, 0);
        DataType wanted = a.get(1).type();
        if (NothingType.isNothing(wanted)) {
            return Kernels.defaults(NothingType.NULL);
        }
        DataType key = TypeTraits.plain(map.key());
        if (!isKeyOf(TypeTraits.plain(wanted), key)) {
            throw Signatures.illegalPair(name, a);
        }
        // Numbers, dates and enums are compared by the integers that hold them.
        EntrySearch search = new EntrySearch(map, MapSide.KEYS, wanted,
                key instanceof EnumType ? NumberType.INT64 : key, c.serverZone());
        DataType value = TypeTraits.withoutLowCardinality(map.value());
        DataType type = isMissingNull || wanted.isNullable() ? TypeTraits.asNullable(value) : value;
        boolean needsMask = !type.equals(value);
        return new Resolved(type, (columns, n) -> {
            EntrySearch.Found found = search.find(columns[0], columns[1]);
            Column values = valuesOf(found, value);
            if (!needsMask) {
                return values;
            }
            byte[] nulls = new byte[n];
            for (int row = 0; row < n; row++) {
                nulls[row] = (byte) (columns[1].isNull(row) || isMissingNull && found.places()[row] < 0 ? 1 : 0);
            }
            return ColumnShapes.withMask(values, nulls);
        });
    }

    private static boolean isKeyOf(DataType wanted, DataType key) {
        boolean isInteger = TypeTraits.isLongBacked(key) || key.shape() instanceof Shape.OfWideInteger;
        return wanted.equals(key) || StringType.isStringLike(wanted) && StringType.isStringLike(key)
                || NumberRules.isInteger(wanted) && isInteger && !NothingType.isNothing(key)
                || TimeType.isTime(wanted) && TimeType.isTime(key);
    }

    private static Column valuesOf(EntrySearch.Found found, DataType type) {
        int[] places = found.places();
        if (MapSide.VALUES.columnIn(found.maps()) instanceof StringColumn texts) {
            return Kernels.joinedStrings(places.length, (row, out) -> {
                if (places[row] >= 0) {
                    out.put(texts.bytes(), texts.startAt(places[row]), texts.lengthAt(places[row]));
                }
            });
        }
        int[] present = new int[places.length];
        int count = 0;
        for (int place : places) {
            present[count] = place;
            count += place < 0 ? 0 : 1;
        }
        Column values = ColumnShapes.withoutDictionary(MapSide.VALUES.columnIn(found.maps()).gather(present, count));
        if (count == places.length) {
            return values;
        }
        ColumnBuilder out = type.newBuilder(places.length);
        int next = 0;
        for (int place : places) {
            if (place < 0) {
                out.appendDefault();
            } else {
                out.appendFrom(values, next++);
            }
        }
        return out.build();
    }

    private static Resolved contains(String name, List<Argument> a, MapSide side, FunctionContext c) {
        Signatures.count(name, a, 2);
        MapType map = MapFunctions.mapAt(name, a, 0);
        DataType wanted = a.get(1).type();
        DataType common = ArrayFunctions.comparable(TypeTraits.withoutLowCardinality(side.typeIn(map)),
                TypeTraits.withoutLowCardinality(wanted));
        EntrySearch search = new EntrySearch(map, side, wanted, common, c.serverZone());
        return new Resolved(NumberType.UINT8, (columns, n) -> {
            int[] places = search.find(columns[0], columns[1]).places();
            return Kernels.longs(NumberType.UINT8, n, row -> places[row] < 0 ? 0 : 1);
        });
    }

    private static Kernel like(String name, List<Argument> a, MapSide side, FunctionContext c, OverMatches result) {
        Signatures.count(name, a, 2);
        DataType text = side.typeIn(MapFunctions.mapAt(name, a, 0));
        if (!StringType.isStringLike(TypeTraits.withoutLowCardinality(text))
                || !StringType.isStringLike(TypeTraits.plain(a.get(1).type()))) {
            throw Signatures.illegalPair(name, a);
        }
        Column constant = a.get(1).constant();
        Argument pattern = new Argument(TypeTraits.plain(a.get(1).type()), constant == null ? null : plain(constant));
        Resolved like = FunctionBinder.bind("like", List.of(new Argument(text, null), pattern), c);
        return (columns, n) -> {
            ArrayColumn maps = ColumnShapes.compact(columns[0]);
            int count = maps.elements().rowCount();
            if (count == 0) {
                return result.apply(maps, new byte[0]);
            }
            int[] rows = new int[Allowance.arrayLength(count, 4)];
            for (int row = 0; row < n; row++) {
                Arrays.fill(rows, maps.startAt(row), maps.endAt(row), row);
            }
            Column matches = like.kernel()
                    .apply(new Column[] {side.columnIn(maps), plain(columns[1]).gather(rows, count)}, count);
            return result.apply(maps, LogicFunctions.truths(matches, like.type(), count));
        };
    }

    private static Column plain(Column column) {
        return ColumnShapes.withoutNulls(ColumnShapes.withoutDictionary(column));
    }

    private static Column anyMatch(ArrayColumn maps, byte[] matches) {
        return Kernels.longs(NumberType.UINT8, maps.rowCount(),
                row -> LambdaFunctions.any(matches, maps.startAt(row), maps.endAt(row)) ? 1 : 0);
    }
}

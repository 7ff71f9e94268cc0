package io.millrace.sql.function.map;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.Arrays;

/** Finds in each map the first entry with a given key or value. Dictionaries and constant maps are not spelled out. Immutable. */
final class EntrySearch {
    /** @param places for each row, the place of its entry among the elements of {@code maps}, or -1 */
    @SuppressWarnings("ArrayRecordComponent") // handed from one method to its caller, never compared
    record Found(ArrayColumn maps, int[] places) {}

    private interface Equality {
        boolean holds(int entry, int row);
    }

    private final MapSide side;
    private final DataType common;
    private final boolean isText;
    private final Conversion ofEntries;
    private final Conversion ofWanted;

    /** @param common the type in which the two are compared; strings are always compared by their bytes */
    EntrySearch(MapType map, MapSide side, DataType wanted, DataType common, ZoneId serverZone) {
        DataType held = side.typeIn(map);
        this.side = side;
        this.common = common;
        this.isText = StringType.isStringLike(TypeTraits.plain(held))
                && StringType.isStringLike(TypeTraits.plain(wanted)) && !held.isNullable();
        this.ofEntries = toCommon(held, serverZone);
        this.ofWanted = toCommon(wanted, serverZone);
    }

    private Conversion toCommon(DataType from, ZoneId serverZone) {
        return isText || TypeTraits.plain(from).equals(TypeTraits.plain(common)) ? column -> column
                : Casts.of(from, from.isNullable() ? TypeTraits.asNullable(common) : common, serverZone);
    }

    Found find(Column given, Column wanted) {
        ArrayColumn maps = ColumnShapes.compact(given instanceof ConstColumn c ? c.single() : given);
        int step = given instanceof ConstColumn ? 0 : 1;
        Equality equality = equality(ofEntries.apply(side.columnIn(maps)),
                ColumnShapes.withoutDictionary(ofWanted.apply(wanted)));
        int[] places = new int[given.rowCount()];
        for (int row = 0; row < places.length; row++) {
            if (step == 0 && row % 1024 == 0) {
                Allowance.checkCurrent(); // a long constant map is read once for each row
            }
            int entry = maps.startAt(row * step);
            int end = maps.endAt(row * step);
            while (entry < end && !equality.holds(entry, row)) {
                entry++;
            }
            places[row] = entry < end ? entry : -1;
        }
        return new Found(maps, places);
    }

    private Equality equality(Column entries, Column wanted) {
        if (entries instanceof DictionaryColumn d && !d.isNullable()) {
            Equality ofCodes = equality(d.dictionary(), wanted);
            if (!(wanted instanceof ConstColumn) || d.dictionary().rowCount() > d.rowCount()) {
                return (entry, row) -> ofCodes.holds(d.codeAt(entry), row);
            }
            boolean[] isWanted = new boolean[d.dictionary().rowCount()];
            for (int code = 0; code < isWanted.length; code++) {
                isWanted[code] = ofCodes.holds(code, 0);
            }
            return (entry, row) -> isWanted[d.codeAt(entry)];
        }
        if (isText) {
            StringInput x = StringInput.of(entries);
            StringInput y = StringInput.of(ColumnShapes.withoutNulls(wanted));
            return (entry, row) -> x.length(entry) == y.length(row)
                    && Arrays.equals(x.bytes(), x.start(entry), x.end(entry), y.bytes(), y.start(row), y.end(row))
                    && !wanted.isNull(row);
        }
        RowComparator order = RowComparator.of(common, entries, wanted);
        return (entry, row) -> order.compare(entry, row) == 0;
    }
}

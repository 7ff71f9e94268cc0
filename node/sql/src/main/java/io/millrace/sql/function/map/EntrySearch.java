package io.millrace.sql.function.map;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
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

    /** From this many entries and rows on, it pays to sort a constant map. */
    private static final int SORT_FROM = 64;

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
        Column entries = ofEntries.apply(side.columnIn(maps));
        Column sought = ColumnShapes.withoutDictionary(ofWanted.apply(wanted));
        if (step == 0 && Math.min(entries.rowCount(), given.rowCount()) >= SORT_FROM) {
            return new Found(maps, bisect(ColumnShapes.withoutDictionary(entries), sought));
        }
        Equality equality = equality(entries, sought);
        int[] places = new int[given.rowCount()];
        for (int row = 0; row < places.length; row++) {

            int entry = maps.startAt(row * step);
            int end = maps.endAt(row * step);
            while (entry < end && !equality.holds(entry, row)) {
                entry++;
            }
            places[row] = entry < end ? entry : -1;
        }
        return new Found(maps, places);
    }

    /** The sort is stable, so the first of equal entries is found. */
    private int[] bisect(Column entries, Column wanted) {
        int[] sorted = RowSort.sort(entries.rowCount(), order(entries, entries));
        RowComparator order = order(entries, wanted);
        int[] places = new int[wanted.rowCount()];
        for (int row = 0; row < places.length; row++) {
            int low = 0;
            int high = sorted.length - 1;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (order.compare(sorted[middle], row) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            places[row] = order.compare(sorted[low], row) == 0 ? sorted[low] : -1;
        }
        return places;
    }

    private RowComparator order(Column entries, Column wanted) {
        if (!isText) {
            return RowComparator.of(common, entries, wanted);
        }
        StringInput x = StringInput.of(entries);
        StringInput y = StringInput.of(ColumnShapes.withoutNulls(wanted));
        return (entry, row) -> wanted.isNull(row) ? -1
                : Arrays.compareUnsigned(x.bytes(), x.start(entry), x.end(entry), y.bytes(), y.start(row), y.end(row));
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
                    && ShortBytes.equal(x.bytes(), x.start(entry), y.bytes(), y.start(row), x.length(entry))
                    && !wanted.isNull(row);
        }
        RowComparator order = RowComparator.of(common, entries, wanted);
        return (entry, row) -> order.compare(entry, row) == 0;
    }
}

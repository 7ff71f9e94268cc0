package io.millrace.database.table.mask;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Bisection;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One task of looking up sorted keys in a few granules of a part, to find the rows that replace each other. Of two rows with the same key,
 * the newer replaces the older. The <i>place</i> of a row says where it is stored: it is a long with the index of its part among the
 * compared parts in the high half, and its row number in the low half. Immutable and thread-safe.
 *
 * @param sought the distinct keys to look up, sorted. Its columns are the version, if the table has one, and the place
 * @param reader reads the stored keys of a granule, given a {@link Slice#number}. It omits the versions if all stored versions are known to
 *     be lower than those of the sought keys
 */
record KeyLookup(KeyedBlock sought, int position, IntFunction<KeyedBlock> reader, List<Slice> slices) {
    private static final int GRANULES_PER_TASK = 16;

    /** One granule to read, and the range of rows of {@code sought} whose keys that granule may have. */
    record Slice(int number, int granule, int fromRow, int endRowExclusive) {}

    /**
     * Finds the granules of a part that may have the sought keys, and divides them into tasks. The granules are found by binary search in
     * the part's sparse index, which has the first key of each granule, so the cost depends on the number of keys and hardly on the size of
     * the part.
     */
    static List<KeyLookup> plan(KeyedParts source, VisiblePart part, int position, KeyedBlock sought) {
        KeyedBlock marks = source.marks(part);
        RowComparator order = marks.keyComparator(sought);
        int granuleCount = marks.rowCount() - 1;
        List<Slice> slices = new ArrayList<>();
        for (int next = 0, row = 0; next < granuleCount && row < sought.rowCount();) {
            int least = row;
            int granule = Bisection.first(next, granuleCount, each -> order.compare(each + 1, least) >= 0);
            if (granule < granuleCount) {
                int from = Bisection.first(row, sought.rowCount(), each -> order.compare(granule, each) <= 0);
                int end = Bisection.first(from, sought.rowCount(), each -> order.compare(granule + 1, each) < 0);
                if (from < end) {
                    slices.add(new Slice(slices.size(), granule, from, end));
                }
                // A key that equals the first key of the next granule may be in both granules, so it is sought in the next granule too.
                row = Bisection.first(from, end, each -> order.compare(granule + 1, each) <= 0);
            }
            next = granule + 1;
        }
        if (slices.isEmpty()) {
            return List.of();
        }
        boolean isOlder = source.greatestVersions(part)
                .filter(greatest -> areBelow(greatest, slices, sought))
                .isPresent();
        IntFunction<KeyedBlock> reader = source.keys(part, slices.stream().mapToInt(Slice::granule).toArray(),
                !isOlder);
        return slices.stream()
                .gather(Gatherers.windowFixed(GRANULES_PER_TASK))
                .map(some -> new KeyLookup(sought, position, reader, some))
                .toList();
    }

    private static boolean areBelow(Column greatest, List<Slice> slices, KeyedBlock sought) {
        RowComparator order = RowComparator.of(sought.block().schema().field(0).type(), greatest,
                sought.block().column(0));
        return slices.stream()
                .allMatch(slice -> IntStream.range(slice.fromRow(), slice.endRowExclusive())
                        .allMatch(row -> order.compare(slice.granule(), row) < 0));
    }

    /**
     * Runs the lookup, and returns two longs for each stored row that has one of the sought keys. Of the stored row and the sought row, the
     * first long locates the older one, which must be hidden, and the second the newer one, which replaces it. Each long has the index of
     * the row's part in its high half, and the row's number in its low half.
     */
    long[] pairs() {
        LongStream.Builder pairs = LongStream.builder();
        for (Slice slice : slices) {
            var _ = Allowance.leaving(_ -> 0, () -> addPairs(slice, pairs));
        }
        return pairs.build().toArray();
    }

    private LongStream.Builder addPairs(Slice slice, LongStream.Builder pairs) {
        KeyedBlock stored = reader.apply(slice.number());
        RowComparator keys = stored.keyComparator(sought);
        RowComparator versions = versions(stored, sought);
        LongColumn places = placesOf(sought);
        int at = 0;
        // Skip the sought keys that are below the granule's first key. The slice can include such keys if the part's sparse index has only
        // a prefix of the key.
        int fromRow = Bisection.first(slice.fromRow(), slice.endRowExclusive(), row -> keys.compare(0, row) <= 0);
        for (int row = fromRow; row < slice.endRowExclusive() && at < stored.rowCount(); row++) {
            int wanted = row;
            at = Bisection.first(at, stored.rowCount(), each -> keys.compare(each, wanted) >= 0);
            for (; at < stored.rowCount() && keys.compare(at, row) == 0; at++) {
                long own = placeOf(position, slice.granule(), at);
                long other = places.valueAt(row);
                int order = versions.compare(at, row);
                boolean isReplaced = order < 0 || (order == 0 && own < other);
                pairs.add(isReplaced ? own : other).add(isReplaced ? other : own);
            }
        }
        return pairs;
    }

    /**
     * Returns a comparator of the versions of {@code rows} with those of {@code placed}. All rows tie if the table has no version column.
     * If {@code rows} was read without its versions, its rows compare as older.
     *
     * @param placed rows whose columns are the version, if the table has one, and a number that says where the row is stored
     */
    static RowComparator versions(KeyedBlock rows, KeyedBlock placed) {
        if (placed.block().columns().size() == 1) {
            return (_, _) -> 0;
        }
        return rows.block().columns().isEmpty() ? (_, _) -> -1
                : RowComparator.of(placed.block().schema().field(0).type(), rows.block().column(0),
                        placed.block().column(0));
    }

    static LongColumn placesOf(KeyedBlock placed) {
        return (LongColumn) placed.block().columns().getLast();
    }

    static long placeOf(int position, int granule, int row) {
        return (long) position << Integer.SIZE | granule * PartLayout.GRANULE_ROWS + row;
    }

    static int positionOf(long place) {
        return (int) (place >>> Integer.SIZE);
    }
}

package io.millrace.database.table.mask;

import io.millrace.sql.table.Granules;
import io.millrace.sql.table.KnownOutcomes;
import io.millrace.storage.table.GranuleList;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A view of a table's granules without the rows that FINAL hides, so that no expression is ever evaluated on a hidden row. Thread-safe. */
public final class MaskedGranules implements Granules {
    /**
     * How many granules have the numbers of their visible rows cached. A few suffice, since a granule's columns are read soon after each
     * other.
     */
    private static final int RECENT_COUNT = 64;

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared, so the array's identity equality does no harm
    private record Shown(int granule, int[] rows) {}

    private final Granules stored;
    private final GranuleList list;
    private final TableMasks masks;
    private final int[] rowCounts;
    private final AtomicReferenceArray<@Nullable Shown> recent = new AtomicReferenceArray<>(RECENT_COUNT);

    /**
     * Creates a view of {@code stored} without the rows that {@code masks} lists as deleted or replaced. Takes ownership of {@code stored},
     * which must read exactly the granules of {@code list}.
     */
    public MaskedGranules(Granules stored, GranuleList list, TableMasks masks) {
        this.stored = stored;
        this.list = list;
        this.masks = masks;
        this.rowCounts = IntStream.range(0, list.count())
                .map(granule -> masks.shownCount(list.partOf(granule), list.placeInPart(granule)))
                .toArray();
    }

    @Override
    public int count() {
        return rowCounts.length;
    }

    @Override
    public int rowCount(int granule) {
        return rowCounts[granule];
    }

    private boolean isWhole(int granule) {
        return rowCounts[granule] == list.rowCount(granule);
    }

    private Column shown(int granule, Column all) {
        if (isWhole(granule)) {
            return all;
        }
        Shown known = recent.get(granule % RECENT_COUNT);
        if (known == null || known.granule() != granule) {
            known = new Shown(granule,
                    masks.of(list.partOf(granule)).shownRows(list.placeInPart(granule), rowCounts[granule]));
            recent.set(granule % RECENT_COUNT, known);
        }
        return all.gather(known.rows(), rowCounts[granule]);
    }

    @Override
    public long estimatedBytes(int granule) {
        return stored.estimatedBytes(granule);
    }

    @Override
    public void expect(int granule, Supplier<IntStream> columns) {
        stored.expect(granule, columns);
    }

    @Override
    public Column read(int granule, int column) {
        return shown(granule, stored.read(granule, column));
    }

    @Override
    public Column readCoded(int granule, int column) {
        return shown(granule, stored.readCoded(granule, column));
    }

    @Override
    public Column readRows(int granule, int column, int[] rows) {
        return stored.readRows(granule, column,
                isWhole(granule) ? rows : masks.of(list.partOf(granule)).storedRows(list.placeInPart(granule), rows));
    }

    @Override
    public int @Nullable [] candidates(int granule) {
        int[] rows = stored.candidates(granule);
        return rows == null || isWhole(granule) ? rows
                : masks.of(list.partOf(granule)).placesAmongShown(list.placeInPart(granule), rows);
    }

    @Override
    public boolean isSoughtIn(int granule) {
        return stored.isSoughtIn(granule);
    }

    @Override
    public Optional<IntFunction<Column>> lengths(int column) {
        return stored.lengths(column).map(reader -> granule -> shown(granule, reader.apply(granule)));
    }

    @Override
    public boolean mayContain(int granule, int column, long value) {
        return stored.mayContain(granule, column, value);
    }

    /**
     * Returns the cache of which granules have a row that meets the condition, which lets later scans skip the other granules. All scans
     * share that cache, also those without FINAL. So "no row matches" is not recorded for a granule in which FINAL hides rows, since a
     * hidden row might match.
     */
    @Override
    public KnownOutcomes outcomesOf(String condition, List<Integer> columns) {
        KnownOutcomes ofAllRows = stored.outcomesOf(condition, columns);
        return new KnownOutcomes() {
            @Override
            public boolean hasNoRow(int granule) {
                return ofAllRows.hasNoRow(granule);
            }

            @Override
            public boolean hasRow(int granule) {
                return ofAllRows.hasRow(granule);
            }

            @Override
            public void note(int granule, boolean hasRow) {
                if (hasRow || isWhole(granule)) {
                    ofAllRows.note(granule, hasRow);
                }
            }
        };
    }

    /**
     * Returns the least or greatest value of each granule. The bounds include the rows that FINAL hides, so it may be that no visible row
     * has that value.
     */
    @Override
    public Optional<Column> bounds(int column, boolean isGreatest) {
        return stored.bounds(column, isGreatest);
    }

    @Override
    public void close() {
        stored.close();
    }
}

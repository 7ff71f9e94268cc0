package io.millrace.database.table.mergetree;

import io.millrace.sql.table.Granules;
import io.millrace.sql.table.KnownOutcomes;
import io.millrace.storage.table.GranuleList;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.column.Column;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The granules of a scan, and the snapshot that keeps their parts readable. Any thread. */
record PartGranules(PartSnapshot snapshot, GranuleList list, KeySeek seek) implements Granules {
    @Override
    public int count() {
        return list.count();
    }

    @Override
    public int rowCount(int granule) {
        return list.rowCount(granule);
    }

    @Override
    public long estimatedBytes(int granule) {
        return list.estimatedBytes(granule);
    }

    @Override
    public void expect(int granule, Supplier<IntStream> columns) {
        list.expect(granule, columns);
    }

    @Override
    public Column read(int granule, int column) {
        return list.read(granule, column);
    }

    @Override
    public Column readCoded(int granule, int column) {
        return list.readCoded(granule, column);
    }

    @Override
    public Column readRows(int granule, int column, int[] rows) {
        return list.readRows(granule, column, rows);
    }

    @Override
    public int @Nullable [] candidates(int granule) {
        return seek.rows(list.partOf(granule), list.placeInPart(granule), column -> list.read(granule, column));
    }

    @Override
    public boolean isSoughtIn(int granule) {
        return seek.searches(list.partOf(granule), list.placeInPart(granule));
    }

    @Override
    public Optional<IntFunction<Column>> lengths(int column) {
        return list.lengths(column);
    }

    @Override
    public boolean mayContain(int granule, int column, long value) {
        return list.mayContain(granule, column, value);
    }

    @Override
    public KnownOutcomes outcomesOf(String condition, List<Integer> columns) {
        return new PartOutcomes(list.outcomesOf(condition, columns));
    }

    private record PartOutcomes(GranuleList.Outcomes stored) implements KnownOutcomes {
        @Override
        public boolean hasNoRow(int granule) {
            return stored.hasNoRow(granule);
        }

        @Override
        public boolean hasRow(int granule) {
            return stored.hasRow(granule);
        }

        @Override
        public void note(int granule, boolean hasRow) {
            stored.note(granule, hasRow);
        }
    }

    @Override
    public Optional<Column> bounds(int column, boolean isGreatest) {
        return list.bounds(column, isGreatest);
    }

    @Override
    public void close() {
        snapshot.close();
    }
}

package io.millrace.database.table.mergetree;

import io.millrace.sql.table.Granules;
import io.millrace.sql.table.KnownOutcomes;
import io.millrace.sql.table.ScannedPaths;
import io.millrace.values.column.Column;
import io.millrace.values.type.dynamic.PathSource;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The granules of a scan that asks for paths of JSON columns. Any thread. */
final class PathGranules implements Granules {
    /** A guess: parts do not know the size of a path. */
    private static final int PATH_VALUE_BYTES = 32;

    private final PartGranules stored;
    private final ScannedPaths paths;
    /** Of the stored columns, those of which a path is asked for, and those that are asked for whole. */
    private final BitSet byPath = new BitSet();
    private final BitSet whole = new BitSet();

    /** @param stored of {@link ScannedPaths#stored} */
    PathGranules(PartGranules stored, ScannedPaths paths) {
        this.stored = stored;
        this.paths = paths;
        for (int column = 0; column < paths.size(); column++) {
            (paths.pathOf(column).isPresent() ? byPath : whole).set(paths.placeOf(column));
        }
    }

    @Override
    public int count() {
        return stored.count();
    }

    @Override
    public int rowCount(int granule) {
        return stored.rowCount(granule);
    }

    @Override
    public long estimatedBytes(int granule) {
        long pathCount = (long) paths.size() - whole.cardinality();
        return stored.list().estimatedBytes(granule, place -> !whole.get(place))
                + pathCount * PATH_VALUE_BYTES * rowCount(granule);
    }

    /** Which streams a path needs is only known when its chunk is read. */
    @Override
    public void expect(int granule, Supplier<IntStream> columns) {
        stored.expect(granule, () -> columns.get().map(paths::placeOf).filter(place -> !byPath.get(place)));
    }

    @Override
    public Column read(int granule, int column) {
        int place = paths.placeOf(column);
        if (!byPath.get(place)) {
            return stored.read(granule, place);
        }
        PathSource source = stored.list().readPaths(granule, place);
        return paths.pathOf(column).map(path -> path.from(source)).orElseGet(() -> source.objectsWith(new byte[0]));
    }

    @Override
    public Column readCoded(int granule, int column) {
        int place = paths.placeOf(column);
        return paths.pathOf(column)
                .map(path -> path.codedFrom(stored.list().readPaths(granule, place)))
                .orElseGet(() -> byPath.get(place) ? read(granule, column) : stored.readCoded(granule, place));
    }

    @Override
    public Column readRows(int granule, int column, int[] rows) {
        int place = paths.placeOf(column);
        return byPath.get(place) ? Granules.super.readRows(granule, column, rows)
                : stored.readRows(granule, place, rows);
    }

    @Override
    public int @Nullable [] candidates(int granule) {
        return stored.candidates(granule);
    }

    @Override
    public boolean isSoughtIn(int granule) {
        return stored.isSoughtIn(granule);
    }

    @Override
    public Optional<IntFunction<Column>> lengths(int column) {
        return paths.pathOf(column).isPresent() ? Optional.empty() : stored.lengths(paths.placeOf(column));
    }

    @Override
    public boolean mayContain(int granule, int column, long value) {
        return paths.pathOf(column).isPresent() || stored.mayContain(granule, paths.placeOf(column), value);
    }

    /** A path has no name that says how it is read. */
    @Override
    public KnownOutcomes outcomesOf(String condition, List<Integer> columns) {
        return columns.stream().anyMatch(column -> paths.pathOf(column).isPresent()) ? KnownOutcomes.NONE
                : stored.outcomesOf(condition, columns.stream().map(paths::placeOf).toList());
    }

    @Override
    public Optional<Column> bounds(int column, boolean isGreatest) {
        return paths.pathOf(column).isPresent() ? Optional.empty() : stored.bounds(paths.placeOf(column), isGreatest);
    }

    @Override
    public void close() {
        stored.close();
    }
}

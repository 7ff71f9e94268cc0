package io.millrace.database.table.mergetree;

import io.millrace.sql.table.Granules;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ProjectionRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.column.Column;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;

/** The granules of a scan of a projection, and the snapshot that keeps their parts readable. Any thread. */
final class ProjectionGranules implements Granules {

    /** One granule of one part's projection. */
    record Place(ProjectionRows rows, int granule) {
        int rowCount() {
            return rows.rowCount(granule);
        }
    }

    private final PartSnapshot snapshot;
    private final List<Field> columns;
    private final List<Place> places;
    private final Queue<ChunkDecoder> spareDecoders = new ConcurrentLinkedQueue<>();

    /** @param columns as parts name them */
    ProjectionGranules(PartSnapshot snapshot, List<Field> columns, List<Place> places) {
        this.snapshot = snapshot;
        this.columns = columns;
        this.places = places;
    }

    @Override
    public int count() {
        return places.size();
    }

    @Override
    public int rowCount(int granule) {
        return places.get(granule).rowCount();
    }

    @Override
    public long estimatedBytes(int granule) {
        ProjectionRows rows = places.get(granule).rows();
        return Math.ceilDiv(columns.stream().mapToLong(rows::sizeBytes).sum(), rows.manifest().rowCount())
                * rowCount(granule);
    }

    @Override
    public Column read(int granule, int column) {
        ChunkDecoder decoder = Objects.requireNonNullElseGet(spareDecoders.poll(), ChunkDecoder::new);
        Place place = places.get(granule);
        Column values = place.rows().read(columns.get(column), place.granule(), decoder);
        spareDecoders.add(decoder);
        return values;
    }

    @Override
    public IntPredicate search(int column, long value) {
        return _ -> true;
    }

    @Override
    public Optional<Column> bounds(int column, boolean isGreatest) {
        return Optional.empty();
    }

    @Override
    public void close() {
        snapshot.close();
    }
}

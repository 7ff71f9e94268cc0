package io.millrace.database.table.mergetree;

import io.millrace.sql.table.Granules;
import io.millrace.storage.cold.ColdFile;
import io.millrace.storage.cold.ReadAhead;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ProjectionRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.column.Column;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
    private final @Nullable ReadAhead ahead;
    private final Queue<ChunkDecoder> spareDecoders = new ConcurrentLinkedQueue<>();

    /**
     * @param columns as parts name them
     * @param cold    the files of those projections whose parts are cold
     */
    ProjectionGranules(PartSnapshot snapshot, List<Field> columns, List<Place> places,
            Map<ProjectionRows, ColdFile> cold) {
        this.snapshot = snapshot;
        this.columns = columns;
        this.places = places;
        this.ahead = cold.isEmpty() ? null : snapshot.closing(new ReadAhead(places.size(), (granule, column) -> {
            Place place = places.get(granule);
            ColdFile file = cold.get(place.rows());
            return file == null ? null
                    : new ReadAhead.Chunk(file, place.rows().columnId(),
                            place.rows().chunkNumber(columns.get(column), place.granule()));
        }, 1));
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
    public void expect(int granule, Supplier<IntStream> wanted) {
        if (ahead != null) {
            ahead.before(granule, wanted.get().toArray());
        }
    }

    @Override
    public Column read(int granule, int column) {
        expect(granule, () -> IntStream.of(column));
        ChunkDecoder decoder = Objects.requireNonNullElseGet(spareDecoders.poll(), ChunkDecoder::new);
        Place place = places.get(granule);
        Column values = place.rows().read(columns.get(column), place.granule(), decoder);
        spareDecoders.add(decoder);
        return values;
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

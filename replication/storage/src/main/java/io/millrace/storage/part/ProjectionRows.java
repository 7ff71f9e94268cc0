package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.type.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Reads one projection of one part. Its granules are numbered through all pieces. For any thread, while the part is held. */
public final class ProjectionRows {

    /** The part's chunks. */
    @FunctionalInterface
    public interface Chunks {
        byte[] read(IndexDirectory.Listed entry, int number);
    }

    private final Chunks chunks;
    private final IndexDirectory.Listed rows;
    /** The manifest and the bounds. */
    private final IndexDirectory.Listed notes;
    private final ProjectionManifest manifest;
    private final Map<String, Integer> positions = new HashMap<>();
    /** The number of each piece's first granule, then the count. */
    private final int[] starts;

    public ProjectionRows(IndexDirectory.Listed listed, Chunks chunks) {
        this.chunks = chunks;
        this.rows = listed;
        this.notes = new IndexDirectory.Listed(listed.signature(), listed.columnId() + 1, 0);
        this.manifest = ProjectionManifest.decode(chunks.read(notes, 0));
        manifest.columns().forEach(column -> positions.put(column.name(), positions.size()));
        this.starts = new int[manifest.pieceRows().size() + 1];
        for (int piece = 0; piece < manifest.pieceRows().size(); piece++) {
            starts[piece + 1] = starts[piece]
                    + Math.ceilDiv(manifest.pieceRows().get(piece), ProjectionManifest.GRANULE_ROWS);
        }
    }

    public ProjectionManifest manifest() {
        return manifest;
    }

    /** The size of all its chunks, before compression. */
    public long encodedBytes() {
        return rows.sizeBytes();
    }

    /** Whether it was made, with these columns of a recipe's schema. */
    public boolean has(List<Field> columns) {
        return manifest.failure().isEmpty() && columns.stream().map(Field::name).allMatch(positions::containsKey);
    }

    private int positionOf(Field column) {
        return Objects.requireNonNull(positions.get(column.name()), column.name());
    }

    private int pieceOf(int granule) {
        int found = Arrays.binarySearch(starts, granule);
        return found >= 0 ? found : -found - 2;
    }

    public int rowCount(int granule) {
        int piece = pieceOf(granule);
        return Math.min(ProjectionManifest.GRANULE_ROWS,
                manifest.pieceRows().get(piece) - (granule - starts[piece]) * ProjectionManifest.GRANULE_ROWS);
    }

    /** The size of the column's values in memory, roughly. */
    public long sizeBytes(Field column) {
        return manifest.columns().get(positionOf(column)).sizeBytes();
    }

    public Column read(Field column, int granule, ChunkDecoder decoder) {
        return decoder.decode(column.type(), chunks.read(rows, chunkNumber(column, granule)), rowCount(granule));
    }

    /** The column id in the keys of its chunks. */
    public int columnId() {
        return rows.columnId();
    }

    public int chunkNumber(Field column, int granule) {
        int piece = pieceOf(granule);
        int first = starts[piece];
        return first * positions.size() + positionOf(column) * (starts[piece + 1] - first) + granule - first;
    }

    /** The greatest or the least value of each granule; empty if they are not kept. */
    public Optional<Column> readBounds(Field column, boolean isGreatest, ChunkDecoder decoder) {
        int position = positionOf(column);
        if (!manifest.columns().get(position).hasBounds()) {
            return Optional.empty();
        }
        int before = (int) manifest.columns()
                .stream()
                .limit(position)
                .filter(ProjectionManifest.Stored::hasBounds)
                .count();
        return Optional.of(decoder.decode(column.type(), chunks.read(notes, 2 * before + (isGreatest ? 2 : 1)),
                starts[starts.length - 1]));
    }
}

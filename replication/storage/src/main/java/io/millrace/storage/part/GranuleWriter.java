package io.millrace.storage.part;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;

/** Encodes a part granule by granule, from sorted rows whose number is not known ahead. Owned by one thread; one part each. */
public final class GranuleWriter {
    /** Takes the chunks, which do not come in the order of the file. */
    @FunctionalInterface
    public interface Chunks {
        /** The next chunk of a column; {@code bytes[0, length)} must be copied. */
        void add(int columnId, byte[] bytes, int length);
    }

    /** Also takes the streams of chunks. */
    public interface ChunksAndStreams extends Chunks {
        /** A stream of the column's last chunk; {@code bytes[0, length)} must be copied. */
        void addStream(int columnId, int stream, byte[] bytes, int length);
    }

    private final PartSpec spec;
    private final boolean usesTransforms;
    private final PartScratch scratch = new PartScratch();
    private final List<ColumnChunks> columns;
    private final List<IndexChunks> indexes;
    private final List<ColumnBuilder> marks = new ArrayList<>();
    private SortKey lastKey = SortKey.NONE;
    private long rowCount;

    /**
     * @param usesTransforms whether the transforms of the columns' codecs may be written
     * @param pieceMemory    see {@link PartScratch#holdPiecesIn}
     */
    public GranuleWriter(PartSpec spec, boolean usesTransforms, Allowance pieceMemory) {
        scratch.splitJson(true);
        this.usesTransforms = usesTransforms;
        this.spec = spec;
        this.indexes = IndexChunks.of(spec.layout(), pieceMemory);
        this.columns = spec.layout()
                .columns()
                .stream()
                .map(column -> new ColumnChunks(spec.layout(), column, 1))
                .toList();
    }

    /** See {@link PartScratch#splitText}. */
    public void splitText(boolean isAllowed) {
        scratch.splitText(isAllowed);
    }

    public long rowCount() {
        return rowCount;
    }

    /** Adds {@value PartLayout#GRANULE_ROWS} rows; the last granule may have fewer. */
    public void add(Block granule, SortKey key, ChunksAndStreams to) {
        if (rowCount % PartLayout.GRANULE_ROWS != 0 || granule.rowCount() == 0
                || granule.rowCount() > PartLayout.GRANULE_ROWS) {
            throw new IllegalArgumentException(
                    "part=" + spec.partId() + ": a granule of " + granule.rowCount() + " rows after " + rowCount);
        }
        for (int i = 0; i < columns.size(); i++) {
            TableColumn column = spec.layout().columns().get(i);
            scratch.encoder().use(usesTransforms ? column.codec().orElse(ColumnCodec.ZSTD) : ColumnCodec.DEFAULT);
            columns.get(i).encode(PartWriter.values(spec, granule, column), scratch, (stream, bytes) -> {
                if (stream == 0) {
                    to.add(column.id(), bytes.bytes(), bytes.length());
                } else {
                    to.addStream(column.id(), stream, bytes.bytes(), bytes.length());
                }
            });
        }
        indexes.forEach(index -> index.add(granule, to));
        if (rowCount == 0) {
            key.types().forEach(type -> marks.add(type.newBuilder(2)));
        }
        mark(key);
        lastKey = key.gather(new int[] {granule.rowCount() - 1}, 1);
        rowCount += granule.rowCount();
    }

    private void mark(SortKey key) {
        for (int i = 0; i < key.size(); i++) {
            marks.get(i).appendFrom(key.columns().get(i), 0);
        }
    }

    /** Gives the last chunks of the skip indexes. Call it once, after the last granule. */
    public void endIndexes(Chunks to) {
        IndexChunks.finish(indexes, to);
    }

    /** Writes the manifest. The sink must have got all chunks before. */
    public PartManifest finish(ChunkSink sink) {
        mark(lastKey);
        return PartWriter.writeManifest(spec, rowCount, columns.stream().map(ColumnChunks::finish).toList(), lastKey,
                marks.stream().map(GranuleStatistics::trimmed).toList(), sink);
    }
}

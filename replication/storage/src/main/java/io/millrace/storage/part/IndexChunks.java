package io.millrace.storage.part;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes one entry of a part's {@link IndexDirectory}: a skip index or a projection. Owned by one thread. */
abstract sealed class IndexChunks permits SummaryChunks, ProjectionChunks {

    /** The table's columns that it reads. */
    abstract List<TableColumn> sources();

    abstract void add(Block granule, GranuleWriter.Chunks to);

    /** Gives the last chunks. */
    abstract IndexDirectory.Listed finish(GranuleWriter.Chunks to);

    /**
     * In the order of their ids. None for a table whose column ids have reached those of the indexes.
     *
     * @param pieceMemory see {@link PartScratch#holdPiecesIn}
     */
    static List<IndexChunks> of(TableLayout layout, Allowance pieceMemory) {
        if (layout.indexes().isEmpty() && layout.projections().isEmpty()
                || layout.columns().stream().anyMatch(column -> column.id() >= IndexDirectory.FIRST_INDEX_ID)) {
            return List.of();
        }
        List<IndexChunks> all = new ArrayList<>();
        int id = IndexDirectory.FIRST_INDEX_ID;
        for (IndexRecipe index : layout.indexes()) {
            all.add(new SummaryChunks(index, id++));
        }
        if (!layout.projections().isEmpty()) {
            PartScratch scratch = new PartScratch();
            long pieceBytes = ProjectionChunks.PIECE_BYTES / layout.projections().size();
            for (ProjectionRecipe projection : layout.projections()) {
                all.add(new ProjectionChunks(projection, id, pieceBytes, scratch, pieceMemory));
                id += IndexDirectory.IDS_OF_A_PROJECTION;
            }
        }
        return all;
    }

    /** Writes all of them and the directory for the inserted rows {@code order[0, rowCount)}, or for the block as it is. */
    static void write(PartSpec spec, List<IndexChunks> indexes, Block block, int @Nullable [] order, int rowCount,
            ChunkSink sink) {
        Map<Integer, Integer> counts = new HashMap<>();
        GranuleWriter.Chunks to = (id, bytes, length) -> sink
                .put(PartLayout.key(spec.partId(), id, counts.merge(id, 1, Integer::sum) - 1), bytes, length);
        List<IndexDirectory.Listed> written = new ArrayList<>();
        for (IndexChunks index : indexes) {
            if (!(index instanceof SummaryChunks summaries && summaries.giveHeld(to))) {
                index.addAll(block, order, rowCount, to);
            }
            written.add(index.finish(to));
        }
        writeDirectory(written, to);
    }

    private void addAll(Block block, int @Nullable [] order, int rowCount, GranuleWriter.Chunks to) {
        List<Field> fields = sources().stream().map(c -> new Field(c.name(), c.type())).toList();
        Block needed = new Block(new Schema(fields), fields.stream().map(f -> block.column(f.name())).toList(),
                block.rowCount());
        for (int from = 0; from < rowCount; from += PartLayout.GRANULE_ROWS) {
            int start = from;
            int end = Math.min(rowCount, from + PartLayout.GRANULE_ROWS);
            add(order == null ? needed.slice(start, end)
                    : Allowance.leaving(_ -> 0,
                            () -> needed.gather(Arrays.copyOfRange(order, start, end), end - start)),
                    to);
        }
    }

    /** Gives the last chunks of each, and the directory. */
    static void finish(List<IndexChunks> indexes, GranuleWriter.Chunks to) {
        writeDirectory(indexes.stream().map(index -> index.finish(to)).toList(), to);
    }

    private static void writeDirectory(List<IndexDirectory.Listed> written, GranuleWriter.Chunks to) {
        if (!written.isEmpty()) {
            byte[] directory = new IndexDirectory(written).encode();
            to.add(IndexDirectory.COLUMN_ID, directory, directory.length);
        }
    }
}

package io.millrace.storage.part;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes the summaries of one skip index for one part. Owned by one thread. */
final class IndexChunks {

    private final IndexRecipe recipe;
    private final int columnId;
    private IndexRecipe.@Nullable Summarizer open;
    private int granuleCount;
    private long sizeBytes;

    private IndexChunks(IndexRecipe recipe, int columnId) {
        this.recipe = recipe;
        this.columnId = columnId;
    }

    /** None for a table whose column ids have reached those of the indexes. */
    static List<IndexChunks> of(TableLayout layout) {
        if (layout.indexes().isEmpty()
                || layout.columns().stream().anyMatch(column -> column.id() >= IndexDirectory.FIRST_INDEX_ID)) {
            return List.of();
        }
        return IntStream.range(0, layout.indexes().size())
                .mapToObj(i -> new IndexChunks(layout.indexes().get(i), IndexDirectory.FIRST_INDEX_ID + i))
                .toList();
    }

    /** Writes all indexes and the directory for the rows {@code order[0, rowCount)}, or for the block as it is. */
    static void write(PartSpec spec, Block block, int @Nullable [] order, int rowCount, ChunkSink sink) {
        List<IndexChunks> indexes = of(spec.layout());
        Map<Integer, Integer> counts = new HashMap<>();
        GranuleWriter.Chunks to = (id, bytes, length) -> sink
                .put(PartLayout.key(spec.partId(), id, counts.merge(id, 1, Integer::sum) - 1), bytes, length);
        for (IndexChunks index : indexes) {
            List<Field> fields = index.recipe.columns().stream().map(c -> new Field(c.name(), c.type())).toList();
            Block needed = new Block(new Schema(fields), fields.stream().map(f -> block.column(f.name())).toList(),
                    block.rowCount());
            for (int from = 0; from < rowCount; from += PartLayout.GRANULE_ROWS) {
                int start = from;
                int end = Math.min(rowCount, from + PartLayout.GRANULE_ROWS);
                index.add(order == null ? needed.slice(start, end)
                        : Allowance.leaving(_ -> 0,
                                () -> needed.gather(Arrays.copyOfRange(order, start, end), end - start)),
                        to);
            }
            index.endSummary(to);
        }
        finish(indexes, to);
    }

    void add(Block granule, GranuleWriter.Chunks to) {
        if (open == null) {
            open = recipe.newSummarizer();
        }
        open.add(granule);
        if (++granuleCount % recipe.granularity() == 0) {
            endSummary(to);
        }
    }

    private void endSummary(GranuleWriter.Chunks to) {
        if (open != null) {
            byte[] summary = open.finish();
            open = null;
            sizeBytes += summary.length;
            to.add(columnId, summary, summary.length);
        }
    }

    /** Gives the last summaries and the directory. */
    static void finish(List<IndexChunks> indexes, GranuleWriter.Chunks to) {
        if (indexes.isEmpty()) {
            return;
        }
        indexes.forEach(index -> index.endSummary(to));
        byte[] directory = new IndexDirectory(indexes.stream()
                .map(index -> new IndexDirectory.Listed(index.recipe.signature(), index.columnId, index.sizeBytes))
                .toList()).encode();
        to.add(IndexDirectory.COLUMN_ID, directory, directory.length);
    }
}

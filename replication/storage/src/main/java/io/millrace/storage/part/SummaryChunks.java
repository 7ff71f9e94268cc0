package io.millrace.storage.part;

import io.millrace.values.type.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the summaries of one skip index for one part. Owned by one thread. */
final class SummaryChunks extends IndexChunks {

    private final IndexRecipe recipe;
    private final int columnId;
    private IndexRecipe.@Nullable Summarizer open;
    private int granuleCount;
    private long sizeBytes;

    SummaryChunks(IndexRecipe recipe, int columnId) {
        this.recipe = recipe;
        this.columnId = columnId;
    }

    @Override
    List<TableColumn> sources() {
        return recipe.columns();
    }

    @Override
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

    @Override
    IndexDirectory.Listed finish(GranuleWriter.Chunks to) {
        endSummary(to);
        return new IndexDirectory.Listed(recipe.signature(), columnId, sizeBytes);
    }
}

package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes the summaries of one skip index for one part. Owned by one thread at a time.
 *
 * <p>An index of one column can {@linkplain #follow follow} the writing of that column, so that an insert need not put its rows in order a
 * second time. The summaries are then held until their turn in the file.
 */
final class SummaryChunks extends IndexChunks {
    private static final int MAX_HELD_BYTES = 4 << 20;

    private final IndexRecipe recipe;
    private final int columnId;
    private IndexRecipe.@Nullable Summarizer open;
    private int granuleCount;
    private long sizeBytes;
    /** Null unless it follows its column. */
    private @Nullable List<byte[]> held;

    SummaryChunks(IndexRecipe recipe, int columnId) {
        this.recipe = recipe;
        this.columnId = columnId;
    }

    /** Those of the indexes that read only this column. They begin anew, and expect to {@link #follow} all its granules. */
    static List<SummaryChunks> following(TableColumn column, List<IndexChunks> indexes) {
        List<SummaryChunks> followers = new ArrayList<>();
        for (IndexChunks index : indexes) {
            if (index instanceof SummaryChunks summaries && index.sources().size() == 1
                    && index.sources().getFirst().id() == column.id()) {
                summaries.restart(new ArrayList<>());
                followers.add(summaries);
            }
        }
        return followers;
    }

    private void restart(@Nullable List<byte[]> summaries) {
        held = summaries;
        open = null;
        granuleCount = 0;
        sizeBytes = 0;
    }

    /** Takes the column's next granule, and keeps nothing of it. If the summaries become too large to hold, it stops following. */
    void follow(Column values) {
        List<byte[]> summaries = held;
        if (summaries == null) {
            return;
        }
        TableColumn column = sources().getFirst();
        add(new Block(new Schema(List.of(new Field(column.name(), column.type()))), List.of(Columns.full(values)),
                values.rowCount()), (_, summary, length) -> summaries.add(Arrays.copyOf(summary, length)));
        if (sizeBytes > MAX_HELD_BYTES) {
            restart(null);
        }
    }

    /** Gives the summaries that it holds. False if it has not followed its column, and so still needs all granules. */
    boolean giveHeld(GranuleWriter.Chunks to) {
        if (held == null) {
            return false;
        }
        held.forEach(summary -> to.add(columnId, summary, summary.length));
        return true;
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

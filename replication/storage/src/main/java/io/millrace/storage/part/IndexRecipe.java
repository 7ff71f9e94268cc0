package io.millrace.storage.part;

import io.millrace.values.type.Block;
import java.util.List;

/** How to summarize rows for one skip index. What a summary means is known only to the recipe's provider. Immutable. */
public interface IndexRecipe {

    /** Makes one summary. Owned by one thread. */
    interface Summarizer {
        /** @param granule has at least the recipe's columns. Their memory may be used again after the call */
        void add(Block granule);

        /** At least one byte. */
        byte[] finish();
    }

    /** The name in the table's definition. Parts do not store it. */
    String name();

    /** Everything that the summaries depend on. A part has this index if it has one with the same signature. */
    String signature();

    /** Granules for each summary, at least 1. */
    int granularity();

    List<TableColumn> columns();

    Summarizer newSummarizer();
}

package io.millrace.storage.table;

import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.type.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows for one table, with what SQL has computed beside them.
 *
 * @param block        has every column of the table's layout, by name and type
 * @param partitions   of its rows
 * @param sortKey      the ORDER BY values of its rows
 * @param sourceRanges the messages that the rows were made of; empty when they do not come from Kafka
 * @param layout       that the rows were made for, which an ALTER may have outdated since; null for the table's present one
 */
public record InsertRows(Block block, RowPartitions partitions, SortKey sortKey, List<SourceRange> sourceRanges,
        @Nullable TableLayout layout) {
    public InsertRows(Block block, RowPartitions partitions, SortKey sortKey, List<SourceRange> sourceRanges) {
        this(block, partitions, sortKey, sourceRanges, null);
    }

    public InsertRows {
        sourceRanges = List.copyOf(sourceRanges);
    }
}

package io.millrace.ingest.block;

import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.log.SourceRange;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.values.type.Block;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The rows of some messages. Rows are in canonical order: topic, topic partition, offset, row in message, whatever order the
 * messages arrived in; so the same ranges always give the same block.
 *
 * @param block        the table's columns, then the virtual columns that were asked for
 * @param ranges       what was consumed, ordered by topic and topic partition; offsets without a row (tombstones, control
 *                     records, messages passed over) are in them
 * @param advances     for each range, what its commit does to the ledger. Messages that the sink leaves out still count as inserted
 * @param token        random and new for each block; the token of its commit
 * @param group        the consumer group
 * @param messageCount messages read, those without a row included
 * @param made         is told how many bytes the views have made so far, and throws MEMORY_LIMIT_EXCEEDED (241) if that is too much
 * @param unknownFields those of the messages that the block has no column for
 */
public record SourceBlock(Block block, List<SourceRange> ranges, List<LedgerAdvance> advances, String token,
        String group, long messageCount,
        BlockTrace trace, LongConsumer made, List<UnknownField> unknownFields, Withholding withholding) {
    public SourceBlock {
        ranges = List.copyOf(ranges);
        advances = List.copyOf(advances);
        unknownFields = List.copyOf(unknownFields);
        if (ranges.isEmpty()) {
            throw new IllegalArgumentException("a block of no topic partition");
        }
    }

    /**
     * Refuses a block that was begun before a column came to be needed.
     *
     * @throws IllegalStateException the block lacks one of these columns. The consumer then reads its messages again
     */
    public void requireColumns(Set<String> names) {
        Set<String> missing = new HashSet<>(names);
        block.schema().fields().forEach(field -> missing.remove(field.name()));
        if (!missing.isEmpty()) {
            throw new IllegalStateException(
                    "a view was added that reads " + missing + "; the block is read again with them");
        }
    }

    /** The same with other values in its rows, of which so many bytes have been made. */
    public SourceBlock with(Block rows, long madeBytes) {
        return new SourceBlock(rows, ranges, advances, token, group, messageCount, trace,
                ofViews -> made.accept(madeBytes + ofViews), unknownFields, withholding);
    }

    /**
     * The same without some rows. Their copy counts as made, like the rows of views.
     *
     * @param otherBytes have been made beside it
     */
    public SourceBlock without(BitSet rows, long otherBytes) {
        Block rest = RunOrder.without(rows, block);
        long madeBytes = otherBytes + (rows.isEmpty() ? 0 : rest.sizeBytes());
        made.accept(madeBytes);
        return new SourceBlock(rest, ranges, advances, token, group, messageCount, trace.without(rows),
                ofViews -> made.accept(madeBytes + ofViews), unknownFields, withholding);
    }
}

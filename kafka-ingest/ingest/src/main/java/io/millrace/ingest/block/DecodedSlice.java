package io.millrace.ingest.block;

import io.millrace.formats.unknown.UnknownField;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Set;

/**
 * The first messages of a {@link BatchSlice}, or all of them, decoded ahead of their turn. Shares nothing with its decoder.
 *
 * @param rows          the table's columns, then the virtual ones
 * @param isWhole       otherwise the message after {@code last} is one for the consumer's own thread
 * @param insertedCount messages with rows; the others are filtered or skipped
 * @param changedTimes  as the format has counted them
 */
public record DecodedSlice(Block rows, Set<VirtualColumn> virtuals, boolean isWhole, Place first, Place last,
        long insertedCount, long filteredCount, long skippedCount, long payloadBytes, List<UnknownField> unknownFields,
        ChangedTimes changedTimes) {
    /** @param leaderEpoch the last one that is known up to here, or -1 */
    public record Place(long offset, int leaderEpoch, long timestampMs) {}

    public long messageCount() {
        return insertedCount + filteredCount + skippedCount;
    }
}

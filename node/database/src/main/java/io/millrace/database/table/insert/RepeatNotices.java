package io.millrace.database.table.insert;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.storage.part.ContentHash;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes the notices that the client of an INSERT gets when its block was taken for a repeat. All methods are pure functions. */
final class RepeatNotices {
    private static final String SEPARATOR = "~";

    private RepeatNotices() {}

    /**
     * Returns the ending for the token of a block's commit. It has a hash of the column names and types, and a hash of the rows, so that a
     * later block with the same deduplication token can be compared with this one.
     */
    static String contentEndingOf(Block block) {
        List<String> columns = block.schema()
                .fields()
                .stream()
                .map(field -> field.name() + " " + field.type().text())
                .toList();
        return SEPARATOR + Integer.toHexString(columns.hashCode()) + SEPARATOR
                + Long.toHexString(ContentHash.of(block).high());
    }

    /**
     * Returns the warnings for the client of an INSERT whose block was taken for a repeat, if that may have left rows out or stored them
     * twice. Usually there are none.
     *
     * @param contentEnding the result of {@link #contentEndingOf} for the block, or empty if the block has no deduplication token
     */
    static List<String> of(CommitOutcome outcome, String table, String contentEnding, InsertPlan plan) {
        List<TargetResult.AlreadyThere> repeats = outcome.targets()
                .stream()
                .flatMap(
                        result -> result instanceof TargetResult.AlreadyThere there ? Stream.of(there) : Stream.empty())
                .toList();
        List<String> dropped = repeats.stream().flatMap(there -> there.droppedPartitions().stream()).toList();
        String wasDropped = "A block was inserted into " + table + " before, and some of its rows were dropped since. ";
        List<String> notices = new ArrayList<>();
        if (repeats.stream().anyMatch(there -> hasOtherContent(there.existingToken(), contentEnding))) {
            notices.add("A block for " + table + " was dropped, although it has other rows than the block that"
                    + " was inserted with the same insert_deduplication_token. A token counts for the whole table,"
                    + " not for each partition. To store these rows, insert them with another token.");
        }
        if (dropped.contains(BlockRecord.OF_FORMER_KEY)) {
            notices.add(wasDropped + "They are not inserted again, because REBUILD has changed the partition key."
                    + " If they are still missing, insert them without the others.");
        }
        // RepeatedBlocks cannot tell whether POPULATE has read the rows before they were dropped, so the view has got the whole block.
        if (!BlockRecord.isWholeRepeat(dropped) && outcome instanceof CommitOutcome.Committed && plan.hasFilledView()) {
            notices.add(wasDropped
                    + "A view that POPULATE has filled has got all of it again. REPROCESS VIEW mends that view.");
        }
        return notices;
    }

    /**
     * Whether the earlier block with the same deduplication token is known to have had other rows. Its content is not known if it was
     * stored in a batch of asynchronous inserts, or by release 0.4. It also cannot be compared if the block had other columns, as before a
     * change of a type.
     */
    private static boolean hasOtherContent(String earlierToken, String contentEnding) {
        String ofColumns = contentEnding.substring(0, contentEnding.lastIndexOf(SEPARATOR) + 1);
        return earlierToken.contains(ofColumns) && !earlierToken.endsWith(contentEnding);
    }
}

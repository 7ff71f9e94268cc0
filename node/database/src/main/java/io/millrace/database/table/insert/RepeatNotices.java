package io.millrace.database.table.insert;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.part.ContentHash;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Optional;

/** Writes the notices and errors that the client of an INSERT gets when its block was taken for a repeat. All methods are pure functions. */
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
     * Whether the earlier block with the same deduplication token is known to have had other rows.
     *
     * @param contentEnding the result of {@link #contentEndingOf} for the block, or empty if the block has no deduplication token
     */
    static boolean hasOtherRows(TargetResult.AlreadyThere earlier, String contentEnding) {
        return hasOtherContent(earlier.existingToken(), contentEnding);
    }

    static UserException otherRowsInView(String table, String token) {
        return new UserException(ErrorCode.INCORRECT_DATA, "The target of a view of " + table + " has had the token "
                + SqlText.string(token) + " with other rows, and would drop this block. Nothing of it was inserted."
                + " Use another token");
    }

    static String otherRows(String table) {
        return "A block for " + table + " was dropped, although it has other rows than the block that"
                + " was inserted with the same insert_deduplication_token. A token counts for the whole table,"
                + " not for each partition. To store these rows, insert them with another token.";
    }

    static String takenByView(String table) {
        return "A block for " + table
                + " repeats an earlier one. The target of a view does not deduplicate, and so takes its rows"
                + " again. Send INSERTs with an insert_deduplication_token, or give that target a Replicated engine or a"
                + " non_replicated_deduplication_window.";
    }

    /** Returns the error for an INSERT that would both drop blocks with other rows and store new ones. */
    static UserException mixedBlocks(String table, String token) {
        return new UserException(ErrorCode.INCORRECT_DATA, "An earlier INSERT into " + table + " with the token "
                + SqlText.string(token) + " has stored only some blocks, and this one has other rows in them. Going on"
                + " would lose some rows and store others twice. Delete the rows with this token, and insert all again with"
                + " a new token and ORDER BY ALL");
    }

    /** Returns the notice for a repeated block whose dropped rows cannot be told from the others any more. */
    static Optional<String> ofFormerKey(TargetResult.AlreadyThere earlier, String table) {
        return earlier.droppedPartitions().contains(BlockRecord.OF_FORMER_KEY) ? Optional.of(wasDropped(table)
                + "They are not inserted again, because REBUILD has changed the partition key."
                + " If they are still missing, insert them without the others.") : Optional.empty();
    }

    /** Returns the error for a repeated block whose rows may have been in a part that was declared lost. */
    static Optional<UserException> ofLoss(TargetResult.AlreadyThere earlier, String table) {
        List<String> partitions = BlockRecord.partitionsInDoubt(earlier.droppedPartitions());
        if (partitions.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new UserException(ErrorCode.INCORRECT_DATA, "A block was inserted into " + table
                + " before, so it is not inserted again. But a part that was lost since may have had rows of it, in the"
                + " table partitions " + partitions + ". Look which rows are missing, and insert only those, with"
                + " insert_deduplicate = 0"));
    }

    /** Returns the error for a repeated block of which a filled view may have any share. The client may not be allowed to see their names. */
    static UserException unknownToView() {
        return new UserException(ErrorCode.INCORRECT_DATA, "This block was inserted before, and some of its rows were"
                + " dropped since. POPULATE or REPROCESS has filled a view after that INSERT, so the view may have those"
                + " rows or not. Nothing of the block was inserted. Insert only the missing rows, and REPROCESS the view if"
                + " it then has them twice");
    }

    private static String wasDropped(String table) {
        return "A block was inserted into " + table + " before, and some of its rows were dropped since. ";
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

package io.millrace.coordination.commit;

import java.util.List;

/** The result of a block commit for one target table: the table either got a log entry, or had the block already. */
public sealed interface TargetResult {
    /**
     * The target's log entry was written.
     *
     * @param isExact false if the entry was truncated from the log before its index was learned. {@code logIndex} is an upper bound in that
     *     case
     */
    record Logged(long logIndex, boolean isExact) implements TargetResult {
        public Logged(long logIndex) {
            this(logIndex, true);
        }
    }

    /**
     * The target table had the block already, so nothing was written to it, and the prepared parts can be deleted.
     *
     * @param existingToken the token of the earlier commit that inserted the block
     * @param droppedPartitions the table partitions from which the block's rows have been dropped since
     */
    record AlreadyThere(String existingToken, List<String> droppedPartitions) implements TargetResult {
        public AlreadyThere {
            droppedPartitions = List.copyOf(droppedPartitions);
        }

        /** Creates the result for a table that still has all rows of the block. */
        public AlreadyThere(String existingToken) {
            this(existingToken, List.of());
        }
    }
}

package io.millrace.coordination.commit;

import java.util.List;

/** What became of one target of a commit. */
public sealed interface TargetResult {
    /**
     * The entry was written.
     *
     * @param isExact false if the log was truncated before that was known. The entry is at this index or below then
     */
    record Logged(long logIndex, boolean isExact) implements TargetResult {
        public Logged(long logIndex) {
            this(logIndex, true);
        }
    }

    /**
     * The target had the block before, so nothing was written to it; the prepared parts can be dropped.
     *
     * @param existingToken the token of the commit that brought it
     * @param droppedPartitions the table partitions where the block's rows were dropped since
     */
    record AlreadyThere(String existingToken, List<String> droppedPartitions) implements TargetResult {
        public AlreadyThere {
            droppedPartitions = List.copyOf(droppedPartitions);
        }

        /** With all of its rows. */
        public AlreadyThere(String existingToken) {
            this(existingToken, List.of());
        }
    }
}

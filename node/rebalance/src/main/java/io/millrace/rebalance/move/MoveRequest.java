package io.millrace.rebalance.move;

import java.util.Set;
import java.util.UUID;

/** @param table the table that stores the rows */
public record MoveRequest(UUID table, String toShard, Rows rows) {
    /** Which rows of the source shard go. */
    public sealed interface Rows {}

    /**
     * All rows of these slots of the table's placement, which then belong to the target. Each must belong to the source or, for strays
     * of a placement that is not enforced, to the target. A move reads all of the source's parts, however few slots it takes.
     */
    public record Slots(Set<Integer> slots) implements Rows {
        public Slots {
            slots = Set.copyOf(slots);
            if (slots.isEmpty()) {
                throw new IllegalArgumentException("no slots");
            }
        }
    }

    /**
     * Parts of a table whose rows no key places. The move takes the parts that come closest to this size, which may be none.
     *
     * @param aboutBytes on disk
     */
    public record WholeParts(long aboutBytes) implements Rows {
        public WholeParts {
            if (aboutBytes < 1) {
                throw new IllegalArgumentException("aboutBytes=" + aboutBytes);
            }
        }
    }
}

package io.millrace.rebalance.run;

import java.util.List;
import java.util.UUID;

/**
 * One thing to do for one table.
 *
 * @param from      empty if nothing moves; so is {@code to}
 * @param sizeBytes an estimate, as on the disk of one replica
 */
public record RebalanceStep(Kind kind, UUID table, String tableName, String from, String to, List<Integer> slots,
        long sizeBytes) {
    public enum Kind {
        /** Make the table's placement, or give it the key that is named now. */
        PLACE,
        /** Move slots with their rows. */
        SLOTS,
        /** Give slots without rows to another shard. */
        REASSIGN,
        /** Move rows to the shard that has their slots. */
        STRAYS,
        /** Move whole parts of about that size. */
        PARTS,
        /** Move all parts that are left. */
        ALL_PARTS,
        /** Check that no strays are left, and say so in the placement. */
        ENFORCE
    }

    public RebalanceStep {
        slots = List.copyOf(slots);
    }

    /** What moves, for people. */
    public String what() {
        return switch (kind) {
            case PLACE -> "record its sharding key";
            case SLOTS, REASSIGN -> slots.size() + (slots.size() == 1 ? " slot" : " slots");
            case STRAYS -> "misplaced rows";
            case PARTS -> "whole parts";
            case ALL_PARTS -> "all remaining parts";
            case ENFORCE -> "check that all rows are in place";
        };
    }

    String describe() {
        return tableName + ": " + what() + (from.isEmpty() ? "" : " from shard " + from + " to " + to);
    }
}

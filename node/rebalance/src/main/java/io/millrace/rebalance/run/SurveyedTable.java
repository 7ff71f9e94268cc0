package io.millrace.rebalance.run;

import io.millrace.coordination.shard.Placement;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A table as the planner sees it.
 *
 * @param shares   by shard
 * @param obstacle why none of its rows may move
 */
record SurveyedTable(UUID uuid, String name, Moving moving, Map<String, TableShare> shares,
        Optional<RefusedTable> obstacle) {
    SurveyedTable {
        shares = Map.copyOf(shares);
    }

    /** How its rows get to another shard. */
    sealed interface Moving {}

    /**
     * @param isStored      false if the placement is still to be made or to get another key, and will be this one
     * @param rowsBySlot    by shard; counted only if there may be strays
     * @param strayObstacle why strays may not move
     */
    record BySlots(Placement placement, boolean isStored, Map<String, Map<Integer, Long>> rowsBySlot,
            Optional<RefusedTable> strayObstacle) implements Moving {
        BySlots unenforced() {
            return new BySlots(placement.withEnforced(false), isStored, rowsBySlot, strayObstacle);
        }

        boolean hasStrays() {
            return rowsBySlot.entrySet()
                    .stream()
                    .anyMatch(shard -> shard.getValue()
                            .keySet()
                            .stream()
                            .anyMatch(slot -> !placement.shardOf(slot).equals(shard.getKey())));
        }
    }

    /**
     * Its slots change their shard without a move.
     *
     * @param keepsRows false if it passes rows on, as a Null table does. Else only the slots of a shard that goes can change
     */
    record OnlySlots(Placement placement, boolean keepsRows) implements Moving {}

    record ByParts() implements Moving {}

    /** Only off a leaving shard, and all to the same shard as other such tables. */
    record WhenLeaving() implements Moving {}

    /** An outbox: its rows leave by themselves. */
    record BySending() implements Moving {}

    /** @param isLasting whether the user has to act before its rows can be counted */
    record Unknown(String why, boolean isLasting) implements Moving {}

    TableShare on(String shard) {
        return shares.getOrDefault(shard, TableShare.NONE);
    }

    /** Whether the shard may have rows or slots of it. */
    boolean needs(String shard) {
        return on(shard).rowCount() > 0 || moving instanceof Unknown
                || (moving instanceof BySlots keyed && keyed.placement().slots().contains(shard))
                || (moving instanceof OnlySlots passing && passing.placement().slots().contains(shard));
    }
}

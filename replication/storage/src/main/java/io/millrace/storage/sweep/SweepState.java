package io.millrace.storage.sweep;

import java.time.Duration;
import java.util.Optional;

/**
 * How the deletion on one disk goes, as this node knows it.
 *
 * @param isSweeper    otherwise another node knows more
 * @param waitingCount objects and unfinished uploads that no live node needed in the last round, and that are still there
 * @param deletedCount by this node, since it started
 * @param objection    what holds deletions back
 * @param heldFor      for how long something has done so in every round
 */
public record SweepState(boolean isSweeper, long waitingCount, long deletedCount, Optional<String> objection,
        Duration heldFor) {
    static final SweepState NONE = new SweepState(false, 0, 0, Optional.empty(), Duration.ZERO);
}

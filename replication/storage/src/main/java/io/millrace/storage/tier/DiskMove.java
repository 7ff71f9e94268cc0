package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * A move that this node runs.
 *
 * @param startedAtMs by the wall clock
 * @param startedAtNs by the node's ticker
 */
public record DiskMove(UUID tableId, PartFact part, PolicyDisk target, long startedAtMs, long startedAtNs,
        long threadId) {
    /** How a move ended: with the part on its target, or with a failure. */
    public record End(DiskMove move, Duration duration, Optional<RuntimeException> failure) {}
}

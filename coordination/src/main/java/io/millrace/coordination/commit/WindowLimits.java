package io.millrace.coordination.commit;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a table's settings say about its deduplication window.
 *
 * @param maxHashes empty for the node's default
 * @param maxAge    empty for no limit
 */
public record WindowLimits(OptionalInt maxHashes, Optional<Duration> maxAge) {
    public static final WindowLimits DEFAULT = new WindowLimits(OptionalInt.empty(), Optional.empty());
}

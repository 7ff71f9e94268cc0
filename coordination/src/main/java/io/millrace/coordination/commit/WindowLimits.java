package io.millrace.coordination.commit;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The limits that a table's settings put on its deduplication window, the set of recent block hashes.
 *
 * @param maxHashes how many hashes are kept; empty for the node's default
 * @param maxAge how long a hash is kept; empty for no limit
 */
public record WindowLimits(OptionalInt maxHashes, Optional<Duration> maxAge) {
    public static final WindowLimits DEFAULT = new WindowLimits(OptionalInt.empty(), Optional.empty());
}

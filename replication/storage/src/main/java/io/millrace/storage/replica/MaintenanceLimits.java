package io.millrace.storage.replica;

import io.millrace.coordination.commit.BlockWindow;
import java.time.Duration;

/**
 * How often log maintenance runs, and what it keeps.
 *
 * @param keptEntries of a log, behind the slowest live replica, so that a short absence needs no clone
 * @param maxHashes   of blocks, per table
 */
public record MaintenanceLimits(Duration interval, int keptEntries, int maxHashes) {
    public static final MaintenanceLimits DEFAULT = new MaintenanceLimits(Duration.ofSeconds(15), 1000,
            BlockWindow.DEFAULT_MAX_HASHES);

    public MaintenanceLimits {
        if (interval.isNegative() || interval.isZero() || keptEntries < 0 || maxHashes < 1) {
            throw new IllegalArgumentException(
                    "interval=" + interval + " keptEntries=" + keptEntries + " maxHashes=" + maxHashes);
        }
    }
}

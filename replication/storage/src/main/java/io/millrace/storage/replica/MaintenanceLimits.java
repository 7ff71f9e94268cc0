package io.millrace.storage.replica;

import io.millrace.coordination.commit.BlockWindow;
import java.time.Duration;

/**
 * How often log maintenance runs, and what it keeps.
 *
 * @param keptEntries of a log, behind the slowest live replica, so that a short absence needs no clone
 * @param keptTime    entries that are younger stay too, up to {@value #MOST_KEPT_FACTOR} times {@code keptEntries}
 * @param maxHashes   of blocks, per table
 */
public record MaintenanceLimits(Duration interval, int keptEntries, Duration keptTime, int maxHashes) {
    /** Bounds what ZooKeeper holds of a very busy table. Without persistent watches, a log of over 10,000 entries is only polled. */
    static final int MOST_KEPT_FACTOR = 8;
    public static final MaintenanceLimits DEFAULT = new MaintenanceLimits(Duration.ofSeconds(15), 1000,
            Duration.ofMinutes(10),
            BlockWindow.DEFAULT_MAX_HASHES);

    public MaintenanceLimits {
        if (interval.isNegative() || interval.isZero() || keptEntries < 0 || maxHashes < 1) {
            throw new IllegalArgumentException(
                    "interval=" + interval + " keptEntries=" + keptEntries + " maxHashes=" + maxHashes);
        }
    }

    /** Keeps the log by count alone. */
    public MaintenanceLimits(Duration interval, int keptEntries, int maxHashes) {
        this(interval, keptEntries, Duration.ZERO, maxHashes);
    }
}

package io.millrace.server.warmup;

import java.time.Duration;

/**
 * How busy a node and its machine were of late.
 *
 * @param ownCores     the node's CPU time for each second
 * @param machineShare of all cores that were busy, from 0 to 1; negative if that is not known
 */
record NodeLoad(double ownCores, double machineShare, Duration uptime) {
    private static final double QUIET_CORES = 0.5;
    private static final double QUIET_SHARE = 0.6;
    /** A node that is still busy then is not just catching up. */
    private static final Duration CATCH_UP = Duration.ofMinutes(5);

    boolean leavesRoom() {
        return machineShare <= QUIET_SHARE && (ownCores <= QUIET_CORES || uptime.compareTo(CATCH_UP) >= 0);
    }
}

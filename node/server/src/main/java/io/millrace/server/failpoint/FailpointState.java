package io.millrace.server.failpoint;

import java.util.Optional;

/**
 * A failpoint at one moment.
 *
 * @param reachCount how often it was reached since the node started
 * @param fireCount  how often it has fired
 * @param heldCount  threads that are paused here now
 */
public record FailpointState(String name, long reachCount, long fireCount, int heldCount,
        Optional<FailpointRule> rule) {}

package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import java.time.Duration;

/**
 * When clients and load balancers are to use this node.
 *
 * @param toleratedParts how many parts may be missing while it counts as ready
 * @param handover       how long a node that is stopped still serves, not ready any more, so that load balancers can stop using it
 * @param unfinished     how long running statements may then take to end
 */
public record Availability(int toleratedParts, Duration handover, Duration unfinished) {
    static Availability parse(ConfigNode root) {
        return new Availability((int) NodeConfigParser.number(root, "ready_missing_parts", 0, 0, Integer.MAX_VALUE),
                Duration.ofSeconds(NodeConfigParser.number(root, "shutdown_handover", 0, 0, 3600)),
                Duration.ofSeconds(NodeConfigParser.number(root, "shutdown_wait_unfinished", 5, 0, 3600)));
    }
}

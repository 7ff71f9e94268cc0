package io.millrace.server.zkrecovery;

import java.util.List;

/**
 * How far a node is after a recovery.
 *
 * @param waitsFor empty if it is ready
 * @param warnings about the parts that it has detached
 */
public record NodeProgress(String node, String waitsFor, List<String> warnings) implements MemberAnswer {
    public NodeProgress {
        warnings = List.copyOf(warnings);
    }
}

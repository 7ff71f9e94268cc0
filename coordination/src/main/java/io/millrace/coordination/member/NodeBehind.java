package io.millrace.coordination.member;

import io.millrace.coordination.fence.KnownWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A node that cannot read what somebody wants to write.
 *
 * @param release the version that it runs; empty when it is stopped
 */
public record NodeBehind(String node, int formatLevel, Optional<String> release) {

    public static NodeBehind running(NodeInfo node) {
        return new NodeBehind(node.name(), node.formatLevel(), Optional.of(node.release()));
    }

    static NodeBehind stopped(KnownWriter known) {
        return new NodeBehind(known.node(), known.formatLevel(), Optional.empty());
    }

    /** Why a feature cannot be used yet. The manual quotes it. */
    public static String refusal(String feature, List<NodeBehind> nodes) {
        return feature + " can be used as soon as all nodes of the cluster understand it."
                + " These have to be upgraded first: " + text(nodes);
    }

    /** For messages. */
    public static String text(List<NodeBehind> nodes) {
        return nodes.stream().map(NodeBehind::toString).collect(Collectors.joining(", "));
    }

    /** For messages: {@code n2 (release 0.1.0, format level 7)}. */
    @Override
    public String toString() {
        return node + " (" + release.map(name -> "release " + name).orElse("stopped") + ", format level " + formatLevel
                + ")";
    }
}

package io.millrace.coordination.member;

import io.millrace.coordination.fence.KnownWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A node that cannot read what somebody wants to write.
 *
 * @param release the version that it reports; empty when it is stopped
 */
public record NodeBehind(String node, int formatLevel, Optional<String> release) {
    /** What releases 0.1, 0.2 and 0.3 all report as their version. Only the format level tells them apart. */
    private static final String UNNUMBERED = "0.1.0-SNAPSHOT";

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

    /** For messages: {@code n2 (release 0.4.0, format level 8)}. */
    @Override
    public String toString() {
        return node + " (" + release.map(reported -> releaseName(reported, formatLevel)).orElse("stopped")
                + ", format level " + formatLevel + ")";
    }

    /** For messages: the release of a node that reports this version and format level, such as {@code release 0.3}. */
    public static String releaseName(String reported, int formatLevel) {
        if (!reported.equals(UNNUMBERED)) {
            return "release " + reported;
        }
        return switch (formatLevel) {
            case 1 -> "release 0.1";
            case 2, 3, 4, 5 -> "a build between 0.1 and 0.2";
            case 6 -> "release 0.2";
            case 7 -> "release 0.3";
            default -> "release " + reported;
        };
    }
}

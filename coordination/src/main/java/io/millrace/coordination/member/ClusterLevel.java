package io.millrace.coordination.member;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.znode.Znodes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ask here before writing something that the previous release cannot read. Stateless; for any thread.
 * <p>
 * Live nodes count, and stopped ones, as they may be started again with the release that they had: a node that is stopped for its upgrade
 * can be downgraded. Stopped nodes of {@linkplain RetiredLevels retired levels} cannot, and do not count. A node that is gone for good is
 * forgotten with its znode {@code /writers/<node>}. A data directory that was started under another name since is one node, not two.
 */
public final class ClusterLevel {
    private final Znodes znodes;

    public ClusterLevel(Znodes znodes) {
        this.znodes = znodes;
    }

    /**
     * The nodes that may not be able to read {@link FormatLevel#CURRENT}, by name.
     *
     * @throws RetriableException not known now
     */
    public List<NodeBehind> behind() {
        List<NodeInfo> live = Members.live(znodes);
        Stream<NodeBehind> stopped = KnownWriter.list(znodes)
                .stream()
                .filter(known -> known.formatLevel() == FormatLevel.PREVIOUS)
                .filter(known -> live.stream()
                        .noneMatch(node -> node.name().equals(known.node())
                                || node.installationId().equals(known.installationId())))
                .map(NodeBehind::stopped);
        return Stream
                .concat(live.stream().filter(node -> node.formatLevel() < FormatLevel.CURRENT).map(NodeBehind::running),
                        stopped)
                .sorted(Comparator.comparing(NodeBehind::node))
                .toList();
    }
}

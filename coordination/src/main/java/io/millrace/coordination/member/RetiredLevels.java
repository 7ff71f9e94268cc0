package io.millrace.coordination.member;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps nodes below {@link FormatLevel#PREVIOUS} away from this release, which writes what they would misread. The steps are described in
 * the package's documentation.
 */
public final class RetiredLevels {
    private static final Logger LOG = LoggerFactory.getLogger(RetiredLevels.class);

    /** The lowest level that reads {@code cluster/2}. Its nodes are locked out only by {@code cluster/3}. */
    private static final int READS_CLOSED_FORMAT = 7;

    private RetiredLevels() {}

    /**
     * Called at the start, before the node raises its fence: until then the fence records the level that the node had. Harmless to repeat.
     *
     * @param installationId of this node, whose last run may still be listed
     * @throws CorruptionException this node must not start; nothing was written
     * @throws RetriableException  perhaps not done
     */
    public static void lockOut(Znodes znodes, String installationId) {
        // step 1
        List<KnownWriter> fences = KnownWriter.list(znodes);
        // A node that was renamed has left a fence under its former name.
        Set<String> upgraded = fences.stream()
                .filter(known -> known.formatLevel() >= FormatLevel.PREVIOUS)
                .map(KnownWriter::installationId)
                .collect(Collectors.toSet());
        List<KnownWriter> retired = fences.stream()
                .filter(known -> !upgraded.contains(known.installationId()))
                .toList();
        List<NodeInfo> others = Members.live(znodes)
                .stream()
                .filter(node -> !node.installationId().equals(installationId))
                .toList();
        List<NodeBehind> running = below(FormatLevel.PREVIOUS, others);
        if (!running.isEmpty()) {
            throw new CorruptionException("this version cannot run beside " + NodeBehind.text(running)
                    + ". Either stop all nodes, wait until their ZooKeeper sessions have ended, and start them all with this version;"
                    + " or upgrade all nodes to release 0.4 first, and then to this version, node by node");
        }
        boolean needsNewest = retired.stream().anyMatch(known -> known.formatLevel() >= READS_CLOSED_FORMAT);
        Optional<ZnodeOp> closing = retired.isEmpty() ? Optional.empty()
                : Members.closeToOlderReleases(znodes, needsNewest ? Members.NEWEST_FORMAT : Members.CLOSED_FORMAT);
        if (closing.isEmpty()) {
            return;
        }
        String names = NodeBehind.text(retired.stream().map(NodeBehind::stopped).toList());
        List<NodeBehind> previous = below(FormatLevel.CURRENT, others);
        if (needsNewest && !previous.isEmpty()) {
            throw new CorruptionException("this version cannot run beside " + NodeBehind.text(previous)
                    + " while the cluster has " + names
                    + ". Either stop all nodes, wait until their ZooKeeper sessions have ended,"
                    + " and start them all with this version; or bring all nodes to release 0.4 first, and remove those that will not return");
        }
        // step 2
        znodes.multiOrRetryLater(
                Stream.concat(closing.stream(), retired.stream().map(KnownWriter::superseding)).toList(),
                "older releases may not be locked out yet");
        LOG.info("From now on no release before {} can start in this cluster. Start these nodes with this version: {}",
                needsNewest ? "0.5" : "0.3", names);
    }

    private static List<NodeBehind> below(int formatLevel, List<NodeInfo> nodes) {
        return nodes.stream().filter(node -> node.formatLevel() < formatLevel).map(NodeBehind::running).toList();
    }
}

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
        List<NodeBehind> running = Members.live(znodes)
                .stream()
                .filter(node -> !node.installationId().equals(installationId))
                .filter(node -> node.formatLevel() < FormatLevel.PREVIOUS)
                .map(NodeBehind::running)
                .toList();
        if (!running.isEmpty()) {
            throw new CorruptionException("this version cannot run beside " + NodeBehind.text(running)
                    + ". Either stop all nodes, wait until their ZooKeeper sessions have ended, and start them all with this version;"
                    + " or upgrade all nodes to release 0.3 first, and then to this version, node by node");
        }
        Optional<ZnodeOp> closing = retired.isEmpty() ? Optional.empty() : Members.closeToOlderReleases(znodes);
        if (closing.isEmpty()) {
            return;
        }
        // step 2
        znodes.multiOrRetryLater(
                Stream.concat(closing.stream(), retired.stream().map(KnownWriter::superseding)).toList(),
                "older releases may not be locked out yet");
        LOG.info(
                "From now on no release before 0.3 can start in this cluster. Start these nodes with this version: {}",
                NodeBehind.text(retired.stream().map(NodeBehind::stopped).toList()));
    }
}

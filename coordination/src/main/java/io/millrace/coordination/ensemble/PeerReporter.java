package io.millrace.coordination.ensemble;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.ServerMetrics;

/** Finds out how the server stands, and makes it a founder when all servers are empty. Owned by the child's thread {@code report}. */
final class PeerReporter {
    private final EnsembleSettings settings;
    private final GuardedPeer peer;
    private final ServerDirectory directory;
    private final ReserveFile reserve;
    private boolean hasServed;
    private long fsyncCount;
    private long fsyncSumMs;
    private double fsyncSeconds = Double.NaN;

    PeerReporter(EnsembleSettings settings, GuardedPeer peer, ServerDirectory directory, ReserveFile reserve) {
        this.settings = settings;
        this.peer = peer;
        this.directory = directory;
        this.reserve = reserve;
    }

    EnsembleStatus look() throws IOException {
        if (!peer.isStarted()) {
            return EnsembleStatus.down("it is loading its data");
        }
        EnsembleRole role = peer.role();
        // The first report of a serving server tells a new node whether the others hold a cluster.
        boolean asks = !role.isServing() || settings.isNodeNew() && !hasServed;
        hasServed |= role.isServing();
        List<PeerAnswer> answers = asks ? askOthers() : List.of(); // step 3
        if (role == EnsembleRole.WAITING && PeerAnswer.areAllEmpty(answers)) {
            directory.markAsFounder(); // step 4
            role = EnsembleRole.FOUNDING;
        }
        measureFsync();
        return new EnsembleStatus(role,
                role.isServing() ? ""
                        : PeerAnswer.describeWait(role == EnsembleRole.ELECTING, answers, settings.servers()),
                answers.stream()
                        .filter(answer -> answer instanceof PeerAnswer.Given given && !given.isNodeNew())
                        .map(PeerAnswer::serverId)
                        .toList(),
                role.isServing() ? peer.znodeCount() : 0, fsyncSeconds, reserve.sizeBytes());
    }

    private List<PeerAnswer> askOthers() {
        return IntStream.rangeClosed(1, settings.servers().size())
                .filter(id -> id != settings.id())
                .mapToObj(peer::ask)
                .toList();
    }

    private void measureFsync() {
        Map<String, Object> values = new HashMap<>();
        ServerMetrics.getMetrics().getMetricsProvider().dump(values::put);
        if (values.get("cnt_fsynctime") instanceof Long count && values.get("sum_fsynctime") instanceof Long sumMs) {
            if (count > fsyncCount) {
                fsyncSeconds = (sumMs - fsyncSumMs) / 1000.0 / (count - fsyncCount);
            }
            fsyncCount = count;
            fsyncSumMs = sumMs;
        }
    }
}

package io.millrace.coordination.link;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reports of all nodes, as one read of their znode has found them.
 *
 * @param version empty if there is no znode yet
 */
public record LinkReports(Map<String, LinkReport> byNode, Optional<Integer> version) {
    private static final String PATH = "/links";
    private static final JsonCodec<Value> CODEC = JsonCodec.of("links", 1, Value.class);

    private record Value(SortedMap<String, LinkReport> nodes) {}

    public LinkReports {
        byNode = Map.copyOf(byNode);
    }

    /** @throws RetriableException ZooKeeper cannot be asked */
    public static LinkReports read(Znodes znodes) {
        Optional<Znode> found = znodes.read(PATH);
        return new LinkReports(
                found.<Map<String, LinkReport>> map(znode -> CODEC.parse(znode.text(), PATH).nodes()).orElse(Map.of()),
                found.map(Znode::version));
    }

    /** Reads the clock of ZooKeeper's leader, by writing the reports as they are. It throws as {@link #write} does. */
    public static long zooKeeperTimeMs(Znodes znodes) {
        read(znodes).write(znodes);
        return znodes.read(PATH).orElseThrow(() -> new RetriableException(PATH + " was deleted")).writtenAtMs();
    }

    /** See {@link Znodes#watch}. */
    public static Watch watch(Znodes znodes, Runnable onChange) {
        return znodes.watch(PATH, onChange);
    }

    /** Leaves out the reports of processes that are not live. */
    public LinkReports ofLive(Topology topology) {
        Map<String, LinkReport> live = new HashMap<>();
        topology.withEmptied().flatMap(shard -> shard.liveNodes().stream()).forEach(node -> {
            LinkReport report = byNode.get(node.name());
            if (report != null && report.instanceId().equals(node.instanceId())) {
                live.put(node.name(), report);
            }
        });
        return new LinkReports(live, version);
    }

    public LinkReports with(String node, LinkReport report) {
        Map<String, LinkReport> next = new HashMap<>(byNode);
        next.put(node, report);
        return new LinkReports(next, version);
    }

    /**
     * Step 4. The write does not go through the node's fence, because that needs the disk, which may be what fails.
     *
     * @throws ZnodeConflictException  another node has written since the read
     * @throws UnknownOutcomeException the reply was lost
     */
    public void write(Znodes znodes) {
        znodes.multi(List.of(ZnodeOp.put(PATH, CODEC.text(new Value(new TreeMap<>(byNode))), version)));
    }
}

package io.millrace.server.link;

import io.millrace.coordination.link.LinkGraph;
import io.millrace.coordination.link.LinkReport;
import io.millrace.coordination.link.LinkReports;
import io.millrace.coordination.link.LinkState;
import io.millrace.coordination.link.SelfDrain;
import io.millrace.coordination.link.Trouble;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the rest of the node, and its log, what is known about the links. Owned by the thread {@code links}. */
final class LinkNews {

    private static final Logger LOG = LoggerFactory.getLogger(LinkNews.class);
    /** After an outage of ZooKeeper, the nodes get their sessions back within this time of each other. */
    private static final Duration HEAD_START = Duration.ofSeconds(5);
    /** A fetch that was under way on a failing link ends within this time, and those behind it are done. */
    private static final Duration SETTLING = Duration.ofSeconds(30);

    private final ReplicaContext context;
    private final String node;
    private final PeerProbes peers;
    private final DiskProbe disk;
    private final ClockVotes clocks;
    private Deadline settled;

    LinkNews(ReplicaContext context, PeerProbes peers, DiskProbe disk, ClockVotes clocks) {
        this.context = context;
        this.node = context.fence().node();
        this.peers = peers;
        this.disk = disk;
        this.clocks = clocks;
        this.settled = Deadline.after(context.ticker(), Duration.ZERO);
    }

    /** @param reports empty without ZooKeeper. They are out of date then, so only this node's own findings count */
    void publish(Topology topology, Optional<LinkReports> reports, SelfDrain drain) {
        LinkGraph graph = new LinkGraph(topology, reports.map(all -> all.ofLive(topology).byNode()).orElse(Map.of()));
        List<String> unreachable = peers.unreachable();
        List<String> others = topology.withEmptied()
                .flatMap(shard -> shard.liveNodes().stream())
                .map(NodeInfo::name)
                .filter(name -> !name.equals(node))
                .toList();
        List<String> cutOff = peers.answering(answer -> answer.connectedForMs() < 0)
                .stream()
                .filter(name -> !others.contains(name))
                .toList();
        List<String> failures = new ArrayList<>(graph.failures());
        if (reports.isEmpty()) {
            failures.addAll(ownFailures(drain));
        }
        cutOff.forEach(name -> failures.add(cutOffText(name)));
        failures.addAll(clocks.failures(peers.clocks()));

        Set<String> unseen = new HashSet<>(unreachable);
        unseen.addAll(cutOff);
        unseen.removeIf(graph::isDrained);
        peers.answering(PeerProbes.Answer::isDrained).forEach(unseen::remove);
        LinkState before = context.links().state();
        if (topology.own()
                .nodes()
                .stream()
                .anyMatch(each -> before.unreachable().contains(each.name()) != unreachable.contains(each.name()))) {
            settled = Deadline.after(context.ticker(), SETTLING);
        }
        context.links()
                .follow(new LinkState(Set.copyOf(unreachable),
                        others.stream().filter(other -> graph.isAway(other, node)).collect(Collectors.toSet()),
                        others.stream().filter(graph::isDrained).collect(Collectors.toSet()), unseen,
                        !settled.isPassed(), drain.insertRefusal(),
                        drain.whyUnready(peers.answering(answer -> answer.connectedForMs() >= HEAD_START.toMillis())
                                .stream()
                                .findFirst()),
                        failures));
        log(before.failures(), failures);
    }

    /** What a node without ZooKeeper has found by itself. */
    private List<String> ownFailures(SelfDrain drain) {
        List<String> failures = new ArrayList<>();
        if (disk.state() == LinkReport.Disk.HANGING) {
            failures.add("Node " + node + " " + Trouble.HANGING_DISK.text() + ".");
        } else if (drain.isDrained()) {
            failures.add(cutOffText(node));
        }
        if (!peers.unreachable().isEmpty()) {
            failures.add(LinkGraph.unreachableText(node, peers.unreachable()));
        }
        return failures;
    }

    private static String cutOffText(String node) {
        return "Node " + node + " runs, but " + Trouble.NO_ZOOKEEPER.text() + ".";
    }

    private static void log(List<String> before, List<String> now) {
        now.stream().filter(failure -> !before.contains(failure)).forEach(failure -> LOG.warn("{}", failure));
        if (now.isEmpty() && !before.isEmpty()) {
            LOG.info("No link, disk or clock of a live node fails any more");
        }
    }
}

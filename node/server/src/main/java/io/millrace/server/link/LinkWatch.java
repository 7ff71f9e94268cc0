package io.millrace.server.link;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.link.LinkGraph;
import io.millrace.coordination.link.LinkReport;
import io.millrace.coordination.link.LinkReports;
import io.millrace.coordination.link.LinkState;
import io.millrace.coordination.link.SelfDrain;
import io.millrace.coordination.link.Trouble;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.replica.ReplicaContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of {@link io.millrace.coordination.link} for this node. Owned by the thread {@code links} once it is started. */
public final class LinkWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** The reports are read this often even if no watch has reported a change. */
    private static final Duration REREAD = Duration.ofSeconds(10);

    private final ReplicaContext context;
    private final Topologies topologies;
    private final Work work;
    private final String node;
    private final PeerProbes peers;
    private final BrokerProbes brokers;
    private final DiskProbe disk;
    private final ClockVotes clocks;
    private final LinkNews news;
    private final List<AutoCloseable> started = new ArrayList<>();
    private volatile boolean mayHaveChanged = true;
    private volatile boolean hasPeers;
    /** Empty while this node has no connection to ZooKeeper. */
    private volatile OptionalLong connectedAtNs = OptionalLong.empty();
    private volatile SelfDrain drain = SelfDrain.NONE;
    private LinkReports reports = new LinkReports(Map.of(), Optional.empty());
    /** Whether ZooKeeper has failed to answer in the last round. */
    private boolean hasTimedOut;
    private Deadline reread;

    /**
     * What the rest of the node tells and does. None of them but {@code isDiskFull} may block.
     *
     * @param doubtedBrokers the leaders of this node's topic partitions that do not answer, as {@code host:port}
     * @param declinesWork   see {@link LinkReport}
    * @param drain          hands the node's work to the others, or takes it back
     */
    public record Work(Path directory, BooleanSupplier isDiskFull, Supplier<Set<String>> doubtedBrokers,
            BooleanSupplier declinesWork, Consumer<Boolean> drain) {}

    /** The node answers the probes of others from now on. */
    public LinkWatch(ReplicaContext context, NodeCalls calls, Topologies topologies, Work work) {
        this.context = context;
        this.topologies = topologies;
        this.work = work;
        this.node = context.fence().node();
        this.peers = new PeerProbes(calls, node);
        this.brokers = new BrokerProbes(context.threads());
        this.disk = new DiskProbe(work.directory(), work.isDiskFull(), context.ticker());
        this.clocks = new ClockVotes(context);
        this.news = new LinkNews(context, peers, disk, clocks);
        this.reread = after(Duration.ZERO);
        PeerProbes.serve(calls,
                () -> PeerProbes.Answer.of(context.clock().millis(), connectedForMs(), drain.isDrained()));
    }

    /**
     * Reads the other clocks before it returns, so that a node which starts with a wrong clock deletes nothing by it.
     *
     * @throws RetriableException ZooKeeper cannot be asked; call it again
     */
    public LinkWatch start() {
        Topology topology = topologies.current();
        probePeers(topology);
        clocks.follow(peers.clocks(), hasPeers);
        started.add(LinkReports.watch(context.znodes(), () -> mayHaveChanged = true));
        started.add(disk.start(context.loops(), () -> hasPeers));
        started.add(context.loops()
                .create(LoopSpec.of("links", "checking the links to other nodes", OnFailure.RETRY, INTERVAL)
                        .startingAtOnce(), this::look)
                .start());
        return this;
    }

    private void look(Loop loop) throws InterruptedException {
        if (context.fence().rescue().isOn()) { // the node belongs to no cluster
            connectedAtNs = OptionalLong.empty();
            drain = SelfDrain.NONE;
            work.drain().accept(false);
            context.links().follow(LinkState.WELL);
            return;
        }
        Deadline next = after(INTERVAL);
        // A new connection is compared with the disk before it is used. So with a hanging disk, each request waits for its whole timeout.
        boolean isBlocked = hasTimedOut && disk.state() == LinkReport.Disk.HANGING;
        hasTimedOut = isBlocked;
        Topology topology = topologies.lastSeen().filter(_ -> isBlocked).orElseGet(topologies::current);
        probePeers(topology); // step 1
        brokers.look(hasPeers ? work.doubtedBrokers().get() : Set.of(), silentBrokersOfOthers(), drain.isDrained());
        boolean isConnected = !isBlocked && context.znodes().sessionState().isConnected();
        if (isConnected != connectedAtNs.isPresent()) {
            connectedAtNs = isConnected ? OptionalLong.of(context.ticker().nanoTime()) : OptionalLong.empty();
        }
        try {
            if (isConnected) {
                clocks.follow(peers.clocks(), hasPeers);
                decide(topology);
            } else {
                decideWithoutZooKeeper(topology);
            }
        } catch (ZnodeConflictException anotherNodeCameFirst) {
            mayHaveChanged = true;
        } catch (UnknownOutcomeException | RetriableException e) {
            LOG.debug("The report of this node's links is not written: {}", e.getMessage());
            mayHaveChanged = true;
            hasTimedOut = true;
            decideWithoutZooKeeper(topology); // a server may keep the connection, and answer nothing
        }
        work.drain().accept(drain.isDrained());
        news.publish(topology, Optional.of(reports).filter(_ -> isConnected), drain);
        loop.pauseFor(Duration.ofNanos(Math.max(1, next.remainingNs())));
    }

    private void probePeers(Topology topology) {
        hasPeers = otherCountIn(topology) > 0;
        peers.look(topology);
    }

    private static int otherCountIn(Topology topology) {
        return topology.withEmptied().mapToInt(shard -> shard.nodes().size()).sum() - 1;
    }

    /** The consumers stay if all other nodes say that they lack ZooKeeper too. They go on measuring the lag then. */
    private void decideWithoutZooKeeper(Topology topology) {
        boolean mayOthersGoOn = peers.answering(answer -> answer.connectedForMs() < 0).size() < otherCountIn(topology);
        // A hanging disk also blocks the node's use of ZooKeeper, and is then the cause to name.
        Trouble trouble = disk.state() == LinkReport.Disk.HANGING ? Trouble.HANGING_DISK : Trouble.NO_ZOOKEEPER;
        drain = drain.next(Optional.of(trouble).filter(_ -> mayOthersGoOn), mayOthersGoOn,
                context.ticker().nanoTime());
    }

    private Set<String> silentBrokersOfOthers() {
        return reports.byNode()
                .entrySet()
                .stream()
                .filter(each -> !each.getKey().equals(node))
                .flatMap(each -> each.getValue().silentBrokers().stream())
                .collect(Collectors.toSet());
    }

    private void decide(Topology topology) {
        if (mayHaveChanged || reread.isPassed()) {
            mayHaveChanged = false;
            reread = after(REREAD);
            reports = LinkReports.read(context.znodes());
        }
        LinkReport own = new LinkReport(context.fence().instanceId(), peers.unreachable(), brokers.silent(),
                brokers.reached(),
                disk.state(), work.declinesWork().getAsBoolean(), drain.isDrained());
        LinkReports live = reports.with(node, own).ofLive(topology);
        if (!live.byNode().containsKey(node)) {
            return; // this node is not listed again yet, after the loss of its session
        }
        LinkGraph graph = new LinkGraph(topology, live.byNode()); // step 2
        SelfDrain next = drain.next(graph.troubleOf(node), graph.isReplaced(node), context.ticker().nanoTime()); // step 3
        LinkReport wanted = own.drained(next.isDrained());
        if (!wanted.equals(reports.byNode().get(node))) {
            LinkReports written = live.with(node, wanted);
            written.write(context.znodes()); // step 4
            reports = written;
            mayHaveChanged = true;
        }
        drain = next;
    }

    private long connectedForMs() {
        OptionalLong sinceNs = connectedAtNs;
        return sinceNs.isEmpty() ? -1
                : TimeUnit.NANOSECONDS.toMillis(context.ticker().nanoTime() - sinceNs.getAsLong());
    }

    private Deadline after(Duration time) {
        return Deadline.after(context.ticker(), time);
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable piece : started.reversed()) {
            piece.close();
        }
    }
}

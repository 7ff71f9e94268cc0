package io.millrace.coordination.shard;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.LiveNodes;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.ShardRoster.Seat;
import io.millrace.coordination.shard.ShardRoster.Terms;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link Topology} of one node, and changes it for all. For any thread. It has no thread of its own: watches only count events,
 * and the next caller reads what has changed. The watches last as long as the session's client.
 */
public final class Topologies {
    /** Nodes of lower format levels did not enter themselves in the roster. */
    private static final int FIRST_LEVEL_IN_ROSTER = 7;
    private static final Logger LOG = LoggerFactory.getLogger(Topologies.class);
    /** A watch's notice can be lost. */
    static final Duration MAX_AGE = Duration.ofSeconds(10);
    /** Each lost attempt means that another node won, so they run out only when many nodes start at once. */
    private static final int WRITE_ATTEMPTS = 20;

    private final Znodes znodes;
    private final Ticker ticker;
    private final OwnNode self;
    private final ShardSearch search;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final AtomicBoolean isRenewing = new AtomicBoolean();
    private final AtomicLong events = new AtomicLong();
    /** Counted apart, since the roster is large and changes less often than nodes come and go. */
    private final AtomicLong rosterEvents = new AtomicLong();
    private volatile @Nullable Look last;
    private volatile boolean isEntered;

    /**
     * What was read, with the counts of events from before the reads. So an older result that overwrites a newer one is not used.
     *
     * @param roster the stored one, corrected by what else was found
     */
    private record Look(long events, long rosterEvents, Deadline validUntil, Optional<Versioned<ShardRoster>> stored,
            LiveNodes live, ShardRoster roster, Topology topology) {}

    /** Asks ZooKeeper nothing yet. */
    public Topologies(Znodes znodes, Ticker ticker, OwnNode self, ShardSearch search) {
        this.znodes = znodes;
        this.ticker = ticker;
        this.self = self;
        this.search = search;
    }

    /** For a node without a weight, in a cluster whose nodes all {@link #enter}. */
    public static Topologies of(Znodes znodes, Ticker ticker, WriterFence fence, String shard) {
        return new Topologies(znodes, ticker,
                new OwnNode(fence.node(), fence.installationId(), shard, OptionalInt.empty()), ShardSearch.NONE);
    }

    /**
     * The shards as their nodes have entered them, emptied ones too, for a node that does not know yet whether it may join. It may lack
     * stopped nodes of format level 6 or below.
     *
     * @throws RetriableException ZooKeeper cannot be asked
     */
    public static List<Shard> entered(Znodes znodes) {
        Set<String> fenced = Set.copyOf(KnownWriter.names(znodes));
        return znodes.read(ShardRoster.PATH)
                .map(znode -> ShardRoster.decode(znode.text()))
                .orElse(ShardRoster.EMPTY)
                .keeping((node, _) -> fenced.contains(node))
                .toShards(LiveNodes.NONE.next(znodes).byName());
    }

    /**
     * Cheap enough for each block and query, and never older than the last event that this node has seen. It is the same object while
     * nothing changes. Without ZooKeeper it is the last one known.
     *
     * @throws RetriableException ZooKeeper cannot be asked, and never was
     */
    public Topology current() {
        Look seen = last;
        if (seen != null && (isCurrent(seen) || !znodes.sessionState().isConnected())) {
            return seen.topology();
        }
        // Only one caller refreshes a snapshot that has merely expired: the consumers of all idle tables ask at the same moment.
        boolean isOnlyOld = seen != null && seen.events() == events.get();
        if (seen != null && isOnlyOld && isRenewing.getAndSet(true)) {
            return seen.topology();
        }
        try {
            return look().topology();
        } catch (RetriableException e) {
            if (seen == null) {
                throw e;
            }
            LOG.debug("The topology cannot be read now: {}", e.getMessage());
            return seen.topology();
        } finally {
            if (isOnlyOld) {
                isRenewing.set(false);
            }
        }
    }

    /** As {@link #current}, but empty if none was ever read, as on a node that has started in rescue mode. */
    public Optional<Topology> known() {
        return last == null ? Optional.empty() : Optional.of(current());
    }

    /** What was read last. It never waits for ZooKeeper, which may hang for a while before it counts as unreachable. */
    public Optional<Topology> lastSeen() {
        return Optional.ofNullable(last).map(Look::topology);
    }

    /**
     * Has every change that was made before this call. It takes several requests, one of them to ZooKeeper's leader.
     *
     * @throws RetriableException ZooKeeper cannot be asked
     */
    public Topology fresh() {
        return freshLook().topology();
    }

    /** A check that fails once a shard is added or removed. Take it before {@link #fresh}. */
    public List<ZnodeOp> checkOfShards() {
        return znodes.read(ShardRoster.PATH)
                .<ZnodeOp> map(roster -> new ZnodeOp.Check(ShardRoster.PATH, roster.version()))
                .stream()
                .toList();
    }

    /** The callback runs when the topology may have changed, on any thread, and must only enqueue. See {@link Znodes#watch}. */
    public Watch watch(Runnable onChange) {
        listeners.add(onChange);
        startWatching();
        return () -> listeners.remove(onChange);
    }

    /** There may be new tables, in which the {@link ShardSearch} finds more. */
    public void tablesChanged() {
        events.incrementAndGet();
    }

    /**
     * Makes this node, and its shard if that is new, known to all. Call it before the node takes a row. Later calls cost nothing.
     *
     * @throws RetriableException perhaps not done
     */
    public void enter() {
        if (!isEntered) {
            change(roster -> roster.withTerms(self.shard(),
                    terms -> new Terms(self.weight().orElse(terms.weight()), terms.state(), terms.isSealed(),
                            terms.isEmptied())));
            isEntered = true;
        }
    }

    /**
     * Also brings back an emptied shard. One that becomes active is no longer sealed. Harmless to repeat.
     *
     * @throws ConflictException  there is no such shard, or it is the last active one and would be leaving
     * @throws RetriableException perhaps not done
     */
    public void setState(String shard, ShardState state) {
        changeTerms(shard,
                terms -> new Terms(terms.weight(), state, terms.isSealed() && state == ShardState.LEAVING, false));
    }

    /**
     * Marks a leaving shard as {@linkplain Shard#isSealed sealed}. An active one stays as it is. Harmless to repeat.
     *
     * @throws ConflictException  there is no such shard
     * @throws RetriableException perhaps not done
     */
    public void seal(String shard) {
        changeTerms(shard, terms -> new Terms(terms.weight(), terms.state(), terms.state() == ShardState.LEAVING,
                terms.isEmptied()));
    }

    /**
     * Declares a shard emptied, for a caller that has moved all its rows and slots away. Its name is free again when its last node is
     * dropped. Harmless to repeat.
     *
     * @param conditions checks that go into the same transaction
     * @throws ConflictException  there is no such shard, or it is the last active one
     * @throws RetriableException perhaps not done
     */
    public void remove(String shard, ZnodeOp... conditions) {
        changeTerms(shard, terms -> new Terms(terms.weight(), ShardState.LEAVING, false, true), conditions);
    }

    /**
     * Deletes the records of nodes whose fences were deleted. They count no more from then on, but would if their names came back.
     *
     * @throws RetriableException perhaps not done
     */
    public void forgetDropped() {
        change(roster -> roster);
    }

    private void changeTerms(String shard, UnaryOperator<Terms> change, ZnodeOp... conditions) {
        change(roster -> {
            if (!roster.shards().containsKey(shard)) {
                throw new ConflictException("there is no shard " + shard);
            }
            ShardRoster next = roster.withTerms(shard, change);
            if (next.shards().values().stream().noneMatch(terms -> terms.state() == ShardState.ACTIVE)) {
                throw new ConflictException("shard " + shard + " is the last one that takes new rows");
            }
            return next;
        }, conditions);
    }

    private void change(UnaryOperator<ShardRoster> change, ZnodeOp... conditions) {
        for (int attempt = 0; attempt < WRITE_ATTEMPTS; attempt++) {
            Look look = freshLook();
            ShardRoster next = change.apply(look.roster());
            if (look.stored().filter(stored -> stored.value().equals(next)).isPresent()) {
                return;
            }
            try {
                if (look.stored().isEmpty()) {
                    znodes.ensurePath(ShardRoster.PARENT);
                }
                ZnodeOp write = ZnodeOp.put(ShardRoster.PATH, next.encode(), look.stored().map(Versioned::version));
                znodes.multi(Stream.concat(Stream.of(write), Stream.of(conditions)).toList());
                rosterChanged();
                return;
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                LOG.debug("The topology may not be written, and is read again: {}", e.getMessage());
            }
        }
        throw new RetriableException("the topology was not written in " + WRITE_ATTEMPTS + " attempts");
    }

    private boolean isCurrent(Look look) {
        return look.events() == events.get() && !look.validUntil().isPassed();
    }

    private Look freshLook() {
        ConfirmedRead.passThroughLeader(znodes);
        rosterEvents.incrementAndGet();
        events.incrementAndGet();
        return look();
    }

    private Look look() {
        startWatching();
        Look before = last;
        long eventsSeen = events.get();
        long rosterEventsSeen = rosterEvents.get();
        boolean isRosterKept = before != null && before.rosterEvents() == rosterEventsSeen
                && !before.validUntil().isPassed();
        // A node enters before it is listed as live, or is new. So the roster is read last, and no shard slips between the reads.
        LiveNodes live = (before == null ? LiveNodes.NONE : before.live()).next(znodes);
        Optional<Versioned<ShardRoster>> stored = before != null && isRosterKept ? before.stored()
                : znodes.read(ShardRoster.PATH)
                        .map(znode -> new Versioned<>(ShardRoster.decode(znode.text()), znode.version()));
        ShardRoster roster = putRight(stored.map(Versioned::value).orElse(ShardRoster.EMPTY), live.byName());
        Topology topology = roster.toTopology(live.byName(), self.shard());
        Look look = new Look(eventsSeen, rosterEventsSeen,
                before != null && isRosterKept ? before.validUntil() : Deadline.after(ticker, MAX_AGE), stored, live,
                roster, before != null && before.topology().equals(topology) ? before.topology() : topology);
        last = look;
        return look;
    }

    /** The stored roster may have nodes that were dropped or renamed, and lacks those that last ran with format level 6 or below. */
    private ShardRoster putRight(ShardRoster stored, Map<String, NodeInfo> live) {
        Set<String> fenced = Set.copyOf(KnownWriter.names(znodes));
        Map<String, Seat> running = Map.of(self.name(), new Seat(self.shard(), self.installationId()));
        // A data directory that runs under another name now is one node, not two.
        ShardRoster known = stored.keeping((node, _) -> fenced.contains(node) || live.containsKey(node))
                .with(running)
                .keeping((node, seat) -> running.containsKey(node) || live.containsKey(node)
                        || !seat.installationId().equals(self.installationId()));
        return known.with(searched(known, fenced, live));
    }

    private Map<String, Seat> searched(ShardRoster known, Set<String> fenced, Map<String, NodeInfo> live) {
        List<String> strangers = fenced.stream()
                .filter(node -> !known.nodes().containsKey(node) && !live.containsKey(node))
                .sorted()
                .toList();
        if (strangers.isEmpty()) {
            return Map.of();
        }
        Set<String> knownIds = known.installationIds();
        List<KnownWriter> stopped = KnownWriter.read(znodes, strangers)
                .stream()
                .filter(node -> !knownIds.contains(node.installationId()))
                .filter(node -> node.formatLevel() < FIRST_LEVEL_IN_ROSTER || node.fenceVersion() > 0) // otherwise the node is new
                .toList();
        Map<String, String> shards = search.shardsOf(stopped);
        Map<String, Seat> found = new HashMap<>();
        for (KnownWriter node : stopped) {
            String shard = shards.get(node.node());
            if (shard != null) {
                found.put(node.node(), new Seat(shard, node.installationId()));
            }
        }
        return found;
    }

    private void startWatching() {
        if (!isWatching.getAndSet(true)) {
            var _ = znodes.watch(ShardRoster.PATH, this::rosterChanged);
            var _ = LiveNodes.watch(znodes, this::changed);
            var _ = KnownWriter.watch(znodes, this::changed);
        }
    }

    private void rosterChanged() {
        rosterEvents.incrementAndGet();
        changed();
    }

    private void changed() {
        events.incrementAndGet();
        listeners.forEach(Runnable::run);
    }
}

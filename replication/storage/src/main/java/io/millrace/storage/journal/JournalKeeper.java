package io.millrace.storage.journal;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records this node's transactions, keeps the znode copy and the rollback detector current, and trims. The thread {@code journal} owns it; a
 * test may call {@link #doWork} instead. A round that cannot read ZooKeeper trims nothing, so in rescue mode the journal stays as it is.
 */
public final class JournalKeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JournalKeeper.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final int FORMER_IDS_KEPT = 20;
    /** Counted in ledger checks, because trimming reads all records. */
    private static final int TRIM_EVERY = 10;

    private final Journal journal;
    private final Znodes znodes;
    private final WriterFence fence;
    private final InstantSource clock;
    private final JournalLimits limits;
    private final Supplier<Set<String>> ownZnodes;
    private final ZnodeCopyReader reader;
    private ZnodeCopy znodeCopy;
    /** The ledgers of the znode copy, updated by later checks. */
    private final SortedMap<String, LedgerState> ledgers = new TreeMap<>();
    /** The ledgers that have moved most recently come last. */
    private final SequencedMap<String, LedgerState> moving = new LinkedHashMap<>();
    /** The ledger states that are on disk. */
    private Map<String, LedgerState> stored = Map.of();
    private int nextLedger;
    private boolean hasReadAll;
    /** Whether every shard has a live node. */
    private boolean isClusterWhole;
    private boolean isAfterRecovery;
    private long wholeSinceMs = Long.MAX_VALUE;
    private long trimmedAtMs;
    private long complainedAtMs;
    private volatile @Nullable Loop loop;

    /**
     * From now on the fence's transactions are recorded.
     *
     * @param ownZnodes more paths for the znode copy, of znodes that never change: the schemas of outboxes
     */
    public JournalKeeper(Journal journal, Znodes znodes, WriterFence fence, String clusterId, InstantSource clock,
            JournalLimits limits, Supplier<Set<String>> ownZnodes) {
        this.ownZnodes = ownZnodes;
        this.journal = journal;
        this.znodes = znodes;
        this.fence = fence;
        this.clock = clock;
        this.limits = limits;
        this.reader = new ZnodeCopyReader(znodes, () -> Optional.ofNullable(loop).ifPresent(Loop::wake));
        Optional<ZnodeCopy> last = journal.znodeCopy();
        this.isAfterRecovery = last.filter(old -> !old.clusterId().equals(clusterId)).isPresent();
        this.znodeCopy = new ZnodeCopy(clusterId, last.map(old -> formerIds(old, clusterId)).orElse(List.of()), 0,
                last.map(ZnodeCopy::nodes).orElse(List.of()),
                last.filter(_ -> !isAfterRecovery).map(ZnodeCopy::znodes).orElseGet(TreeMap::new),
                last.map(ZnodeCopy::beginnings).orElseGet(TreeMap::new));
        ZnodeCopyReader told = reader;
        fence.noteIn(new IntentNotes(journal, clock, clusterId, fence.instanceId(),
                ops -> ops.stream()
                        .map(ZnodeOp::path)
                        .filter(path -> !JournalPaths.isLedger(path) && !path.startsWith("/refreshes/"))
                        .forEach(told::changed)));
    }

    private static List<String> formerIds(ZnodeCopy old, String clusterId) {
        return Stream.concat(Stream.of(old.clusterId()), old.formerClusterIds().stream())
                .filter(id -> !id.equals(clusterId))
                .limit(FORMER_IDS_KEPT)
                .toList();
    }

    public void start(Loops loops) {
        Loop created = loops.create(LoopSpec.of("journal", "keeping the journal", OnFailure.STOP_NODE, limits.look())
                .startingAtOnce()
                .endingWhen(fence.rescue()::isOn), _ -> doWork());
        loop = created; // before its first step, which sets watches that wake it
        created.start();
    }

    /** One round. */
    public void doWork() {
        long nowMs = clock.millis();
        long sinceMs = wholeSinceMs;
        wholeSinceMs = Long.MAX_VALUE;
        attempt(() -> {
            refreshZnodeCopy(nowMs);
            lookAtLedgers();
            wholeSinceMs = isClusterWhole ? Math.min(sinceMs, nowMs) : Long.MAX_VALUE;
        });
        if (Math.abs(nowMs - trimmedAtMs) >= TRIM_EVERY * limits.look().toMillis()) {
            attempt(() -> trim(nowMs));
        }
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (RetriableException e) {
            LOG.debug("The journal's round is postponed: {}", e.getMessage());
        } catch (CorruptionException e) {
            // Tables go on without the journal, so this must not stop the node.
            if (Math.abs(clock.millis() - complainedAtMs) >= limits.kept().toMillis()) {
                complainedAtMs = clock.millis();
                LOG.error("The journal cannot be kept: {}", e.getMessage(), e);
            }
        }
    }

    private void refreshZnodeCopy(long nowMs) {
        Set<String> roots = reader.takeChanged();
        boolean isAll = !hasReadAll || Math.abs(nowMs - znodeCopy.takenAtMs()) >= limits.copyInterval().toMillis();
        if (isAll) {
            roots.addAll(JournalPaths.COPIED);
            roots.add(ZnodeCopyReader.NODES);
        }
        if (!Collections.disjoint(roots, JournalPaths.OF_POSITIONS)) {
            roots.addAll(JournalPaths.OF_POSITIONS);
        }
        Set<String> own = ownZnodes.get();
        if (roots.isEmpty() && znodeCopy.znodes().keySet().containsAll(own)) {
            return;
        }
        ZnodeCopy next = reader.read(znodeCopy, roots, own, isAll ? nowMs : znodeCopy.takenAtMs());
        boolean isFirst = !hasReadAll;
        hasReadAll = false; // after a failure from here on, it is no longer known what has changed
        requireSameCluster();
        if (roots.contains(ZnodeCopyReader.NODES) || roots.contains(JournalPaths.TOPOLOGY)) {
            isClusterWhole = Topologies.entered(znodes)
                    .stream()
                    .allMatch(shard -> shard.isEmptied() || !shard.liveNodes().isEmpty());
        }
        SortedMap<String, LedgerState> read = next.ledgers();
        SortedMap<String, LedgerState> beginnings = new TreeMap<>(read);
        ZnodeCopy fresh = next;
        beginnings.entrySet()
                .removeIf(
                        each -> !isAfterRecovery && !each.getValue().isRestored()
                                && !wasRestored(each.getKey(), fresh));
        next = next.withBeginnings(beginnings);
        if (isFirst || !next.equals(znodeCopy)) {
            journal.put(next);
        }
        znodeCopy = next;
        hasReadAll = true;
        isAfterRecovery = false;
        read.forEach(this::noteIfMoved);
        ledgers.keySet().retainAll(read.keySet());
        moving.keySet().retainAll(read.keySet());
        LedgerStates.advance(ledgers, read);
    }

    /** Whether a RESTORE has set the ledger's group since the last znode copy. The ledger does not show that once a consumer has taken it. */
    private boolean wasRestored(String ledger, ZnodeCopy next) {
        String group = JournalPaths.RESTORED_GROUPS + "/" + ZnodeName.escape(LedgerKey.ofPath(ledger).group());
        return next.znodes().containsKey(group) && !next.znodes().get(group).equals(znodeCopy.znodes().get(group));
    }

    /** Znodes that are deleted by hand while the session lasts must not empty the znode copy. */
    private void requireSameCluster() {
        if (!Members.readClusterId(znodes).equals(Optional.of(znodeCopy.clusterId()))) {
            throw new RetriableException("ZooKeeper does not have cluster " + znodeCopy.clusterId());
        }
    }

    /** Reads the ledgers that have moved lately, and some of the others in turn. */
    private void lookAtLedgers() {
        List<String> all = List.copyOf(ledgers.keySet());
        Set<String> paths = new TreeSet<>(moving.keySet());
        for (int i = 0; i < all.size() && paths.size() < RollbackDetector.LOOKED_AT; i++) {
            nextLedger = (nextLedger + 1) % all.size();
            paths.add(all.get(nextLedger));
        }
        SortedMap<String, LedgerState> read = RollbackDetector.read(znodes, paths);
        read.forEach(this::noteIfMoved);
        LedgerStates.advance(ledgers, read);
        if (!stored.equals(moving)) {
            journal.putSeen(znodeCopy.clusterId(), new TreeMap<>(moving));
            stored = Map.copyOf(moving);
        }
    }

    private void noteIfMoved(String path, LedgerState now) {
        LedgerState before = ledgers.get(path);
        if (before != null && LedgerStates.ORDER.compare(now, before) > 0) {
            moving.putLast(path, now);
            if (moving.size() > RollbackDetector.LOOKED_AT / 2) {
                moving.pollFirstEntry();
            }
        }
    }

    private void trim(long nowMs) {
        List<Long> spans = limits.outdated(journal.spanBytes(), nowMs, wholeSinceMs, znodeCopy.takenAtMs());
        if (!spans.isEmpty()) {
            if ((spans.getLast() + 1) * Journal.SPAN_MS > znodeCopy.takenAtMs()) { // the floor keeps only the ledgers
                hasReadAll = false;
                attempt(() -> refreshZnodeCopy(nowMs));
            }
            requireSameCluster();
            spans.forEach(journal::trim);
        }
        trimmedAtMs = nowMs;
    }

    @Override
    public void close() {
        Loop running = loop;
        if (running == null || running.stop(STOP_TIMEOUT)) {
            reader.close();
        }
    }
}

package io.millrace.storage.replica;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.commit.TruncatedOutcomeException;
import io.millrace.coordination.commit.WrittenEntry;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.zkrecovery.RescueModeException;
import io.millrace.coordination.znode.ZnodeOp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of one insert, written to disk but not committed yet. The caller commits them, which makes them visible, and must always close
 * this object, which deletes parts that are certainly not committed. Not thread-safe; owned by the inserting thread.
 */
public final class PreparedParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PreparedParts.class);

    private enum Fate {
        /** The parts are certainly not in the log, so closing deletes them. */
        ABSENT,
        /**
         * The parts are in the log, or the table's state at a known log index will show whether they were. Closing leaves them to the
         * replica.
         */
        LEFT_TO_STATE,
        /** The parts may be in the log, or their commit may still arrive. After closing, the replica finds out which. */
        UNKNOWN
    }

    /**
     * The parts that were written for one target table.
     *
     * @param appliedBefore the log index that the replica had applied before any attempt to commit these parts
     */
    record OfTarget(InsertTarget target, List<PartFact> parts, long appliedBefore) {
        OfTarget {
            parts = List.copyOf(parts);
        }

        OfTarget(InsertTarget target, List<PartFact> parts) {
            this(target, parts, target.table().view().appliedIndex());
        }

        /** Deletes the parts, now or later. Call this method only if they are certainly not in the log. */
        void discard() {
            target.table().discard(ids());
        }

        void loggedAt(long logIndex, boolean isExact) {
            if (isExact) {
                // Only an exact index is recorded, because it becomes the parts' block number. An upper bound would give them a wrong one.
                ids().forEach(part -> target.table().storage().loggedAt(part, logIndex));
            }
            target.table().comparison().committed(logIndex);
            judgeAt(logIndex);
        }

        /**
         * Lets the replica decide about the parts once it has applied this log index, and delete them unless the log named them. The caller
         * knows that no later entry can name the parts.
         */
        void judgeAt(long logIndex) {
            target.table().judgeAt(logIndex, ids());
        }

        /**
         * Lets the replica find out whether the parts were committed. Their commit may be in the log or still in flight, and is not
         * retried.
         */
        void settleLater() {
            target.table().settleLater(ids());
        }

        private List<PartId> ids() {
            return parts.stream().map(PartFact::partId).toList();
        }
    }

    private final ReplicaContext context;
    private final Duration visibleTimeout;
    private final String token;
    private List<OfTarget> targets;
    private Fate fate = Fate.ABSENT;
    private Supplier<List<ZnodeOp>> others = List::of;
    private HeldParts held = HeldParts.NONE;
    private CommitGuard guard = CommitGuard.NONE;
    private Map<BlockHash, List<TablePath>> spread = Map.of();
    /**
     * Whether the commit ended because a table was dropped. The drop deleted the log that would have shown the outcome after a lost reply,
     * so other shards are not told that their parts are certainly uncommitted.
     */
    private boolean isTableGone;
    private boolean isVisible;
    /** The outcome, once step 3 is known to have applied the commit; null before that. */
    private CommitOutcome.@Nullable Committed committed;

    PreparedParts(ReplicaContext context, Duration visibleTimeout, String token, List<OfTarget> targets) {
        this.context = context;
        this.visibleTimeout = visibleTimeout;
        this.token = token;
        this.targets = List.copyOf(targets);
    }

    /**
     * Adds operations to the commit's ZooKeeper multi; see {@link BlockCommit#others}. If there are no ledgers and no new parts, no multi
     * is applied, and so neither are these operations.
     */
    public void alsoCommit(Supplier<List<ZnodeOp>> ops) {
        others = ops;
    }

    /**
     * Adds the parts that other shards have prepared under this insert's token. Their results follow those of the local targets in the
     * outcome, and {@link #close} releases them.
     */
    public void alsoCommit(HeldParts parts) {
        held = parts;
    }

    public void guardBy(CommitGuard conditions) {
        guard = conditions;
    }

    /**
     * Makes these block hashes deduplicate across shards; see {@link BlockCommit#spread}. {@link #droppedDuplicates} ignores their targets.
     */
    public void spread(Map<BlockHash, List<TablePath>> logsByHash) {
        spread = Map.copyOf(logsByHash);
    }

    private List<OfTarget> wanted() {
        return targets.stream().filter(t -> !t.parts().isEmpty()).toList();
    }

    /**
     * Returns the log entries of the parts, for another node to commit. From now on, the parts are deleted only if that node reports that
     * the commit failed, or after this node has raised its fence and found that the log lacks them.
     */
    public List<TargetCommit> handOver() {
        fate = Fate.UNKNOWN;
        return wanted().stream().map(this::targetCommit).toList();
    }

    /**
     * Makes the parts visible (step 4) after another node has committed the entries of {@link #handOver}. It throws as {@link #commit}
     * does, and may be called again.
     */
    public void committedElsewhere(CommitOutcome.Committed outcome) {
        if (committed != null) {
            awaitVisible(wanted(), committed.targets());
        } else {
            apply(wanted(), outcome, OptionalLong.empty());
        }
    }

    /** Records that the node that got the entries of {@link #handOver} did not commit them and never will, so closing deletes the parts. */
    public void notCommitted() {
        if (fate == Fate.UNKNOWN) {
            fate = Fate.ABSENT;
        }
    }

    /**
     * Checks that the replica of every target table is open and registered, so that its parts may be committed.
     *
     * @throws RetriableException if a table cannot take rows now
     */
    public void requireRegistered() {
        requireRegistered(wanted());
    }

    /** Returns whether the replica of a target is closed. It then stays so, because a table that is attached again gets a new replica. */
    public boolean hasClosedTable() {
        return targets.stream().anyMatch(each -> each.target().table().view().phase() == ReplicaPhase.CLOSED);
    }

    /**
     * Frees the rows in memory, since the commit needs only the parts on disk. Afterwards {@link #rowCount} and {@link #droppedDuplicates}
     * find no rows.
     */
    public void forgetRows() {
        targets = targets.stream()
                .map(each -> new OfTarget(each.target().withoutRows(), each.parts(), each.appliedBefore()))
                .toList();
    }

    /** Returns whether ZooKeeper has applied the commit (step 3). That can be true even though {@link #commit} threw at a later step. */
    public boolean isCommitted() {
        return committed != null;
    }

    /** Returns whether queries on this node see the committed parts (step 4). {@link #commit} waits only a limited time for that. */
    public boolean isVisible() {
        return isVisible;
    }

    public long rowCount() {
        return targets.stream().mapToLong(t -> t.target().rows().block().rowCount()).sum();
    }

    /**
     * Commits the parts and the ledgers in one ZooKeeper transaction (step 3), and waits until the parts are visible on this node (step 4).
     * If the replica lags, the method returns after a timeout, and the parts become visible when the replica has caught up.
     *
     * @param ledgers the ledger updates, which carry this insert's token; may be empty
     * @throws RetriableException if the commit was certainly not applied; it may be called again with the same updates
     * @throws UnknownOutcomeException if the commit may have been applied; call it again with the same updates, or close this object
     */
    public CommitOutcome commit(List<LedgerAdvance> ledgers) {
        List<OfTarget> wanted = wanted();
        if (ledgers.isEmpty() && wanted.isEmpty() && held.targets().isEmpty()) {
            return new CommitOutcome.Committed(List.of(), Map.<LedgerKey, Integer> of());
        }
        if (committed != null) {
            awaitVisible(wanted, committed.targets());
            held.awaitApplied();
            return committed;
        }
        if (fate == Fate.ABSENT) {
            context.fence().rescue().requireOff();
        }
        String notRegistered = whyNotRegistered(wanted);
        // A closed replica never opens again, so a retry is useless. If an earlier attempt was applied after all, the ledgers' versions
        // keep the same messages from being committed twice.
        if (!ledgers.isEmpty()
                && wanted.stream().anyMatch(each -> each.target().table().view().phase() == ReplicaPhase.CLOSED)) {
            throw new StaleBlockException(notRegistered);
        }
        if (!notRegistered.isEmpty() && fate != Fate.ABSENT) {
            throw new UnknownOutcomeException("the outcome of an earlier attempt is unknown, and "
                    + notRegistered);
        }
        requireRegistered(wanted);
        BlockCommit commit = new BlockCommit(token, ledgers, allTargets(), others, guard.and(held), spread);
        CommitOutcome outcome;
        long startNs = context.ticker().nanoTime();
        // Set before sending, so that the parts are kept even if an Error or an unforeseen failure interrupts the commit.
        fate = Fate.UNKNOWN;
        try {
            outcome = send(commit, wanted); // step 3
        } catch (TruncatedOutcomeException e) {
            fate = Fate.LEFT_TO_STATE;
            judgeLater(wanted, e.decidedBy());
            throw e;
        } catch (SupersededException e) {
            // The outcome is unknown: the process that superseded this one may have read an earlier try of this commit in the log.
            context.faults().fault("committing insert " + token, e);
            throw e;
        } catch (RetriableException | RequestTooLargeException e) {
            fate = Fate.ABSENT;
            throw e;
        }
        return switch (outcome) {
            case CommitOutcome.Committed c -> {
                apply(wanted, c, OptionalLong.of(startNs));
                yield c;
            }
            case CommitOutcome.Duplicate d -> {
                fate = Fate.ABSENT;
                // The other shards are told even of a duplicate, because they may have to wait for a quorum.
                held.committed(d.targets().subList(wanted.size(), d.targets().size()));
                held.awaitApplied();
                yield d;
            }
            case CommitOutcome.Fenced f -> {
                fate = Fate.ABSENT;
                yield f;
            }
            case CommitOutcome.Overtaken o -> {
                fate = Fate.LEFT_TO_STATE;
                judgeLater(wanted, o.decidedBy());
                yield o;
            }
            case CommitOutcome.TableGone g -> {
                fate = Fate.ABSENT;
                isTableGone = true;
                yield g;
            }
        };
    }

    /** Sends the commit to ZooKeeper, and hands the written log entries to this node's replicas, so that these need not read them back. */
    private CommitOutcome send(BlockCommit commit, List<OfTarget> wanted) {
        Map<TablePath, TableReplica> tables = new LinkedHashMap<>();
        wanted.forEach(each -> tables.put(each.target().table().path(), each.target().table()));
        tables.values().forEach(table -> table.own().commitBegins());
        try {
            List<WrittenEntry> written = new ArrayList<>();
            CommitOutcome outcome = context.committer().commit(commit, () -> requireRegistered(wanted), written::add);
            // Keep only the entries of this node's tables. The participants in other shards apply the others.
            written.removeIf(each -> !tables.containsKey(each.table()));
            SharedBatch batch = new SharedBatch(context.store(), context.ticker(), context.threads().newSignal(),
                    written.size());
            written.forEach(each -> Objects.requireNonNull(tables.get(each.table()))
                    .own()
                    .offer(new OwnEntries.Offer(each.logIndex(), each.entry(), batch)));
            return outcome;
        } finally {
            for (TableReplica table : tables.values()) {
                table.own().commitEnded();
                table.lookSoon();
            }
        }
    }

    /**
     * Handles a commit that was applied: discards the parts of duplicates, and waits until the other parts are visible (step 4).
     *
     * @param commitStartNs when this node began the commit, for a metric; empty if another node has committed
     */
    private void apply(List<OfTarget> wanted, CommitOutcome.Committed outcome, OptionalLong commitStartNs) {
        List<TargetResult> results = outcome.targets();
        fate = Fate.LEFT_TO_STATE;
        requireNewIndexes(wanted, results);
        long committedNs = context.ticker().nanoTime();
        commitStartNs.ifPresent(startNs -> context.meters().commit.record(committedNs - startNs));
        count(wanted, results);
        discardDuplicates(wanted, results);
        for (int i = 0; i < wanted.size(); i++) {
            if (results.get(i) instanceof TargetResult.Logged logged) {
                wanted.get(i).loggedAt(logged.logIndex(), logged.isExact());
            }
        }
        committed = outcome;
        held.committed(results.subList(wanted.size(), results.size()));
        context.failpoints().reach(ReplicaFailpoints.BEFORE_VISIBLE);
        awaitVisible(wanted, results); // step 4
        held.awaitApplied();
        if (!wanted.isEmpty()) {
            context.meters().apply.record(context.ticker().nanoTime() - committedNs);
        }
        context.failpoints().reach(ReplicaFailpoints.AFTER_VISIBLE);
    }

    private List<TargetCommit> allTargets() {
        return Stream.concat(wanted().stream().map(this::targetCommit), held.targets().stream()).toList();
    }

    /**
     * Returns the result of each target, local or in another shard, by its view path. The map is empty unless the rows are known to be
     * stored. One result for each path is enough, because all shards agree on whether a block is a duplicate.
     */
    public Map<String, TargetResult> resultsByViewPath(CommitOutcome outcome) {
        List<? extends TargetResult> results = outcome.targets();
        List<TargetCommit> all = allTargets();
        Map<String, TargetResult> byViewPath = new HashMap<>();
        for (int i = 0; i < results.size(); i++) {
            byViewPath.putIfAbsent(all.get(i).entry().viewPath(), results.get(i));
        }
        return byViewPath;
    }

    /**
     * Returns the rows that the commit skipped as duplicates, but whose table partitions have been dropped since the original insert. The
     * caller must insert these rows separately.
     */
    public List<InsertTarget> droppedDuplicates(CommitOutcome outcome) {
        List<? extends TargetResult> results = outcome.targets();
        List<OfTarget> wanted = wanted();
        List<InsertTarget> missing = new ArrayList<>();
        for (int i = 0; i < Math.min(results.size(), wanted.size()); i++) {
            InsertTarget target = wanted.get(i).target();
            if (results.get(i) instanceof TargetResult.AlreadyThere there
                    && !spread.containsKey(target.hash().orElseThrow())) {
                there.droppedPartitions().forEach(partition -> target.only(partition).ifPresent(missing::add));
            }
        }
        return missing;
    }

    /** The parts that were written for one target, and whether the commit added them to the table or found them to be a duplicate. */
    public record Placed(TableReplica table, String viewPath, List<PartId> parts, TargetResult result) {}

    /** Returns the parts and the result of each local target. The list is empty unless the outcome says that the rows are stored. */
    public List<Placed> placed(CommitOutcome outcome) {
        List<? extends TargetResult> results = outcome.targets();
        List<OfTarget> wanted = wanted();
        return IntStream.range(0, Math.min(results.size(), wanted.size()))
                .mapToObj(i -> new Placed(wanted.get(i).target().table(), wanted.get(i).target().viewPath(),
                        wanted.get(i).ids(), results.get(i)))
                .toList();
    }

    public String token() {
        return token;
    }

    /**
     * Puts the node into rescue mode and throws if ZooKeeper gave a new entry an index that the replica had already applied. The replica
     * would never apply such an entry, so the insert must not be acknowledged.
     */
    private void requireNewIndexes(List<OfTarget> wanted, List<TargetResult> results) {
        for (int i = 0; i < wanted.size(); i++) {
            OfTarget target = wanted.get(i);
            if (results.get(i) instanceof TargetResult.Logged(long index, _) && index <= target.appliedBefore()) {
                RescueModeException rescue = context.fence()
                        .rescue()
                        .enter("ZooKeeper gave a new entry of " + target.target().table().path() + " the index " + index
                                + ", although this node has applied that log up to " + target.appliedBefore());
                throw new UnknownOutcomeException(String.valueOf(rescue.getMessage()), rescue);
            }
        }
    }

    private void count(List<OfTarget> wanted, List<TargetResult> results) {
        for (int i = 0; i < wanted.size(); i++) {
            if (results.get(i) instanceof TargetResult.Logged) {
                for (PartFact part : wanted.get(i).parts()) {
                    context.meters().blocks.increment();
                    context.meters().rows.add(part.rowCount());
                    context.meters().bytes.add(part.sizeBytes());
                }
            }
        }
    }

    /** Whether some table gets parts, on this node or in another shard. */
    public boolean hasTargets() {
        return !wanted().isEmpty() || !held.targets().isEmpty();
    }

    private static void judgeLater(List<OfTarget> wanted, Map<TablePath, Long> decidedBy) {
        for (OfTarget target : wanted) {
            Long logIndex = decidedBy.get(target.target().table().path());
            if (logIndex != null) {
                target.judgeAt(logIndex);
            } else {
                target.settleLater(); // this target had the block already, and was left out of the commit
            }
        }
    }

    /**
     * Throws a RetriableException unless the replica of every target can take rows. A replica that is not registered under its path yet, or
     * no longer, must not write to whatever log is at that path. Also, when a table is attached again, its prepared parts are judged by the
     * log of that moment, so no commit may follow. A stranded replica, which may never reach the end of its log, might never show the rows.
     */
    private static void requireRegistered(List<OfTarget> wanted) {
        String why = whyNotRegistered(wanted);
        if (!why.isEmpty()) {
            throw new RetriableException(why);
        }
    }

    /** Returns why a target's replica cannot take rows, or an empty string if all of them can. */
    private static String whyNotRegistered(List<OfTarget> wanted) {
        for (OfTarget t : wanted) {
            ReplicaSummary view = t.target().table().view();
            boolean isIn = view.phase() == ReplicaPhase.FOLLOWING || view.phase() == ReplicaPhase.CLONING;
            if (!isIn || t.target().table().standing().isStranded()) {
                return "table at " + t.target().table().path() + " cannot take rows, it is " + view.phase()
                        + (view.lastError().isEmpty() ? "" : ": " + view.lastError());
            }
        }
        return "";
    }

    private TargetCommit targetCommit(OfTarget t) {
        InsertTarget target = t.target();
        return new TargetCommit(target.table().position(),
                new LogEntry.PartsAdded(token, target.table().replica(), target.viewPath(),
                        target.viewVersion(), target.hash(), t.parts()));
    }

    private static void discardDuplicates(List<OfTarget> wanted, List<TargetResult> results) {
        for (int i = 0; i < wanted.size(); i++) {
            if (results.get(i) instanceof TargetResult.AlreadyThere) {
                wanted.get(i).discard();
            }
        }
    }

    private void awaitVisible(List<OfTarget> wanted, List<TargetResult> results) {
        Deadline deadline = Deadline.after(context.ticker(), visibleTimeout);
        List<String> late = new ArrayList<>();
        for (int i = 0; i < wanted.size(); i++) {
            if (results.get(i) instanceof TargetResult.Logged logged) {
                TableReplica table = wanted.get(i).target().table();
                if (!table.awaitApplied(logged.logIndex(), deadline)) {
                    late.add(table.path() + " at " + logged.logIndex());
                }
            }
        }
        isVisible = late.isEmpty();
        if (!isVisible) {
            requireStillLogged(wanted);
            if (deadline.isPassed()) { // otherwise the wait ended because a table was closed
                LOG.warn("Insert {} is committed, but not yet visible here after {} ms: {}", token,
                        visibleTimeout.toMillis(), late);
            }
        }
    }

    /**
     * Checks that ZooKeeper still has a commit that this node has not applied yet, and enters rescue mode if not. Only ZooKeeper knows of
     * such a commit, so the rows would never appear if ZooKeeper were restored without it.
     */
    private void requireStillLogged(List<OfTarget> wanted) {
        try {
            context.fence()
                    .rescue()
                    .enterIfFound(context.znodes(), () -> context.fence()
                            .readSettled(() -> wanted.stream()
                                    .flatMap(each -> each.target().table().comparison().lostCommit().stream())
                                    .findFirst()));
        } catch (RetriableException | SupersededException e) {
            throw new UnknownOutcomeException("ZooKeeper took the commit, but was lost before this node could show the"
                    + " rows: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes the parts if they are certainly not committed. If the outcome is unknown, the replicas keep the parts until their logs
     * decide.
     */
    @Override
    public void close() {
        held.release(fate == Fate.ABSENT && !isTableGone);
        switch (fate) {
            case ABSENT -> targets.forEach(OfTarget::discard);
            case UNKNOWN -> {
                context.committer().forget(token);
                targets.forEach(OfTarget::settleLater);
            }
            case LEFT_TO_STATE -> {
            }
        }
    }
}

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

/** The parts of one insert: written, but not committed yet. Owned by the inserting thread. */
public final class PreparedParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PreparedParts.class);

    private enum Fate {
        /** Certainly not in the log. */
        ABSENT,
        /** In the log; or the table's state at a known index decides. */
        LEFT_TO_STATE,
        /** Perhaps in the log. */
        UNKNOWN
    }

    /**
     * The parts of one target.
     *
     * @param appliedBefore the table's applied index before any commit of them
     */
    record OfTarget(InsertTarget target, List<PartFact> parts, long appliedBefore) {
        OfTarget {
            parts = List.copyOf(parts);
        }

        OfTarget(InsertTarget target, List<PartFact> parts) {
            this(target, parts, target.table().view().appliedIndex());
        }

        /** Removes the parts, now or later; only when the log certainly does not name them. */
        void discard() {
            target.table().discard(ids());
        }

        void loggedAt(long logIndex, boolean isExact) {
            if (isExact) { // an upper bound must not become a block number
                ids().forEach(part -> target.table().storage().loggedAt(part, logIndex));
            }
            target.table().comparison().committed(logIndex);
            judgeAt(logIndex);
        }

        /** The log names them at this index or below, or never will. */
        void judgeAt(long logIndex) {
            target.table().judgeAt(logIndex, ids());
        }

        /** The commit may be in the log or still arrive, and is not retried. */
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
    /** A drop deletes the log that would have shown the outcome after a lost reply. */
    private boolean isTableGone;
    private boolean isVisible;
    /** Once step 3 of the commit is done. */
    private CommitOutcome.@Nullable Committed committed;

    PreparedParts(ReplicaContext context, Duration visibleTimeout, String token, List<OfTarget> targets) {
        this.context = context;
        this.visibleTimeout = visibleTimeout;
        this.token = token;
        this.targets = List.copyOf(targets);
    }

    /** See {@link BlockCommit#others}. They are not applied if there are no ledgers and no new parts. */
    public void alsoCommit(Supplier<List<ZnodeOp>> ops) {
        others = ops;
    }

    /** They have this insert's token. Their results follow those of the own targets, and {@link #close} releases them. */
    public void alsoCommit(HeldParts parts) {
        held = parts;
    }

    public void guardBy(CommitGuard conditions) {
        guard = conditions;
    }

    /** See {@link BlockCommit#spread}. {@link #droppedDuplicates} leaves these out. */
    public void spread(Map<BlockHash, List<TablePath>> logsByHash) {
        spread = Map.copyOf(logsByHash);
    }

    private List<OfTarget> wanted() {
        return targets.stream().filter(t -> !t.parts().isEmpty()).toList();
    }

    /** Names the log entries for another node to commit. From now on only that node's answer, or a raised fence, removes the parts. */
    public List<TargetCommit> handOver() {
        fate = Fate.UNKNOWN;
        return wanted().stream().map(this::targetCommit).toList();
    }

    /** Step 4 after {@link #handOver}. Throws as {@link #commit}, and may be called again. */
    public void committedElsewhere(CommitOutcome.Committed outcome) {
        if (committed != null) {
            awaitVisible(wanted(), committed.targets());
        } else {
            apply(wanted(), outcome, OptionalLong.empty());
        }
    }

    /** After {@link #handOver}: the commit is not applied, and never will be. */
    public void notCommitted() {
        if (fate == Fate.UNKNOWN) {
            fate = Fate.ABSENT;
        }
    }

    /** @throws RetriableException a table cannot take rows now */
    public void requireRegistered() {
        requireRegistered(wanted());
    }

    /** Frees the rows; the commit needs only the parts. {@link #rowCount} and {@link #droppedDuplicates} find none from now on. */
    public void forgetRows() {
        targets = targets.stream()
                .map(each -> new OfTarget(each.target().withoutRows(), each.parts(), each.appliedBefore()))
                .toList();
    }

    /** Whether step 3 is done, although {@link #commit} may have thrown after it. */
    public boolean isCommitted() {
        return committed != null;
    }

    /** Whether step 4 is done too. {@link #commit} does not wait for that for ever. */
    public boolean isVisible() {
        return isVisible;
    }

    public long rowCount() {
        return targets.stream().mapToLong(t -> t.target().rows().block().rowCount()).sum();
    }

    /**
     * Steps 3 and 4. When it is known to be applied, the parts are visible on this node before this returns, unless the replica
     * lags; then they become visible as soon as it has caught up.
     *
     * @param ledgers advances that carry this insert's token; may be empty
     * @throws RetriableException certainly not applied; may be called again with the same advances
     * @throws UnknownOutcomeException perhaps applied; call again with the same advances, or close it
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
        // A closed replica never opens again. Should an earlier attempt be applied, the ledgers' versions keep the next block out.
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
        fate = Fate.UNKNOWN; // also if an error or an unforeseen failure interrupts the commit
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
                held.committed(d.targets().subList(wanted.size(), d.targets().size())); // they may wait for a quorum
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

    /** Commits, and offers the entries to the replicas here. */
    private CommitOutcome send(BlockCommit commit, List<OfTarget> wanted) {
        Map<TablePath, TableReplica> tables = new LinkedHashMap<>();
        wanted.forEach(each -> tables.put(each.target().table().path(), each.target().table()));
        tables.values().forEach(table -> table.own().commitBegins());
        try {
            List<WrittenEntry> written = new ArrayList<>();
            CommitOutcome outcome = context.committer().commit(commit, () -> requireRegistered(wanted), written::add);
            // Another node holds the parts of the other entries.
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

    /** @param commitStartNs empty if another node has committed */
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

    /** The results of all targets, also remote ones; empty unless the rows are known to be stored. All shards agree on a duplicate. */
    public Map<String, TargetResult> resultsByViewPath(CommitOutcome outcome) {
        List<? extends TargetResult> results = outcome.targets();
        List<TargetCommit> all = allTargets();
        Map<String, TargetResult> byViewPath = new HashMap<>();
        for (int i = 0; i < results.size(); i++) {
            byViewPath.putIfAbsent(all.get(i).entry().viewPath(), results.get(i));
        }
        return byViewPath;
    }

    /** The rows that a commit left out as duplicates although they were dropped since. They need an insert of their own. */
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

    /** What a commit did with the parts of one target. */
    public record Placed(TableReplica table, String viewPath, List<PartId> parts, TargetResult result) {}

    /** Empty unless the rows are known to be in their tables. */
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

    /** An entry at an index that was applied before would never be applied, so its insert must not be acknowledged. */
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

    private static void judgeLater(List<OfTarget> wanted, Map<TablePath, Long> decidedBy) {
        for (OfTarget target : wanted) {
            Long logIndex = decidedBy.get(target.target().table().path());
            if (logIndex != null) {
                target.judgeAt(logIndex);
            } else {
                target.settleLater(); // it had the block before, and was left out
            }
        }
    }

    /**
     * A table that is not registered under its path yet, or no longer, must not write to whatever log is there; and when it is attached
     * again, what was prepared before is judged by what the log has then. One that is stranded would never show the rows.
     */
    private static void requireRegistered(List<OfTarget> wanted) {
        String why = whyNotRegistered(wanted);
        if (!why.isEmpty()) {
            throw new RetriableException(why);
        }
    }

    /** Empty if all are registered. */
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
            if (deadline.isPassed()) { // else a table was closed
                LOG.warn("Insert {} is committed, but not yet visible here after {} ms: {}", token,
                        visibleTimeout.toMillis(), late);
            }
        }
    }

    /** Only ZooKeeper knows of a commit that is not applied here. If ZooKeeper comes back without it, the rows will never show. */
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

    /** Removes what was written when the log certainly does not name it; when that is not known, leaves it to the replicas. */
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

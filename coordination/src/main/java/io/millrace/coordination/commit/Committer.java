package io.millrace.coordination.commit;

import io.millrace.coordination.commit.BlockWrite.Role;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeConflictException.Kind;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Commits blocks of rows in ZooKeeper, each in one multi, and appends other changes to the logs of tables. A process has one instance.
 * Thread-safe; each call blocks its thread.
 *
 * <p>The committer keeps log heads and commits with an unknown outcome in memory only. Losing them harms nothing that is committed.
 * However, a commit that has neither Kafka offsets nor a block hash must not be repeated after a restart, because nothing would recognise
 * the repeat. After a restart, the log shows whether such a commit was applied.
 */
public final class Committer {
    private static final Duration CONFLICT_PAUSE = Duration.ofMillis(2);
    private static final Duration READ_PAUSE = Duration.ofMillis(20);

    private final Znodes znodes;
    private final WriterFence fence;
    private final Duration timeout;
    private final Failpoints failpoints;
    private final LogHeads heads;
    private final LogSearch search;
    /** Commits whose outcome was reported to the caller as unknown, by token. */
    private final Map<String, Unresolved> unresolved = new ConcurrentHashMap<>();

    /**
     * What a later call needs to find out whether a commit was applied: the log index above which to search in each table, the targets that
     * were found to have the block already, and the log heads that the commit checked.
     */
    private record Unresolved(Map<TablePath, Long> lowerBounds, List<@Nullable TargetResult> results,
            Map<TablePath, Versioned<LogHead>> heads) {}

    /**
     * Creates the committer of this process.
     *
     * @param timeout how long one call keeps trying, over all of its attempts
     */
    public Committer(Znodes znodes, WriterFence fence, Duration timeout, Failpoints failpoints) {
        this.znodes = znodes;
        this.fence = fence;
        this.timeout = timeout;
        this.failpoints = failpoints;
        this.heads = new LogHeads(znodes);
        this.search = new LogSearch(znodes);
    }

    /** Discards what is remembered about a commit with an unknown outcome. Call this method when the commit will never be retried. */
    public void forget(String token) {
        unresolved.remove(token);
    }

    /**
     * Commits a block to all of its target tables and advances its Kafka offsets in ZooKeeper, atomically.
     *
     * @throws RetriableException if the commit was not applied and no attempt can still be; the same commit may be tried again
     * @throws UnknownOutcomeException if the outcome is still unknown after the timeout. Delete nothing, and call again with the same
     *     commit
     * @throws io.millrace.coordination.fence.SupersededException if a newer run of this node has started. That run finds out whether the
     *     commit was applied, and this process must stop
     * @throws io.millrace.coordination.failure.RequestTooLargeException if the commit is too large for ZooKeeper and was not applied; split
     *     the block
     */
    public CommitOutcome commit(BlockCommit commit) {
        return commit(commit, () -> {
        });
    }

    /**
     * Commits a block like {@link #commit(BlockCommit)}, and runs a callback before each attempt.
     *
     * @param beforeEachTry runs when no earlier attempt is in flight. It can end the call by throwing a RetriableException
     */
    public CommitOutcome commit(BlockCommit commit, Runnable beforeEachTry) {
        return commit(commit, beforeEachTry, _ -> {});
    }

    /**
     * Commits a block like {@link #commit(BlockCommit, Runnable)}, and reports the log entries that were written.
     *
     * @param onWritten receives each entry before the call returns. It is not called if ZooKeeper's reply, which has the indexes, was lost
     */
    public CommitOutcome commit(BlockCommit commit, Runnable beforeEachTry, Consumer<WrittenEntry> onWritten) {
        return new BlockCall(commit, beforeEachTry, onWritten).run();
    }

    /**
     * Appends an entry other than an insert, such as a merge or a schema change, to a table's log.
     *
     * @throws RetriableException if the change was not applied and no attempt can still be
     * @throws UnknownOutcomeException if the outcome is still unknown after the timeout; call again with the same change
     */
    public ChangeOutcome append(TableChange change) {
        Deadline deadline = deadline();
        String token = change.entry().token();
        Unresolved asked = unresolved.get(token);
        long lowerBound;
        try {
            lowerBound = asked != null ? asked.lowerBounds().getOrDefault(change.table(), TableLog.START)
                    : search.lowerBound(change.after());
        } catch (TableGoneException e) {
            return new ChangeOutcome.TableGone();
        }
        try {
            if (asked != null) {
                Optional<Long> found = fence.settle(() -> ChangeWrite.find(change, lowerBound, search), deadline);
                if (found.isPresent()) {
                    return appended(change, found.get());
                }
            }
            ChangeOutcome outcome = appendOnce(change, lowerBound, deadline);
            unresolved.remove(token);
            return outcome;
        } catch (UnknownOutcomeException e) {
            unresolved.put(token, new Unresolved(Map.of(change.table(), lowerBound), List.of(), Map.of()));
            throw e;
        } catch (RetriableException e) {
            unresolved.remove(token);
            throw e;
        }
    }

    private ChangeOutcome appendOnce(TableChange change, long lowerBound, Deadline deadline) {
        Set<String> missingHashes = new HashSet<>();
        while (true) {
            Optional<Versioned<LogHead>> head = heads.head(change.after()).filter(change.after()::isIn);
            if (head.isEmpty()) {
                return new ChangeOutcome.TableGone();
            }
            ChangeWrite write = new ChangeWrite(change, head.get(), missingHashes, lowerBound, search, failpoints);
            try {
                return appended(change, fence.write(write, deadline));
            } catch (ZnodeConflictException e) {
                switch (write.role(e.opIndex())) {
                    case HEAD, ENTRY -> heads.forget(change.table());
                    case STRUCTURE -> {
                        return new ChangeOutcome.StructureMoved(e.path());
                    }
                    case SCHEMA -> {
                        return new ChangeOutcome.SchemaMoved();
                    }
                    // The block hash is deleted already, so the next attempt does not try to delete it.
                    case HASH -> missingHashes.add(e.path());
                }
                requireTime(deadline, e);
            }
        }
    }

    private ChangeOutcome appended(TableChange change, long logIndex) {
        failpoints.reach(CommitFailpoints.AFTER_CHANGE);
        unresolved.remove(change.entry().token());
        return new ChangeOutcome.Appended(logIndex);
    }

    private Deadline deadline() {
        return Deadline.after(fence.ticker(), timeout);
    }

    /**
     * Pauses briefly before the next attempt, so that a lagging ZooKeeper server is not asked in a tight loop. Throws a RetriableException
     * if the deadline leaves no time for another attempt.
     */
    private static void requireTime(Deadline deadline, RuntimeException cause) {
        if (!Retry.every(CONFLICT_PAUSE).pause(deadline)) {
            throw new RetriableException("not applied within the deadline", cause);
        }
    }

    /** The state of one call of {@code commit}, over all of its attempts. Used only by the calling thread. */
    private final class BlockCall {
        private final BlockCommit commit;
        private final Runnable beforeEachTry;
        private final Consumer<WrittenEntry> onWritten;
        private final Deadline deadline = deadline();
        /** For each target, the finding that it has the block already, or null if the target is still to get the block. */
        private List<@Nullable TargetResult> results;
        private final Map<TablePath, Long> lowerBounds = new HashMap<>();
        private final Map<TablePath, Versioned<LogHead>> usedHeads = new HashMap<>();
        private SpreadHashes spread = SpreadHashes.NONE;
        private ScopeDetail detail = ScopeDetail.FULL;

        BlockCall(BlockCommit commit, Runnable beforeEachTry, Consumer<WrittenEntry> onWritten) {
            this.onWritten = onWritten;
            this.commit = commit;
            this.beforeEachTry = beforeEachTry;
            this.results = new ArrayList<>(Collections.nCopies(commit.targets().size(), null));
        }

        CommitOutcome run() {
            Unresolved asked = unresolved.get(commit.token());
            try {
                if (asked != null) {
                    lowerBounds.putAll(asked.lowerBounds());
                    usedHeads.putAll(asked.heads());
                    results = new ArrayList<>(asked.results());
                    return resolveThenCommit();
                }
                for (TargetCommit target : commit.targets()) {
                    var _ = headOf(target.after()); // throws if another table has the path now, and keeps the head for a later search
                    lowerBounds.computeIfAbsent(target.table(), _ -> search.lowerBound(target.after()));
                }
                return commitOnce();
            } catch (TableGoneException e) {
                return new CommitOutcome.TableGone(goneTables());
            } catch (TruncatedOutcomeException e) {
                if (commit.ledgers().isEmpty()) {
                    unresolved.put(commit.token(), new Unresolved(lowerBounds, results, usedHeads));
                    throw e;
                }
                // Other consumers have taken over the topic partitions and written their offsets since. Those offsets are right whether or
                // not this commit was applied.
                unresolved.remove(commit.token());
                Set<LedgerKey> moved = new HashSet<>();
                commit.ledgers().forEach(advance -> moved.add(advance.key()));
                return new CommitOutcome.Overtaken(moved, e.decidedBy());
            } catch (UnknownOutcomeException e) {
                unresolved.put(commit.token(), new Unresolved(lowerBounds, results, usedHeads));
                throw e;
            } catch (RetriableException e) {
                unresolved.remove(commit.token());
                throw e;
            }
        }

        /**
         * Retries a commit whose earlier call ended with an unknown outcome. The log is searched first, because the entries may already be
         * there.
         */
        private CommitOutcome resolveThenCommit() {
            Optional<List<TargetResult.Logged>> found = find();
            unresolved.remove(commit.token());
            return found.isPresent() ? committed(found.get()) : commitOnce();
        }

        private CommitOutcome commitOnce() {
            while (true) {
                lookAtOtherShards();
                for (int target = 0; target < results.size(); target++) {
                    if (results.get(target) instanceof TargetResult.AlreadyThere earlier) {
                        commit.guard().skips(target, earlier);
                    }
                }
                if (commit.ledgers().isEmpty() && !results.contains(null)) {
                    return committed(List.of());
                }
                BlockWrite write = write(this::headOf);
                try {
                    List<TargetResult.Logged> indexes = fence.write(write, deadline);
                    failpoints.reach(CommitFailpoints.AFTER_MULTI);
                    write.written(indexes).forEach(onWritten);
                    return committed(indexes);
                } catch (RequestTooLargeException e) {
                    detail = detail.less(commit).orElseThrow(() -> e);
                } catch (ZnodeConflictException e) {
                    Optional<CommitOutcome> outcome = switch (write.role(e.opIndex())) {
                        case Role.Ledger _ -> Optional.of(fencedOrCommitted());
                        case Role.Head head -> forget(head.target());
                        case Role.Entry entry -> forget(entry.target());
                        case Role.Block block -> duplicateOrCommitted(block, e);
                        case Role.LeftOut leftOut -> wantAgain(leftOut);
                        case Role.Other _ -> {
                            commit.guard().failed(e.path());
                            yield Optional.empty();
                        }
                    };
                    if (outcome.isPresent()) {
                        return outcome.get();
                    }
                    requireTime(deadline, e);
                }
            }
        }

        private void lookAtOtherShards() {
            spread = SpreadHashes.read(znodes, commit.spread(), commit.token());
            for (int i = 0; i < results.size(); i++) {
                Optional<BlockHash> hash = commit.targets().get(i).hash().filter(commit.spread()::containsKey);
                if (hash.isPresent()) {
                    SpreadHashes.Witness witness = spread.found().get(hash.get());
                    results.set(i, witness == null ? null : witness.result());
                }
            }
        }

        /**
         * Searches for the log entries of this commit, and returns their indexes if it was applied. The search uses the log heads of the
         * earlier attempt. Reading them again could fail, and the caller would take that failure to mean that the commit was not applied.
         */
        private Optional<List<TargetResult.Logged>> find() {
            BlockWrite sent = write(known -> Objects.requireNonNull(usedHeads.get(known.table())));
            return fence.settle(sent::find, deadline);
        }

        private Versioned<LogHead> headOf(LogPosition known) {
            TablePath table = known.table();
            Versioned<LogHead> head = heads.head(known).orElseThrow(() -> new TableGoneException(table));
            if (!known.isIn(head)) {
                throw new StaleBlockException("the table at " + table + " was dropped, and another has its path");
            }
            usedHeads.put(table, head);
            return head;
        }

        private BlockWrite write(Function<LogPosition, Versioned<LogHead>> headOf) {
            return new BlockWrite(commit, results, spread, detail, headOf, lowerBounds, search,
                    znodes::read, beforeEachTry, failpoints);
        }

        private Optional<CommitOutcome> forget(TargetCommit target) {
            heads.forget(target.table());
            return Optional.empty();
        }

        /**
         * Makes the next attempt write the block to a target that was skipped as a duplicate. The target's block hash has disappeared since
         * it was found, because the hash left the deduplication window or the block's rows were dropped.
         */
        private Optional<CommitOutcome> wantAgain(Role.LeftOut leftOut) {
            results.set(leftOut.targetIndex(), null);
            return Optional.empty();
        }

        /**
         * Returns whether the commit was fenced or applied, after a ledger (the znode with a topic partition's offset) did not have the
         * expected version. If a ledger carries this commit's token, an earlier attempt was applied. Otherwise another consumer has taken
         * the topic partition over, and the outcome is {@code Fenced}.
         */
        private CommitOutcome fencedOrCommitted() {
            Set<LedgerKey> moved = new HashSet<>();
            for (LedgerAdvance advance : commit.ledgers()) {
                String path = advance.key().path();
                Optional<Znode> ledger = readSettled(path);
                if (ledger.isPresent()
                        && LedgerState.decode(ledger.get().text(), path).token().equals(commit.token())) {
                    return appliedBefore();
                }
                if (ledger.isEmpty() || ledger.get().version() != advance.expectedVersion()) {
                    moved.add(advance.key());
                }
            }
            if (moved.isEmpty()) {
                throw new RetriableException(
                        "the ZooKeeper server lags behind the ledgers of commit " + commit.token());
            }
            return new CommitOutcome.Fenced(moved);
        }

        private Optional<CommitOutcome> duplicateOrCommitted(Role.Block block, ZnodeConflictException e) {
            if (e.kind() == Kind.NO_NODE) {
                return forget(block.target());
            }
            String path = e.path();
            Optional<Znode> existing = readSettled(path);
            if (existing.isEmpty()) {
                // The block hash was deleted since the conflict, or this ZooKeeper server does not see it yet. Try again.
                return Optional.empty();
            }
            BlockRecord found = BlockRecord.decode(existing.get().text(), path);
            if (found.token().equals(commit.token())) {
                return Optional.of(appliedBefore());
            }
            results.set(block.targetIndex(), new TargetResult.AlreadyThere(found.token(), found.dropped()));
            return Optional.empty();
        }

        /**
         * Returns the successful outcome of a commit that an earlier attempt has applied, as its token in the znode of an offset or a block
         * hash proves. The indexes of its entries are not known, so each log is searched from its start.
         */
        private CommitOutcome appliedBefore() {
            lowerBounds.replaceAll((_, _) -> TableLog.START);
            for (int i = 0; i < results.size(); i++) {
                TargetCommit target = commit.targets().get(i);
                if (results.get(i) == null && target.hash().isPresent()) {
                    String path = BlockRecord.path(target.table(), target.hash().get());
                    int at = i;
                    readSettled(path).map(block -> BlockRecord.decode(block.text(), path))
                            .filter(found -> !found.token().equals(commit.token()))
                            .ifPresent(found -> results.set(at,
                                    new TargetResult.AlreadyThere(found.token(), found.dropped())));
                }
            }
            return committed(find()
                    .orElseThrow(() -> new UnknownOutcomeException(
                            "commit " + commit.token()
                                    + " was applied, but its log entries are gone or not visible yet")));
        }

        private Optional<Znode> readSettled(String path) {
            return Retry.every(READ_PAUSE)
                    .call(deadline, List.of(RetriableException.class), () -> fence.readSettled(() -> znodes.read(path)),
                            (last, _) -> last);
        }

        private CommitOutcome committed(List<TargetResult.Logged> indexes) {
            unresolved.remove(commit.token());
            Map<LedgerKey, Integer> versions = new HashMap<>();
            commit.ledgers().forEach(advance -> versions.put(advance.key(), advance.nextVersion()));
            List<TargetResult> targets = new ArrayList<>();
            List<TargetResult.AlreadyThere> there = new ArrayList<>();
            int next = 0;
            for (TargetResult result : results) {
                if (result instanceof TargetResult.AlreadyThere duplicate) {
                    there.add(duplicate);
                    targets.add(duplicate);
                } else {
                    targets.add(indexes.get(next++));
                }
            }
            boolean isDuplicate = !targets.isEmpty() && there.size() == targets.size();
            return isDuplicate ? new CommitOutcome.Duplicate(there, versions)
                    : new CommitOutcome.Committed(targets, versions);
        }

        private Set<TablePath> goneTables() {
            Set<TablePath> gone = new HashSet<>();
            for (TargetCommit target : commit.targets()) {
                heads.forget(target.table());
                if (heads.head(target.after()).isEmpty()) {
                    gone.add(target.table());
                }
            }
            if (gone.isEmpty()) {
                throw new RetriableException("a target's table was gone and is there again: commit " + commit.token());
            }
            return gone;
        }
    }
}

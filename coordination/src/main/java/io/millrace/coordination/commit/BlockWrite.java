package io.millrace.coordination.commit;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.CommitScope;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the ZooKeeper multi that commits a block to its target tables, and finds out after a lost reply whether the multi was applied.
 * Only the <i>wanted</i> targets get a log entry: those that have not been found to have the block already.
 *
 * <p>The result is the log index of each wanted target's entry, in order. If an entry was truncated from its log before it could be found,
 * the result holds an upper bound of its index. An instance is used by one call on one thread.
 */
final class BlockWrite implements FencedWrite<List<TargetResult.Logged>> {
    /**
     * The purpose of an operation in the multi. When ZooKeeper reports which operation failed, the role tells the committer how to react.
     */
    sealed interface Role {
        record Ledger(LedgerAdvance advance) implements Role {}

        record Head(TargetCommit target) implements Role {}

        record Block(int targetIndex, TargetCommit target) implements Role {}

        record Entry(TargetCommit target) implements Role {}

        /**
         * Checks that a target that is skipped as a duplicate still has the block's hash at the moment when the other targets get the
         * block.
         */
        record LeftOut(int targetIndex) implements Role {}

        /** An operation from {@link BlockCommit#others}, from the commit's guard, or from {@link SpreadHashes}. */
        record Other() implements Role {}
    }

    private static final int ANY_VERSION = -1;

    private final BlockCommit commit;
    private final List<TargetCommit> wanted = new ArrayList<>();
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<Integer> generations = new ArrayList<>();
    private final List<ZnodeOp> ops = new ArrayList<>();
    private final List<Role> roles = new ArrayList<>();
    private final Map<TablePath, Versioned<LogHead>> heads = new HashMap<>();
    private final Map<TablePath, Long> lowerBounds;
    private final LogSearch search;
    private final Function<String, Optional<Znode>> reader;
    private final Runnable beforeEachTry;
    private final Failpoints failpoints;
    /** How many checks of the guard come before {@link #ops} in the transaction. */
    private int leadingCount;
    private boolean isAnswered;

    /**
     * Builds the ZooKeeper operations that advance the block's Kafka offsets and add its parts to the log of each target table.
     *
     * @param results for each target of the commit, the earlier finding that it has the block already, or null if it is to get the block
     * @param headOf returns the log head of a table, and throws if the table is gone
     */
    BlockWrite(BlockCommit commit, List<@Nullable TargetResult> results, SpreadHashes spread, ScopeDetail detail,
            Function<LogPosition, Versioned<LogHead>> headOf, Map<TablePath, Long> lowerBounds, LogSearch search,
            Function<String, Optional<Znode>> reader, Runnable beforeEachTry, Failpoints failpoints) {
        this.commit = commit;
        this.lowerBounds = lowerBounds;
        this.search = search;
        this.reader = reader;
        this.beforeEachTry = beforeEachTry;
        this.failpoints = failpoints;
        for (LedgerAdvance advance : commit.ledgers()) {
            add(new Role.Ledger(advance), new ZnodeOp.SetData(advance.key().path(), advance.next().encode(),
                    advance.expectedVersion()));
        }
        List<CommitScope> scopes = detail.scopes(commit.ledgers(),
                IntStream.range(0, results.size())
                        .filter(i -> results.get(i) == null)
                        .mapToObj(commit.targets()::get)
                        .toList());
        for (int i = 0; i < commit.targets().size(); i++) {
            TargetCommit target = commit.targets().get(i);
            TablePath table = target.table();
            if (results.get(i) != null) {
                BlockHash hash = target.hash().orElseThrow();
                SpreadHashes.Witness witness = spread.found().get(hash);
                add(new Role.LeftOut(i),
                        new ZnodeOp.Check(witness != null ? witness.path() : BlockRecord.path(table, hash),
                                ANY_VERSION));
                continue;
            }
            Versioned<LogHead> head = heads.computeIfAbsent(table, _ -> headOf.apply(target.after()));
            LogEntry entry = target.entry().with(scopes.get(wanted.size()));
            wanted.add(target);
            entries.add(entry);
            generations.add(head.value().generation());
            add(new Role.Head(target), new ZnodeOp.Check(table.log(), head.version()));
            if (target.hash().isPresent()) {
                add(new Role.Block(i, target), new ZnodeOp.Create(BlockRecord.path(table, target.hash().get()),
                        commit.recordOf(target).encode(), CreateMode.PERSISTENT));
            }
            add(new Role.Entry(target), new ZnodeOp.Create(
                    head.value().directory(table) + "/" + LogIndexes.ENTRY_PREFIX, LogEntryCodec.encode(entry),
                    CreateMode.PERSISTENT_SEQUENTIAL));
        }
        spread.ops().forEach(op -> add(new Role.Other(), op));
    }

    private void add(Role role, ZnodeOp op) {
        roles.add(role);
        ops.add(op);
    }

    Role role(int opIndex) {
        int index = opIndex - leadingCount;
        return index >= 0 && index < roles.size() ? roles.get(index) : new Role.Other();
    }

    @Override
    public List<ZnodeOp> ops() {
        List<ZnodeOp> all = new ArrayList<>(ops);
        all.addAll(commit.others().get());
        leadingCount = 0;
        for (ZnodeOp op : commit.guard().ops(heads)) {
            // After the creation of a block hash, a check that it exists would always pass.
            boolean isOfOwnHash = op instanceof ZnodeOp.Check
                    && ops.stream().anyMatch(own -> own instanceof ZnodeOp.Create && own.path().equals(op.path()));
            all.add(isOfOwnHash ? leadingCount++ : all.size(), op);
        }
        beforeEachTry.run();
        failpoints.reach(CommitFailpoints.BEFORE_MULTI);
        return all;
    }

    @Override
    public List<TargetResult.Logged> applied(List<String> paths) {
        isAnswered = true;
        List<TargetResult.Logged> indexes = new ArrayList<>();
        for (int i = 0; i < roles.size(); i++) {
            if (roles.get(i) instanceof Role.Entry) {
                indexes.add(new TargetResult.Logged(
                        LogIndexes.parse(generations.get(indexes.size()), paths.get(leadingCount + i))));
            }
        }
        return indexes;
    }

    /**
     * Returns the log entries that this multi wrote, with their indexes. The list is empty if ZooKeeper's reply was lost, because an index
     * that was found by a search may be only an upper bound.
     */
    List<WrittenEntry> written(List<TargetResult.Logged> indexes) {
        return !isAnswered ? List.of()
                : IntStream.range(0, wanted.size())
                        .mapToObj(
                                i -> new WrittenEntry(wanted.get(i).table(), indexes.get(i).logIndex(), entries.get(i)))
                        .toList();
    }

    @Override
    public Optional<List<TargetResult.Logged>> find() {
        if (wanted.isEmpty()) {
            // There is no log entry to search for, so only the commit's token in a ledger (the znode with a topic partition's offset) can
            // prove the commit. If another consumer has written that ledger since, the next attempt ends as Fenced. That answer is good
            // enough for a caller that has no parts to keep.
            return hasOwnLedgerToken() ? Optional.of(List.of()) : Optional.empty();
        }
        Map<TablePath, LogSearch.Found> byTable = new HashMap<>();
        boolean isWhole = true;
        TableGoneException gone = null;
        for (TargetCommit target : wanted) {
            try {
                LogSearch.Found found = byTable.computeIfAbsent(target.table(),
                        table -> search.find(target.after(), lowerBounds.getOrDefault(table, -1L), commit.token()));
                isWhole &= found.isWhole();
            } catch (TableGoneException e) {
                gone = e;
            }
        }
        if (gone != null && byTable.isEmpty()) {
            if (commit.ledgers().isEmpty()) {
                // The commit cannot be reported as failed: a job may have copied its rows into the table that replaced the dropped one.
                throw new UnknownOutcomeException(
                        "the tables of commit " + commit.token() + " were dropped before its outcome was known", gone);
            }
            return Optional.empty(); // the next attempt reports the dropped tables; the stored offsets show what was consumed
        }
        // If several targets are in one table, their log entries follow each other in the order of the targets.
        Map<TablePath, Integer> taken = new HashMap<>();
        List<TargetResult.Logged> indexes = new ArrayList<>();
        boolean isFound = false;
        boolean isMissing = false;
        for (TargetCommit target : wanted) {
            LogSearch.Found found = byTable.get(target.table());
            if (found == null) {
                // This table was dropped, so the logs of the other targets tell whether the commit was applied. For the dropped table,
                // report the index after the last one that the writer knew.
                indexes.add(new TargetResult.Logged(target.after().index() + 1));
                continue;
            }
            int at = taken.merge(target.table(), 1, Integer::sum) - 1;
            boolean isThere = at < found.logIndexes().size();
            isFound |= isThere;
            isMissing |= !isThere;
            long entryCount = wanted.stream().filter(each -> each.table().equals(target.table())).count();
            boolean hasAll = found.logIndexes().size() >= entryCount;
            indexes.add(new TargetResult.Logged(isThere ? found.logIndexes().get(at) : found.decidedBy(), hasAll));
        }
        if (!isMissing) {
            return Optional.of(indexes);
        }
        if (isWhole) {
            return Optional.empty();
        }
        // The multi is atomic, so finding one of its writes proves all of them.
        if (isFound || hasOwnToken()) {
            return Optional.of(indexes);
        }
        if (isSomeLedgerWithoutIt()) {
            return Optional.empty();
        }
        Map<TablePath, Long> decidedBy = new HashMap<>();
        byTable.forEach((table, found) -> decidedBy.put(table, found.decidedBy()));
        throw new TruncatedOutcomeException("the log was truncated past where commit " + commit.token()
                + " would be: take the state of the table from a live replica; it names the parts if it was applied",
                decidedBy);
    }

    /**
     * Returns whether a znode that the commit writes, either a topic partition's offset or a block hash, still carries this commit's token.
     * That proves that the commit was applied.
     */
    private boolean hasOwnToken() {
        for (LedgerAdvance advance : commit.ledgers()) {
            String path = advance.key().path();
            Optional<Znode> ledger = reader.apply(path);
            if (ledger.isPresent() && LedgerState.decode(ledger.get().text(), path).token().equals(commit.token())) {
                return true;
            }
        }
        for (TargetCommit target : wanted) {
            if (target.hash().isPresent()) {
                String path = BlockRecord.path(target.table(), target.hash().get());
                Optional<Znode> block = reader.apply(path);
                if (block.isPresent() && BlockRecord.decode(block.get().text(), path).token().equals(commit.token())) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether a ledger, the znode with a topic partition's offset, proves that the commit was not applied: its version is either
     * still the expected one, or exactly one write later. The caller has checked that no ledger carries this commit's token, so that one
     * write was somebody else's.
     */
    private boolean isSomeLedgerWithoutIt() {
        for (LedgerAdvance advance : commit.ledgers()) {
            Optional<Znode> ledger = reader.apply(advance.key().path());
            if (ledger.isPresent() && (ledger.get().version() == advance.expectedVersion()
                    || ledger.get().version() == advance.nextVersion())) {
                return true;
            }
        }
        return false;
    }

    private boolean hasOwnLedgerToken() {
        LedgerAdvance first = commit.ledgers().getFirst();
        String path = first.key().path();
        return reader.apply(path)
                .map(ledger -> LedgerState.decode(ledger.text(), path).token())
                .filter(commit.token()::equals)
                .isPresent();
    }
}

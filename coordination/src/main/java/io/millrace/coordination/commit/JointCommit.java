package io.millrace.coordination.commit;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Appends entries to the logs of several tables in one ZooKeeper transaction. The transaction also writes its token to a znode called the
 * <i>receipt</i>, which shows the outcome after a lost reply or a restart, even if the logs were truncated. A node has only one receipt in
 * each table, so the caller must run one commit at a time for each home table.
 *
 * @param home the table that holds the receipt; it must be one of the tables that change
 */
public record JointCommit(Znodes znodes, WriterFence fence, TablePath home, String token) {
    private static final ValueFormat RECEIPT = new ValueFormat("receipt", 1);

    /**
     * The log entries that a joint commit appends to one table.
     *
     * @param structureVersions for each affected table partition, the expected version of the znode that guards its parts against
     *     concurrent changes. The commit checks and increments each
     */
    public record Entries(TablePath table, UUID tableId, Map<String, Integer> structureVersions,
            List<LogEntry> entries) {
        public Entries {
            structureVersions = Map.copyOf(structureVersions);
            entries = List.copyOf(entries);
        }

        /**
         * Returns the ZooKeeper operations that append the entries, for a change that does not pass rows through the table's views.
         *
         * @throws TableGoneException if the table was dropped
         * @throws RetriableException if a running job forbids the change
         */
        public List<ZnodeOp> plan(Znodes znodes) {
            return plan(znodes, false);
        }

        /**
         * Returns the ZooKeeper operations that append the entries, or throws if a running job forbids the change.
         *
         * @param isInsert whether the added rows have gone through the views of the table
         */
        public List<ZnodeOp> plan(Znodes znodes, boolean isInsert) {
            Versioned<LogHead> head = new Tables(znodes).head(table, tableId.toString())
                    .orElseThrow(() -> new TableGoneException(table));
            JobMarks jobs = head.value().jobs();
            // While a job reads the table, parts may only be added. Removed rows could come back, here or in another shard, and the job
            // would read them a second time.
            boolean onlyAdds = entries.stream().allMatch(LogEntry.PartsAdded.class::isInstance);
            if (jobs.isFrozen()
                    || jobs.cursors()
                            .stream()
                            .anyMatch(cursor -> !onlyAdds || (cursor.allowsOnlyInserts() && !isInsert))) {
                throw new RetriableException("a job is using the table at " + table + "; see system.jobs");
            }
            return plan(head, jobs.withOnlyWriter(""), isInsert && onlyAdds);
        }

        /**
         * Returns the ZooKeeper operations that append the entries on behalf of a job, such as a REPROCESS. Unlike the other overloads,
         * this one does not refuse a table that a job is using.
         *
         * @param marks the state of jobs that the same transaction stores in the head znode of the table's log
         */
        public List<ZnodeOp> plan(Versioned<LogHead> head, JobMarks marks) {
            return plan(head, marks, false);
        }

        /**
         * The head is written even if its views' cursors are broken already. A view that is reading the ends of several logs then notices that
         * rows have moved between them.
         */
        private List<ZnodeOp> plan(Versioned<LogHead> head, JobMarks marks, boolean isInsert) {
            boolean breaksViews = !isInsert && !head.value().views().isEmpty();
            LogHead next = breaksViews
                    ? head.value()
                            .with(marks)
                            .withViewsBrokenBy(entries.stream().anyMatch(LogEntry.SwapMark.class::isInstance)
                                    ? ViewCursor.Cause.SWAP
                                    : ViewCursor.Cause.HANDOVER)
                    : head.value().with(marks);
            List<ZnodeOp> ops = new ArrayList<>();
            ops.addAll(
                    !breaksViews && next.equals(head.value()) ? List.of(new ZnodeOp.Check(table.log(), head.version()))
                            : LogHead.replace(table, head, next));
            structureVersions.forEach(
                    (partition, version) -> ops.add(new ZnodeOp.SetData(table.structure(partition), "", version)));
            for (LogEntry entry : entries) {
                ops.add(new ZnodeOp.Create(head.value().directory(table) + "/" + LogIndexes.ENTRY_PREFIX,
                        LogEntryCodec.encode(entry), CreateMode.PERSISTENT_SEQUENTIAL));
            }
            return ops;
        }
    }

    /**
     * Appends the entries to all of their tables' logs, atomically.
     *
     * @return false if a version has changed since it was read, in which case nothing was written
     * @throws TableGoneException if a table was dropped; nothing was written
     * @throws RetriableException if nothing was written, and the commit may be tried again
     * @throws UnknownOutcomeException if the entries may have been written; call {@link #settle} later to find out
     */
    public boolean commit(List<Entries> changes, Deadline deadline) {
        return commit(changes, List.of(), deadline);
    }

    /**
     * Appends the entries and applies the operations {@code alongside} in one transaction. Returns false, with nothing written, on a
     * conflict.
     */
    public boolean commit(List<Entries> changes, List<ZnodeOp> alongside, Deadline deadline) {
        List<ZnodeOp> ops = new ArrayList<>(alongside);
        changes.forEach(change -> ops.addAll(change.plan(znodes)));
        addReceipt(ops);
        try {
            return fence.write(new FencedWrite<Boolean>() {
                @Override
                public List<ZnodeOp> ops() {
                    return ops;
                }

                @Override
                public Boolean applied(List<String> paths) {
                    return true;
                }

                @Override
                public Optional<Boolean> find() {
                    return findReceipt();
                }
            }, deadline);
        } catch (ZnodeConflictException e) {
            return false;
        }
    }

    /** Resolves an unknown outcome: returns whether the commit was applied. After a result of false, no attempt in flight can apply it. */
    public boolean settle(Deadline deadline) {
        return fence.settle(this::findReceipt, deadline).isPresent();
    }

    private void addReceipt(List<ZnodeOp> ops) {
        if (!znodes.exists(home.receipts())) {
            ops.add(new ZnodeOp.Create(home.receipts(), "", CreateMode.PERSISTENT));
        }
        String text = RECEIPT.encode(new Fields().with("token", token));
        ops.add(ZnodeOp.put(path(), text, znodes.read(path()).map(Znode::version)));
    }

    private Optional<Boolean> findReceipt() {
        Optional<Znode> receipt = znodes.read(path());
        if (receipt.isEmpty() && new Tables(znodes).head(home).isEmpty()) {
            throw new UnknownOutcomeException("table " + home + " was dropped, and with it the receipt of " + token);
        }
        return receipt.filter(found -> RECEIPT.decode(found.text(), path()).string("token").equals(token))
                .map(_ -> true);
    }

    private String path() {
        return home.receipts() + "/" + ZnodeName.escape(fence.node());
    }
}

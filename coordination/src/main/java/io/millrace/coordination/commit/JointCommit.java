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
 * Appends entries to the logs of several tables in one transaction. It also writes its token to a <i>receipt</i>, which tells the
 * outcome after a lost reply or a restart, even if the logs were truncated. A node has one receipt in each table, so the caller runs
 * one commit at a time there.
 *
 * @param home the table that has the receipt; it must be one of those that change
 */
public record JointCommit(Znodes znodes, WriterFence fence, TablePath home, String token) {
    private static final ValueFormat RECEIPT = new ValueFormat("receipt", 1);

    /** @param structureVersions by table partition; each is checked and raised */
    public record Entries(TablePath table, UUID tableId, Map<String, Integer> structureVersions,
            List<LogEntry> entries) {
        public Entries {
            structureVersions = Map.copyOf(structureVersions);
            entries = List.copyOf(entries);
        }

        /**
         * The operations that append the entries.
         *
         * @throws TableGoneException the table was dropped
         * @throws RetriableException a job is in the way
         */
        public List<ZnodeOp> plan(Znodes znodes) {
            return plan(znodes, false);
        }

        /** @param isInsert added rows have gone through the views of the table */
        public List<ZnodeOp> plan(Znodes znodes, boolean isInsert) {
            Versioned<LogHead> head = new Tables(znodes).head(table, tableId.toString())
                    .orElseThrow(() -> new TableGoneException(table));
            JobMarks jobs = head.value().jobs();
            // Rows that leave could come back, here or in another shard, and be read a second time.
            boolean onlyAdds = entries.stream().allMatch(LogEntry.PartsAdded.class::isInstance);
            if (jobs.isFrozen()
                    || jobs.cursors().stream().anyMatch(cursor -> !onlyAdds || (cursor.isMirroring() && !isInsert))) {
                throw new RetriableException("a job is using the table at " + table + "; see system.jobs");
            }
            return plan(head, jobs.withOnlyWriter(""));
        }

        /** For a job, whatever marks the head has. It gets these marks in the same transaction. */
        public List<ZnodeOp> plan(Versioned<LogHead> head, JobMarks marks) {
            List<ZnodeOp> ops = new ArrayList<>();
            ops.addAll(marks.equals(head.value().jobs()) ? List.of(new ZnodeOp.Check(table.log(), head.version()))
                    : LogHead.mark(table, head, marks));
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
     * @return false if a version has changed; nothing was written then
     * @throws TableGoneException      nothing was written
     * @throws RetriableException      nothing was written
     * @throws UnknownOutcomeException ask {@link #settle} later
     */
    public boolean commit(List<Entries> changes, Deadline deadline) {
        return commit(changes, List.of(), deadline);
    }

    /** The same, with more operations in the transaction. */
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

    /** Returns whether the commit was applied. If not, it never will be. */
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

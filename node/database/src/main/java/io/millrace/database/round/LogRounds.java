package io.millrace.database.round;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores a job's cursor, its progress in reading a table, in the head znode of the table's log. The job reads in rounds, each a pass over
 * the parts that came since the last one. A method writes nothing if the head has changed since it was read, so the caller always looks
 * again and decides anew. Thread-safe.
 */
public record LogRounds(ReplicaContext node) {
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Reads the head znode and then the last index of a table's log in any shard, once all earlier writes of this node have a known
     * outcome.
     */
    public HeadAndEnd look(TablePath log) {
        return node.fence().readSettled(() -> new HeadAndEnd(log, head(log), new TableLog(node.znodes(), log).end()));
    }

    /**
     * Reads the head znode of a table's log, which holds the progress of jobs, together with its version.
     *
     * @throws RetriableException the log does not exist, because its table is not open in that shard yet or was dropped
     */
    public Versioned<LogHead> head(TablePath log) {
        return new Tables(node.znodes()).head(log)
                .orElseThrow(() -> new RetriableException("there is no log at " + log));
    }

    /**
     * Begins a job's next round, a pass over the parts that it has not read yet, and so stops merges of those parts. If the log has no new
     * entries, the cursor records instead that the job has caught up.
     */
    public void open(HeadAndEnd position, JobCursor cursor) {
        boolean hasNewEntries = cursor.heldBlocks().orElseThrow().upTo() < position.end();
        write(position, hasNewEntries ? cursor.openRound() : cursor.skipRound(position.marks().freezeOf(cursor.job())));
    }

    /**
     * Stores the log's last index as the end of the round, the pass over unread parts, that the job has just begun. No unread parts were
     * merged since the round began, so no part spans that end.
     */
    public void bound(HeadAndEnd position, JobCursor cursor) {
        write(position, cursor.boundRound(position.end(), position.marks().freezeOf(cursor.job())));
    }

    /**
     * Replaces a job's cursor, its reading progress, in the log's head znode. It does nothing if the head has changed since it was read.
     */
    public void write(HeadAndEnd position, JobCursor next) {
        if (position.marks().cursorOf(next.job()).equals(Optional.of(next))) {
            return;
        }
        try {
            node.fence().writeOnce(position.marking(position.marks().with(next)));
        } catch (ZnodeConflictException _) {
            // The head has changed, and the caller's next look shows how.
        }
    }

    /**
     * Waits briefly until the replica has applied its log up to the end of the range of parts that a job is about to read.
     *
     * @throws RetriableException this replica does not know all of those parts yet
     */
    public void awaitParts(TableReplica replica, CursorPhase.Reading round) {
        if (!replica.awaitApplied(round.upTo(), Deadline.after(node.ticker(), APPLY_TIMEOUT))) {
            throw new RetriableException("this replica has not applied the log of the source up to " + round.upTo());
        }
    }

    /**
     * Returns the ZooKeeper operations that move a job's cursor, its reading progress, past a batch of rows. They belong in the transaction
     * that commits the batch. The result is empty if the stored cursor is no longer where the batch began, and then the batch must not be
     * committed.
     *
     * @param move gets the stored cursor, and returns the one after the batch
     */
    public Optional<List<ZnodeOp>> advance(TablePath log, JobCursor beforeBatch, UnaryOperator<JobCursor> move) {
        Versioned<LogHead> head = head(log);
        JobMarks marks = head.value().jobs();
        return marks.cursorOf(beforeBatch.job())
                .filter(beforeBatch::isAtPlaceOf)
                .map(stored -> LogHead.mark(log, head, marks.with(move.apply(stored))));
    }
}

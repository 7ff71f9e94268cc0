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
 * Moves a cursor through the log of a table. A method writes nothing if the log's head has changed since it was read, so the caller always
 * looks again and decides anew. Thread-safe.
 */
public record LogRounds(ReplicaContext node) {
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

    /** Reads the head and the end of a log in any shard, once all earlier writes of this node have a known outcome. */
    public HeadAndEnd look(TablePath log) {
        return node.fence().readSettled(() -> new HeadAndEnd(log, head(log), new TableLog(node.znodes(), log).end()));
    }

    /** @throws RetriableException the log does not exist, because its table is not open in that shard yet or was dropped */
    public Versioned<LogHead> head(TablePath log) {
        return new Tables(node.znodes()).head(log)
                .orElseThrow(() -> new RetriableException("there is no log at " + log));
    }

    /** Opens the next round, which is step 1. If the log has no new entries, the round is recorded as read at once. */
    public void open(HeadAndEnd position, JobCursor cursor) {
        boolean hasNewEntries = cursor.heldBlocks().orElseThrow().upTo() < position.end();
        write(position, hasNewEntries ? cursor.openRound() : cursor.skipRound(position.marks().freezeOf(cursor.job())));
    }

    /** Sets the bound of an open round, which is step 2. No merge was committed above the cursor since it was opened, so no part spans that bound. */
    public void bound(HeadAndEnd position, JobCursor cursor) {
        write(position, cursor.boundRound(position.end(), position.marks().freezeOf(cursor.job())));
    }

    /** Replaces a cursor that is in the log's head already. */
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

    /** @throws RetriableException this replica does not know all parts of the round yet */
    public void awaitParts(TableReplica replica, CursorPhase.Reading round) {
        if (!replica.awaitApplied(round.upTo(), Deadline.after(node.ticker(), APPLY_TIMEOUT))) {
            throw new RetriableException("this replica has not applied the log of the source up to " + round.upTo());
        }
    }

    /**
     * Returns the operations of step 3, which move the cursor past a batch. The result is empty if the stored cursor is no longer where the
     * batch began, and then the batch must not be committed.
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

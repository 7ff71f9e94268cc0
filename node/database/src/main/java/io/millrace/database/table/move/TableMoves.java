package io.millrace.database.table.move;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.values.error.UserException;

/** Moves rows from this node's shard to another. For any thread. */
@FunctionalInterface
public interface TableMoves {
    /**
     * Runs one move on the calling thread. It is committed whole or not at all, and running an order again never doubles a row.
     *
     * @throws UserException           refused, and nothing was moved: the message says what to do
     * @throws RetriableException      nothing was moved; it may work later, or on another replica
     * @throws UnknownOutcomeException ZooKeeper went away during the commit; the placement tells later
     */
    MoveResult run(MoveOrder order, MoveWatch watch);
}

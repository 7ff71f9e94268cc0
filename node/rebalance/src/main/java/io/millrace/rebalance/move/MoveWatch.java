package io.millrace.rebalance.move;

/** Follows a move, on its thread. */
@FunctionalInterface
public interface MoveWatch {
    /**
     * More has been sent, or with 0: the move is still at work. May block to limit the rate, and may throw to stop the move, which then
     * commits nothing. It is not called while writers wait for the move.
     *
     * @param sizeBytes about as on disk; rows that have to be copied again count again
     */
    void sent(long sizeBytes);
}

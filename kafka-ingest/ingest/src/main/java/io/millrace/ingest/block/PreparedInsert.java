package io.millrace.ingest.block;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.log.SourceRange;
import java.util.List;
import java.util.Map;

/** A block whose parts are written but not yet committed or visible. Owned by the consumer's commit thread. */
public interface PreparedInsert extends AutoCloseable {
    /**
     * The one multi: every target and every ledger, or nothing. When it is known to be applied the parts have become visible
     * before this returns. May be called again with the same advances after a RetriableException or an
     * UnknownOutcomeException; the block's token tells whether an earlier call was applied.
     *
     * @param advances one per topic partition of the block, carrying {@link SourceBlock#token()}
     * @throws io.millrace.coordination.failure.RetriableException certainly not applied; called again later
     * @throws io.millrace.coordination.failure.UnknownOutcomeException called again later
     * @throws RuntimeException certainly not applied and never will be: the block is dropped and read again
     */
    CommitOutcome commit(List<LedgerAdvance> advances);

    /**
     * After a commit, waits a few seconds at most until enough replicas have the block. The consumer goes on only when this returns.
     *
     * @throws io.millrace.coordination.failure.RetriableException not yet; called again later
     * @throws RuntimeException it cannot be confirmed: the consumer's next commit is fenced, and it takes its ledgers again
     */
    default void awaitCopies() {}

    /** The commit is held up, and others need the memory. Returns true if no row is kept from now on; the commit goes on all the same. */
    default boolean forgetRows() {
        return false;
    }

    /** The messages that some view skipped. */
    default List<Rejection> rejections() {
        return List.of();
    }

    /** How many messages of each range have reached no view, because all their rows were repeats. A range without any may be missing. */
    default Map<SourceRange, Long> repeats() {
        return Map.of();
    }

    /** Whether the block's rows, or columns made of them, are read after {@link #close}. If not, their memory is used again. */
    boolean keepsRows();

    /**
     * Called exactly once, after the last {@link #commit} if there was any. Deletes what was written if the block is certainly
     * not committed; keeps it if the outcome of the last commit is unknown.
     */
    @Override
    void close();
}

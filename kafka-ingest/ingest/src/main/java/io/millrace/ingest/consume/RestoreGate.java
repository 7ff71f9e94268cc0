package io.millrace.ingest.consume;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.DeliveredOffsets;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerRestores;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a consumer from using restored positions while its node may still have the tables from before the restore. The tables are published
 * in the DDL log no later than the ledgers are set. So a node that sees the group's count of restores, and then finds that it has applied
 * the whole log, has them. A job that has given a view its history counts as a restore too. Owned by the consumer's thread.
 */
final class RestoreGate {
    /** The restore itself starts consumers a moment before its statement counts as applied. That is not worth a message. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final Subscription subscription;
    private final Timing timing;
    private int passed;
    private boolean isWaiting;
    private long waitingSinceNs;

    RestoreGate(Subscription subscription, Timing timing) {
        this.subscription = subscription;
        this.timing = timing;
    }

    /**
     * Before ledgers are taken. Returns false if that has to wait.
     *
     * @throws RetriableException it has waited for long, or ZooKeeper does not answer
     */
    boolean pass() {
        LedgerRestores restores = subscription.ledgers().restores();
        restores.finish();
        int count = restores.countOf(subscription.group());
        if (count == passed || subscription.pins().rules().hasAllStatements()) {
            passed = count;
            isWaiting = false;
            return true;
        }
        if (!isWaiting) {
            isWaiting = true;
            waitingSinceNs = timing.nowNs();
        }
        if (timing.nowNs() - waitingSinceNs > QUIET.toNanos()) {
            throw new RetriableException("group " + subscription.group()
                    + " was restored or has got a view, and this node has not reached the end of the DDL log since");
        }
        return false;
    }

    /** After a ledger was taken: returns what outputs had got of it before a restore. A group that was never restored costs no request. */
    Optional<DeliveredOffsets> readDelivered(LedgerKey key) {
        return passed == 0 ? Optional.empty() : subscription.ledgers().restores().delivered().read(key);
    }

    /** After a ledger was taken, and before anything is counted in it. A later restore fences it. */
    void requireNoRestoreSince() {
        if (subscription.ledgers().restores().countOf(subscription.group()) != passed) {
            throw new RetriableException(
                    "group " + subscription.group()
                            + " was restored or has got a view while a ledger was taken; retrying");
        }
    }
}

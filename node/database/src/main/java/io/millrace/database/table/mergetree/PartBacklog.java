package io.millrace.database.table.mergetree;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells how many of a table's parts count against its limits. Parts that piled up while the cluster could not merge do not: after an
 * upgrade the table takes inserts while merges work them off. Any thread.
 */
final class PartBacklog {
    private static final Logger LOG = LoggerFactory.getLogger(PartBacklog.class);
    /** Concurrent inserts may pass a limit by so many parts. More than that are from a time without limits. */
    private static final int OVERSHOOT = 100;
    private static final Duration ASK_INTERVAL = Duration.ofSeconds(15);

    private final BooleanSupplier isClusterReady;
    private final Ticker ticker;
    private volatile Deadline nextQuestion;
    private volatile boolean isEnforced;
    private int inheritedCount;

    PartBacklog(BooleanSupplier isClusterReady, Ticker ticker) {
        this.isClusterReady = isClusterReady;
        this.ticker = ticker;
        this.nextQuestion = Deadline.after(ticker, Duration.ZERO);
    }

    /** Takes note of the size of the fullest partition, and returns how many of its parts count. */
    int observe(int partCount, int limit) {
        return observe(partCount, limit, limit);
    }

    /** @param insertLimit of this insert; what is inherited goes by the table's limit */
    int observe(int partCount, int limit, int insertLimit) {
        if (!isEnforced && (partCount < insertLimit || !askCluster())) {
            return 0;
        }
        synchronized (this) {
            if (!isEnforced) {
                inheritedCount = partCount - limit > OVERSHOOT ? partCount : 0;
                isEnforced = true;
            }
            inheritedCount = partCount < limit ? 0 : Math.min(inheritedCount, partCount);
            return partCount - inheritedCount;
        }
    }

    private boolean askCluster() {
        if (!nextQuestion.isPassed()) {
            return false;
        }
        nextQuestion = Deadline.after(ticker, ASK_INTERVAL);
        try {
            return isClusterReady.getAsBoolean();
        } catch (RetriableException e) {
            LOG.debug("Cannot tell whether all nodes can merge, so parts are not limited yet", e);
            return false;
        }
    }
}

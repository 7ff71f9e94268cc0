package io.millrace.coordination.member;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cached answer of {@link ClusterLevel}, for writers that are too frequent to ask ZooKeeper each time. For any thread. */
public final class RecentLevel {
    private static final Logger LOG = LoggerFactory.getLogger(RecentLevel.class);
    static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final ClusterLevel level;
    private final Ticker ticker;
    private final AtomicLong askedNs;
    private volatile boolean isCurrent;
    private volatile boolean hasAnswer;

    public RecentLevel(ClusterLevel level, Ticker ticker) {
        this.level = level;
        this.ticker = ticker;
        this.askedNs = new AtomicLong(ticker.nanoTime());
    }

    /**
     * Whether no node is behind. While one caller asks, and when ZooKeeper is unreachable, the last answer holds.
     *
     * @throws RetriableException ZooKeeper cannot be asked, and has never answered
     */
    public boolean isCurrent() {
        long nowNs = ticker.nanoTime();
        long lastNs = askedNs.get();
        if (!hasAnswer) {
            isCurrent = level.behind().isEmpty();
            askedNs.set(nowNs);
            hasAnswer = true;
        } else if (nowNs - lastNs >= MAX_AGE.toNanos() && askedNs.compareAndSet(lastNs, nowNs)) {
            try {
                isCurrent = level.behind().isEmpty();
            } catch (RetriableException e) {
                LOG.debug("cannot learn the format levels of the nodes; the last answer holds", e);
            }
        }
        return isCurrent;
    }
}

package io.millrace.storage.store;

import io.millrace.coordination.failure.RetriableException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the removals of parts that have failed, as on a full disk, and that no replica would try again. One kind is a prepared part of a
 * closed replica: an insert may write it after the table was attached again, so the new replica does not know it. The other is a part
 * that goes into quarantine with its last reader. Any thread.
 */
public final class LateDiscards {
    private static final Logger LOG = LoggerFactory.getLogger(LateDiscards.class);

    private final Queue<Runnable> discards = new ConcurrentLinkedQueue<>();

    /** @param discard throws a RetriableException if it is to be run again */
    public void add(Runnable discard) {
        discards.add(discard);
    }

    /** Runs them until one fails. The open replicas call this in their rounds. */
    public void retry() {
        for (Runnable discard = discards.poll(); discard != null; discard = discards.poll()) {
            try {
                discard.run();
            } catch (RetriableException e) {
                LOG.debug("Parts that are to be removed stay for now: {}", e.getMessage());
                discards.add(discard);
                return;
            }
        }
    }
}

package io.millrace.server.wire;

import io.millrace.server.config.HttpLimits;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts connections and running statements over all SQL ports of a node. Thread-safe. */
public final class Admission {
    private final HttpLimits limits;
    private final Semaphore statements;
    private final AtomicInteger connections = new AtomicInteger();

    public Admission(HttpLimits limits) {
        this.limits = limits;
        this.statements = new Semaphore(limits.maxStatements());
    }

    /** @return false when there are too many; the connection counts until {@link #removeConnection} in any case */
    public boolean addConnection() {
        return connections.incrementAndGet() <= limits.maxConnections();
    }

    public void removeConnection() {
        connections.decrementAndGet();
    }

    /** @throws UserException TOO_MANY_SIMULTANEOUS_QUERIES (202) */
    public Slot beginStatement() {
        if (!statements.tryAcquire()) {
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "Too many simultaneous queries. Maximum: " + limits.maxStatements());
        }
        return new Slot();
    }

    /** The place of one running statement. Used by one thread at a time. */
    public final class Slot {
        private boolean isReleased;

        private Slot() {}

        public boolean isReleased() {
            return isReleased;
        }

        /** Call this before the end of the answer is sent: a client that has seen the end may ask again. Idempotent. */
        public void release() {
            if (!isReleased) {
                isReleased = true;
                statements.release();
            }
        }
    }
}

package io.millrace.storage.replica;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.table.Tables;
import java.time.Duration;

/** Step 4 of following: publishes how far this one is. Owned by the replica's thread. */
final class ProgressPublisher {
    private static final long INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    private final ReplicaContext context;
    private final ReplicaRegistry registry;
    private final ReplicaSpec spec;
    private Progress published = Progress.NOTHING.at(Long.MIN_VALUE);
    private long publishedAtNs;

    ProgressPublisher(ReplicaContext context, ReplicaRegistry registry, ReplicaSpec spec) {
        this.context = context;
        this.registry = registry;
        this.spec = spec;
    }

    /** What this process has published last; below {@code TableLog.START} if nothing. */
    long publishedIndex() {
        return published.appliedIndex();
    }

    void publish(Progress now, boolean isIdle) {
        long nowNs = context.ticker().nanoTime();
        boolean isDue = isIdle || nowNs - publishedAtNs > INTERVAL_NS;
        if (now.equals(published) || !isDue) {
            return;
        }
        context.failpoints().reach(ReplicaFailpoints.BEFORE_PUBLISH);
        try {
            registry.publishApplied(context.fence(), spec.replica(), now.appliedIndex(), now.stateHash());
        } catch (SupersededException e) {
            throw e;
        } catch (ConflictException e) {
            registerAgain();
            throw e;
        }
        context.failpoints().reach(ReplicaFailpoints.AFTER_PUBLISH);
        published = now;
        publishedAtNs = nowNs;
    }

    /** The replica was dropped while it had no session. Unregistered, it would insert parts that nobody can fetch. */
    private void registerAgain() {
        context.fence()
                .readSettled(() -> new Tables(context.znodes()).head(spec.path()))
                .filter(head -> head.value().incarnation().equals(spec.tableId().toString()))
                .ifPresent(_ -> registry.register(spec.replica(), context.fence().node()));
    }
}

package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the mutations of one table on the merge threads, on one at a time. For any thread. */
final class MutationScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(MutationScheduler.class);
    private static final Duration SOON = Duration.ofSeconds(1);

    private final TableReplica replica;
    private final MutationWork work;
    private final MutationPurge purge;
    /** The visit that runs, and those that came meanwhile. */
    private final AtomicInteger visitCount = new AtomicInteger();

    MutationScheduler(TableReplica replica, MutationWork work, MutationPurge purge) {
        this.replica = replica;
        this.work = work;
        this.purge = purge;
    }

    boolean hasWork() {
        return !replica.storage().index().mutations().unfinished().isEmpty();
    }

    /** Returns when to visit again; empty if only a log entry can bring work. */
    Optional<Duration> visit() {
        if (!hasWork() || visitCount.getAndIncrement() > 0) {
            return Optional.empty();
        }
        Duration pause = round();
        return Optional.of(visitCount.getAndSet(0) > 1 ? Duration.ZERO : pause);
    }

    private Duration round() {
        if (replica.view().phase() != ReplicaPhase.FOLLOWING || !replica.view().reason().isEmpty()) {
            return SOON;
        }
        try {
            Optional<Duration> untilWork = work.run();
            Duration untilPurge = purge.run();
            return untilWork.filter(pause -> pause.compareTo(untilPurge) < 0).orElse(untilPurge);
        } catch (SupersededException e) {
            throw e;
        } catch (RetriableException | UnknownOutcomeException | ConflictException | CorruptionException
                | UserException e) {
            LOG.info("The mutations of {} are postponed: {}", replica.path(), e.getMessage());
            return SOON;
        }
    }
}

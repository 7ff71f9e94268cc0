package io.millrace.backup.schedule;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.UserErrors;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The loop {@code backup-schedule} of every node. Without a schedule it only keeps the status current. Any thread may call it. */
public final class BackupScheduler implements AutoCloseable {
    private static final String LEASE = "backup-schedule";
    private static final Duration IDLE_PAUSE = Duration.ofMinutes(1);
    /** Also how late a node learns that it has got the lease. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(200);
    private static final Duration DROP_RETRY = Duration.ofMinutes(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<Optional<BackupSchedule>> config;
    private final ReplicaContext node;
    private final ScheduleStatus status;
    private final ScheduleSite site;
    private final Loop loop;
    private final ScheduleRound round;
    private volatile long dropAtMs;

    /** Takes ownership of the status. Starts nothing yet. */
    public BackupScheduler(Supplier<Optional<BackupSchedule>> config, ReplicaContext node, ScheduleStatus status,
            ScheduleSite site) {
        this.config = config;
        this.node = node;
        this.status = status;
        this.site = site;
        this.loop = node.loops()
                .create(LoopSpec.of("backup-schedule", "making scheduled backups", OnFailure.RETRY, LONGEST_PAUSE)
                        .startingAtOnce()
                        .endingWhen(node.fence().rescue()::isOn), self -> self.pauseFor(step()));
        this.round = new ScheduleRound(ScheduleState.znode(node.fence()), site, node.fence().node(),
                node.links().clock(),
                loop::isStopping);
    }

    public void start() {
        loop.start();
    }

    public void configurationChanged() {
        dropAtMs = 0;
        loop.wake();
    }

    /** @return the pause after it */
    private Duration step() {
        try {
            status.follow();
            Optional<BackupSchedule> schedule = config.get();
            if (schedule.isEmpty()) {
                loop.releaseLease();
                return IDLE_PAUSE;
            }
            return follow(schedule.get());
        } catch (RetriableException | UnknownOutcomeException e) {
            throw e; // an outage of ZooKeeper is no failure of the schedule
        } catch (RuntimeException e) {
            status.report(Optional.of(UserErrors.of(e).describe()));
            throw e;
        }
    }

    private Duration follow(BackupSchedule schedule) {
        boolean isRunner = loop
                .holdsLease(() -> new Leases(node.znodes(), node.ephemerals()).contend(LEASE, node.fence().node()));
        boolean hasTried = isRunner && round.backUp(schedule);
        if (node.links().clock().millis() >= dropAtMs) {
            dropAtMs = node.links().clock().millis() + DROP_RETRY.toMillis(); // it stays if the next line fails
            round.dropExpired(schedule, isRunner);
            dropAtMs = 0;
            status.report(Optional.empty());
        }
        long leftMs = round.state().dueAtMs(schedule) - node.links().clock().millis();
        // A backup that is due and was not tried here is left to another node.
        return leftMs <= 0 && !hasTried ? LONGEST_PAUSE
                : Duration.ofMillis(Math.clamp(leftMs, SHORTEST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis()));
    }

    /** Cancels a running backup, which the next runner resumes. */
    @Override
    public void close() {
        loop.signalStop();
        Deadline deadline = Deadline.after(node.ticker(), CLOSE_TIMEOUT);
        do {
            site.cancel(); // again and again: a statement may be just beginning
        } while (!loop.stop(SHORTEST_PAUSE) && !deadline.isPassed() && !Thread.currentThread().isInterrupted());
        loop.interrupt();
        status.close();
    }
}

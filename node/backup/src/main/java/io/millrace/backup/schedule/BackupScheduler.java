package io.millrace.backup.schedule;

import io.millrace.backup.job.JobHistory;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.NodeBehind;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.UserErrors;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on every node, on the thread {@code backup-schedule}. Without a schedule it only keeps the metrics. Any thread may call it. */
public final class BackupScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
    private static final String LEASE = "backup-schedule";
    private static final Duration IDLE_PAUSE = Duration.ofMinutes(1);
    /** Also how late a node learns that it has got the lease. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(200);
    private static final Duration DROP_RETRY = Duration.ofMinutes(10);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);

    private final Supplier<Optional<BackupSchedule>> config;
    private final ReplicaContext node;
    private final DiaryZnode stored;
    private final BackupAges ages;
    private final Signal wakeUps;
    private volatile Optional<Running> running = Optional.empty();
    private volatile boolean isClosed;
    /** What only this node knows to be wrong. */
    private volatile Optional<String> problem = Optional.empty();
    // Owned by the thread.
    private @Nullable Hold lease;
    private long dropAtMs;

    private record Running(Task thread, ScheduleSite site) {}

    /** Starts nothing yet. */
    public BackupScheduler(Supplier<Optional<BackupSchedule>> config, ReplicaContext node, JobHistory history,
            Meters meters) {
        this.config = config;
        this.node = node;
        stored = new DiaryZnode(node.znodes());
        ages = new BackupAges(stored, history, node.threads(), node.clock());
        wakeUps = node.threads().newSignal();
        ages.showIn(meters);
        meters.gauge("millrace_backup_schedule_interval_seconds", "Time between two scheduled backups.",
                () -> config.get().map(schedule -> (double) schedule.every().toSeconds()).orElse(Double.NaN));
        meters.gauge("millrace_backup_schedule_failing",
                "1 while the schedule of backups fails; system.warnings says why.",
                () -> config.get().isEmpty() ? Double.NaN : warning().isPresent() ? 1 : 0);
    }

    /** Why the schedule fails. Empty on a node without one. Does not wait. */
    public Optional<String> warning() {
        return config.get()
                .flatMap(_ -> Optional.of(ages.diary().error()).filter(error -> !error.isEmpty()).or(() -> problem));
    }

    public void start(ScheduleSite site) {
        ScheduleRound round = new ScheduleRound(stored, site, node.fence().node(), node.clock(), () -> isClosed);
        running = Optional.of(new Running(node.threads().start("backup-schedule", () -> run(round)), site));
    }

    public void configurationChanged() {
        wakeUps.raise();
    }

    private void run(ScheduleRound round) {
        try {
            while (!isClosed && !node.fence().rescue().isOn()) {
                long seen = wakeUps.count();
                if (wakeUps.awaitBeyond(seen, step(round))) {
                    dropAtMs = 0;
                }
            }
            problem = Optional.of("this node is in rescue mode");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release();
        }
    }

    /** @return the pause after it */
    private Duration step(ScheduleRound round) {
        try {
            ages.follow();
            Optional<BackupSchedule> schedule = config.get();
            if (schedule.isEmpty()) {
                release();
                return IDLE_PAUSE;
            }
            return follow(schedule.get(), round);
        } catch (RetriableException | UnknownOutcomeException e) {
            LOG.debug("The schedule of backups waits for ZooKeeper: {}", e.getMessage());
        } catch (RuntimeException e) {
            Optional<String> found = Optional.of(UserErrors.of(e).describe());
            if (!found.equals(problem) && !isClosed) {
                LOG.warn("The schedule of backups has failed, and tries again", e);
            }
            problem = found;
        }
        return LONGEST_PAUSE;
    }

    private Duration follow(BackupSchedule schedule, ScheduleRound round) {
        if (lease == null) {
            List<NodeBehind> behind = new ClusterLevel(node.znodes()).behind();
            if (!behind.isEmpty()) {
                problem = Optional.of(NodeBehind.refusal("BACKUP", behind));
                return LONGEST_PAUSE;
            }
            lease = new Leases(node.znodes(), node.ephemerals()).contend(LEASE, node.fence().node());
        }
        boolean isRunner = lease.state() == HoldState.HELD;
        boolean hasTried = isRunner && round.backUp(schedule);
        if (node.clock().millis() >= dropAtMs) {
            dropAtMs = node.clock().millis() + DROP_RETRY.toMillis(); // holds if the next line fails
            round.dropExpired(schedule, isRunner);
            dropAtMs = 0;
            problem = Optional.empty();
        }
        long leftMs = stored.read().dueAtMs(schedule) - node.clock().millis();
        // What is due and was not done waits for another node.
        return leftMs <= 0 && !hasTried ? LONGEST_PAUSE
                : Duration.ofMillis(Math.clamp(leftMs, SHORTEST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis()));
    }

    private void release() {
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }

    /** Cancels a running backup, which the next runner resumes. */
    @Override
    public void close() {
        isClosed = true;
        wakeUps.raise();
        running.ifPresent(this::awaitEnd);
        ages.close();
    }

    private void awaitEnd(Running it) {
        Deadline deadline = Deadline.after(node.ticker(), CLOSE_PATIENCE);
        try {
            do {
                it.site().cancel(); // again and again: a statement may be just beginning
            } while (!it.thread().join(SHORTEST_PAUSE) && !deadline.isPassed());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        it.thread().interrupt();
    }
}

package io.millrace.backup.job;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.thread.Worker;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.UserErrors;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's jobs, and records them in the history. Any thread. The thread {@code backup-progress} writes the progress, and
 * exists only while there is something to write.
 */
public final class BackupJobs implements AutoCloseable {
    static final int MAX_RUNNING = 16;
    static final Duration SAVE_EVERY = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final JobHistory history;
    private final WriterFence fence;
    private final Threads threads;
    private final InstantSource clock;
    private final Worker saver;
    private final Signal ends;
    /** Those that run, and those whose end ZooKeeper lacks; the oldest first. Guarded by this. */
    private final List<Run> own = new ArrayList<>();
    private volatile boolean isClosed;

    public BackupJobs(JobHistory history, WriterFence fence, Threads threads, InstantSource clock) {
        this.history = history;
        this.fence = fence;
        this.threads = threads;
        this.clock = clock;
        saver = new Worker(threads, "backup-progress");
        ends = threads.newSignal();
    }

    /** The jobs of the cluster, the oldest first. In rescue mode, those that this node has run since then. */
    public List<BackupJob> all() {
        List<Run> runs = runs(); // read before the history: a job that leaves this list is already there
        Map<BackupJob.Start, BackupJob> all = new HashMap<>();
        if (!fence.rescue().isOn()) {
            history.all().forEach(job -> all.put(job.start(), job));
        }
        runs.forEach(run -> all.put(run.start, run.snapshot()));
        return all.values().stream().sorted(Comparator.comparingLong(job -> job.start().atMs())).toList();
    }

    /**
     * Puts a job into the history. The caller must then run it, once.
     *
     * @param context of its statement, whose cancellation ends the job
     * @param countsAsGood whether its success, if it has parts, is that of {@link JobHistory#lastGoodAtMs}
     * @throws UserException the id is taken, another RESTORE is running, or the node has too many jobs
     */
    public Run begin(BackupJob.Request wanted, QueryContext context, boolean countsAsGood) {
        Run run = new Run(
                new BackupJob.Start(wanted, StatementWatch.shortened(context.queryId()), context.currentUser(),
                        fence.node(),
                        fence.instanceId(), clock.millis()),
                context, countsAsGood);
        admit(run);
        if (!fence.rescue().isOn()) {
            try {
                history.add(run.snapshot());
                run.isInHistory = true;
            } catch (UserException refused) {
                forget(run);
                ends.raise();
                throw refused;
            } catch (RuntimeException e) {
                run.end(e); // the job may have been written anyway, and must not stay "running" for ever
                throw e;
            }
        }
        LOG.info("{} '{}' has begun: {}", wanted.kind(), wanted.id(), wanted.place());
        return run;
    }

    private synchronized void admit(Run run) {
        if (isClosed) {
            throw stopping();
        }
        List<BackupJob> others = own.stream().map(Run::snapshot).toList();
        JobHistory.refuseBeside(run.snapshot(), others);
        if (others.stream().filter(BackupJob::isRunning).count() >= MAX_RUNNING) {
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "This node runs " + MAX_RUNNING
                            + " backups and restores already. Wait for one to end; see system.backups");
        }
        if (own.size() >= JobHistory.KEPT_JOBS) {
            own.stream().filter(old -> old.outcome != null).findFirst().ifPresent(own::remove);
        }
        own.add(run);
        if (!fence.rescue().isOn()) {
            saver.execute(this::saveWhileAny);
        }
    }

    private UserException stopping() {
        return new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Node " + fence.node() + " is stopping");
    }

    private synchronized List<Run> runs() {
        return List.copyOf(own);
    }

    private synchronized void forget(Run run) {
        own.remove(run);
    }

    private void saveWhileAny() {
        try {
            while (!isClosed && !fence.rescue().isOn()) {
                long seen = ends.count();
                if (runs().isEmpty()) {
                    return;
                }
                ends.awaitBeyond(seen, SAVE_EVERY);
                runs().forEach(Run::save);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closing
        }
    }

    /** Cancels the running jobs, and waits a while for them to clean up. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        runs().forEach(run -> run.context.cancel());
        Deadline deadline = Deadline.after(fence.ticker(), CLOSE_TIMEOUT);
        try {
            for (long seen = ends.count(); runs().stream().anyMatch(run -> !run.isOver); seen = ends.count()) {
                if (!ends.awaitBeyond(seen, Duration.ofNanos(deadline.remainingNs()))) {
                    LOG.warn("A backup or restore has not ended within {} s, and is left behind",
                            CLOSE_TIMEOUT.toSeconds());
                    runs().forEach(run -> Optional.ofNullable(run.thread).ifPresent(Task::interrupt));
                    break;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        saver.close();
    }

    /** A job that has begun. */
    public final class Run {
        private final BackupJob.Start start;
        private final QueryContext context;
        private final boolean countsAsGood;
        private final StatementWatch watch;
        private volatile boolean isInHistory;
        private volatile @Nullable BackupJob outcome;
        /** It has an outcome, and has tried to save it. */
        private volatile boolean isOver;
        private volatile @Nullable Task thread;

        private Run(BackupJob.Start start, QueryContext context, boolean countsAsGood) {
            this.start = start;
            this.context = context;
            this.countsAsGood = countsAsGood;
            watch = new StatementWatch(context);
        }

        /** Does the work on this thread, and throws what it throws. */
        public void run(Consumer<BackupWatch> work) {
            try {
                watch.checkCancelled();
                work.accept(watch);
            } catch (RuntimeException | Error e) {
                end(e);
                throw e;
            }
            end(null);
        }

        /**
         * Does the work on a thread of its own, which takes over the statement's allowance.
         *
         * @param atEnd gets the failure, or null
         */
        public void start(Consumer<BackupWatch> work, Consumer<@Nullable Throwable> atEnd) {
            thread = threads.start("backup-job", () -> {
                Throwable failure = null;
                try {
                    run(own -> context.allowance().during(() -> {
                        work.accept(own);
                        return true;
                    }));
                } catch (RuntimeException | Error e) {
                    failure = e;
                }
                atEnd.accept(failure);
            });
        }

        private BackupJob snapshot() {
            BackupJob ended = outcome;
            return ended == null ? watch.snapshot(start) : ended;
        }

        private void end(@Nullable Throwable failure) {
            BackupJob last = watch.snapshot(start);
            if (failure == null) {
                outcome = last.ended(last.kind().done, "", clock.millis());
                LOG.info("{} '{}' is done: {} files and {} bytes were copied", last.kind(), last.id(),
                        last.counts().copied().files(),
                        last.counts().copied().bytes());
            } else {
                UserException error = UserErrors.of(failure);
                boolean isCancelled = error.code() == ErrorCode.QUERY_WAS_CANCELLED;
                boolean isDone = watch.hasTakenEffect();
                String why = (isCancelled && isClosed && !isDone ? stopping() : error).describe();
                outcome = last.ended(
                        isDone ? last.kind().done : isCancelled ? last.kind().cancelled : last.kind().failed,
                        StatementWatch.shortened(why), clock.millis());
                LOG.warn("{} '{}' has ended with an error: {}", last.kind(), last.id(), why,
                        error.code() == ErrorCode.LOGICAL_ERROR ? failure : null);
            }
            save();
            isOver = true;
            ends.raise();
        }

        private void save() {
            BackupJob job = snapshot();
            if (fence.rescue().isOn() || (job.isRunning() && !isInHistory)) {
                return;
            }
            try {
                history.save(job, countsAsGood && job.status() == BackupJob.Status.BACKUP_CREATED
                        && job.counts().expected().files() > 0);
                if (!job.isRunning()) {
                    forget(this);
                }
            } catch (RetriableException e) {
                LOG.debug("The history lacks the latest of job '{}' for now: {}", job.id(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("Job '{}' cannot be written to the history", job.id(), e);
                if (!job.isRunning()) {
                    forget(this);
                }
            }
        }
    }
}

package io.millrace.backup.operation;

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
 * Runs this node's operations, and records them in the history. Any thread. The thread {@code backup-progress} writes the progress, and
 * exists only while there is something to write.
 */
public final class BackupOperations implements AutoCloseable {
    static final int MAX_RUNNING = 16;
    static final Duration SAVE_EVERY = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(BackupOperations.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final OperationHistory history;
    private final WriterFence fence;
    private final Threads threads;
    private final InstantSource clock;
    private final Worker saver;
    private final Signal ends;
    /** Those that run, and those whose end ZooKeeper lacks; the oldest first. Guarded by this. */
    private final List<Run> own = new ArrayList<>();
    private volatile boolean isClosed;

    public BackupOperations(OperationHistory history, WriterFence fence, Threads threads, InstantSource clock) {
        this.history = history;
        this.fence = fence;
        this.threads = threads;
        this.clock = clock;
        saver = new Worker(threads, "backup-progress");
        ends = threads.newSignal();
    }

    /** The operations of the cluster, the oldest first. In rescue mode, those that this node has run since then. */
    public List<BackupOperation> all() {
        List<Run> runs = runs(); // read before the history: an operation that leaves this list is already there
        Map<BackupOperation.Start, BackupOperation> all = new HashMap<>();
        if (!fence.rescue().isOn()) {
            history.all().forEach(operation -> all.put(operation.start(), operation));
        }
        runs.forEach(run -> all.put(run.start, run.snapshot()));
        return all.values().stream().sorted(Comparator.comparingLong(operation -> operation.start().atMs())).toList();
    }

    /**
     * Puts an operation into the history. The caller must then run it, once.
     *
     * @param context of its statement, whose cancellation ends the operation
     * @param countsAsGood whether its success, if it has parts, is that of {@link OperationHistory#lastGoodAtMs}
     * @throws UserException the id is taken, another RESTORE is running, or the node has too many operations
     */
    public Run begin(BackupOperation.Request wanted, QueryContext context, boolean countsAsGood) {
        Run run = new Run(
                new BackupOperation.Start(wanted, StatementWatch.shortened(context.queryId()), context.currentUser(),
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
                run.end(e); // the operation may have been written anyway, and must not stay "running" for ever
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
        List<BackupOperation> others = own.stream().map(Run::snapshot).toList();
        OperationHistory.refuseBeside(run.snapshot(), others);
        if (others.stream().filter(BackupOperation::isRunning).count() >= MAX_RUNNING) {
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "This node runs " + MAX_RUNNING
                            + " backups and restores already. Wait for one to end; see system.backups");
        }
        if (own.size() >= OperationHistory.KEPT_OPERATIONS) {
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

    /** Cancels the running operations, and waits a while for them to clean up. */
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

    /** An operation that has begun. */
    public final class Run {
        private final BackupOperation.Start start;
        private final QueryContext context;
        private final boolean countsAsGood;
        private final StatementWatch watch;
        private volatile boolean isInHistory;
        private volatile @Nullable BackupOperation outcome;
        /** It has an outcome, and has tried to save it. */
        private volatile boolean isOver;
        private volatile @Nullable Task thread;

        private Run(BackupOperation.Start start, QueryContext context, boolean countsAsGood) {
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

        private BackupOperation snapshot() {
            BackupOperation ended = outcome;
            return ended == null ? watch.snapshot(start) : ended;
        }

        private void end(@Nullable Throwable failure) {
            BackupOperation last = watch.snapshot(start);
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
            BackupOperation operation = snapshot();
            if (fence.rescue().isOn() || (operation.isRunning() && !isInHistory)) {
                return;
            }
            try {
                history.save(operation, countsAsGood && operation.status() == BackupOperation.Status.BACKUP_CREATED
                        && operation.counts().expected().files() > 0);
                if (!operation.isRunning()) {
                    forget(this);
                }
            } catch (RetriableException e) {
                LOG.debug("The history lacks the latest of job '{}' for now: {}", operation.id(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("Job '{}' cannot be written to the history", operation.id(), e);
                if (!operation.isRunning()) {
                    forget(this);
                }
            }
        }
    }
}

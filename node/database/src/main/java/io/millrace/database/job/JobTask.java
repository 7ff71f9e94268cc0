package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in one job. Each step reads the job anew, so a failed one is simply repeated. Owned by the job's thread. */
final class JobTask implements Loop.Step {
    private static final Logger LOG = LoggerFactory.getLogger(JobTask.class);
    /** Between two looks at the job, and between two rounds while other shards are behind. */
    static final Duration INTERVAL = Duration.ofMillis(250);
    /** While a statement or inserts may be waiting. */
    private static final Duration SOON = Duration.ofMillis(10);
    /** For so long after its start, a node that lacks the lease looks for it often, so that a small job ends quickly. */
    private static final Duration QUICK_START = Duration.ofSeconds(1);
    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(30);
    private static final int MOST_ERROR_CHARS = 2000;
    /** Besides the errors of values, these do not go away by waiting. */
    private static final Set<ErrorCode> FINAL = EnumSet.of(ErrorCode.ACCESS_DENIED, ErrorCode.UNKNOWN_USER,
            ErrorCode.NOT_IMPLEMENTED,
            ErrorCode.LIMIT_EXCEEDED, ErrorCode.TABLE_ALREADY_EXISTS, ErrorCode.HAVE_DEPENDENT_OBJECTS);

    private final JobServices shared;
    private final DdlService ddl;
    private final UUID id;
    private final Supplier<Catalog> followed;
    private final LogReading reading;
    private final Deadline quickUntil;
    private Deadline nextRound;
    /** When this node gives up on a freeze that others do not answer. */
    private Deadline thawAt;
    private String lastFreeze = "";
    private @Nullable TableMerges merges;
    private @Nullable Watch watch;

    /** @param followed the last catalog whose tables are open */
    JobTask(JobServices shared, DdlService ddl, UUID id, Supplier<Catalog> followed) {
        this.shared = shared;
        this.ddl = ddl;
        this.id = id;
        this.followed = followed;
        this.reading = new LogReading(shared, id.toString());
        this.quickUntil = shared.deadline(QUICK_START);
        this.nextRound = shared.deadline(Duration.ZERO);
        this.thawAt = nextRound;
    }

    @Override
    public void run(Loop loop) {
        shared.storage().rescue().requireOff();
        Catalog catalog = followed.get();
        Optional<TableEntry> view = filling(catalog);
        Optional<Versioned<Job>> running = shared.znodes().read(id).filter(job -> job.value().isRunning());
        if (view.isPresent() && running.isPresent()) {
            work(loop, catalog, view.get(), running.get());
        } else {
            tidyUp(loop);
        }
    }

    private Optional<TableEntry> filling(Catalog catalog) {
        return catalog.byUuid(id).filter(TableEntry::isFilling);
    }

    /** The catalog and the job change in one transaction, so it acts only if the job is the same before and after it reads the catalog. */
    private void tidyUp(Loop loop) {
        Optional<Versioned<Job>> job = shared.znodes().read(id);
        Optional<TableEntry> view = filling(shared.catalog().require());
        boolean isRunning = job.filter(found -> found.value().isRunning()).isPresent();
        loop.pauseFor(SOON);
        if (!shared.znodes().read(id).equals(job) || (view.isPresent() && isRunning)) {
            return;
        }
        if (isRunning) {
            var _ = shared.znodes().end(job.orElseThrow(), Job.Outcome.CANCELLED, 0, "");
        } else if (view.isPresent() && job.isEmpty()) {
            recordLoss(view.get());
        } else if (view.isPresent()) {
            drop(view.get());
        } else {
            loop.signalStop();
        }
    }

    private void recordLoss(TableEntry view) {
        long nowMs = shared.node().clock().millis();
        String error = "ZooKeeper has lost the progress of the job";
        Job.End end = new Job.End(Job.Outcome.FAILED, nowMs, JobCursor.Report.NONE, ErrorCode.ABORTED.number(), error,
                0);
        Job job = new Job(id, view.database(), view.name().name(), Optional.empty(), id, "", nowMs, 0, 0, List.of(),
                Optional.of(end));
        List<TablePath> logs = FillingViews.storedSource(ViewSources.of(view).orElseThrow(), followed.get())
                .map(shared.tables().inserts().shards()::logsOf)
                .orElse(List.of());
        if (shared.znodes()
                .write(Stream.concat(Stream.of(shared.znodes().creation(job)),
                        shared.znodes().heads(job, logs).marking(marks -> marks.without(job.id()))))) {
            LOG.warn("View {} is dropped. {}", view.name(), error);
        }
    }

    private void drop(TableEntry view) {
        DdlGuard isSameView = new DdlGuard((before, _) -> {
            if (before.entry(view.name()).filter(view::equals).isEmpty()) {
                throw new RetriableException("view " + view.name() + " is gone already");
            }
        }, _ -> true);
        var _ = ddl.execute(
                new DdlStatement.Drop(DdlStatement.EntityKind.VIEW, false, true, List.of(view.name()), null, true),
                view.database(), DDL_TIMEOUT, _ -> List.of(), isSameView);
    }

    private void work(Loop loop, Catalog catalog, TableEntry view, Versioned<Job> job) {
        Optional<TableEntry> table = FillingViews.storedSource(ViewSources.of(view).orElseThrow(), catalog)
                .filter(source -> source.uuid().equals(job.value().source()));
        if (table.isEmpty()) {
            fail(job, new UserException(ErrorCode.UNKNOWN_TABLE, "The source of the view was replaced"));
            return;
        }
        if (!(shared.tables().find(table.get().uuid()).orElse(null) instanceof MergeTreeSource source)) {
            throw new RetriableException("table " + table.get().name() + " is not open on this node");
        }
        TablePath log = source.replica().path();
        if (watch == null) {
            watch = shared.node().znodes().watch(log.log(), loop::wake);
        }
        LogReading.Seen seen = reading.look(source.replica());
        merges = shared.storage().merging().merges().find(table.get().uuid()).orElse(null);
        tellMerges(seen.marks().cursorOf(id.toString()));
        Leases leases = new Leases(shared.node().znodes(), shared.node().ephemerals());
        if (!loop.holdsLease(() -> leases.contend("job-" + id + "-" + log, shared.storage().nodeName()))) {
            loop.pauseFor(quickUntil.isPassed() ? INTERVAL : SOON);
            return;
        }
        try {
            loop.pauseFor(advance(job, view, table.get(), source, seen));
        } catch (UserException e) {
            if (!HistoryWriter.isOfValue(e) && !FINAL.contains(e.code())) {
                throw waiting(loop, source,
                        new RetriableException(String.valueOf(asDefiner(view, catalog, e).getMessage()), e));
            }
            fail(job, asDefiner(view, catalog, e));
            loop.pauseFor(SOON);
        } catch (StaleBlockException e) {
            LOG.debug("A batch of job {} is read again: {}", id, e.getMessage());
            loop.pauseFor(SOON);
        } catch (RetriableException e) {
            throw waiting(loop, source, e);
        }
    }

    /** Makes the next step in this log, and returns the pause after it. */
    private Duration advance(Versioned<Job> job, TableEntry view, TableEntry table, MergeTreeSource source,
            LogReading.Seen seen) {
        JobCursor cursor = seen.marks().cursorOf(id.toString()).orElse(null);
        if (cursor == null && job.value().paths().contains(seen.log())) {
            fail(job, new UserException(ErrorCode.ABORTED,
                    "The log " + seen.log() + " has lost the progress of the job"));
        } else if (cursor == null) {
            reading.begin(job, seen);
        } else if (cursor.upTo() == JobCursor.OPEN) {
            reading.boundRound(seen, cursor);
        } else if (cursor.isBetweenRounds()) {
            return betweenRounds(job, table, seen, cursor);
        } else if (reading.rest().isPositive()) {
            return Collections.min(List.of(INTERVAL, reading.rest()));
        } else {
            reading.copyBatch(source, view, cursor, job.value().rowsPerSecond());
        }
        return Duration.ZERO;
    }

    private Duration betweenRounds(Versioned<Job> job, TableEntry table, LogReading.Seen seen, JobCursor cursor) {
        String freeze = seen.marks().freezeOf(id.toString());
        if (!freeze.equals(lastFreeze)) {
            lastFreeze = freeze;
            thawAt = shared.deadline(JobMarks.LONGEST_FREEZE);
        }
        boolean isRoundDue = freeze.isEmpty() ? !cursor.isNear() : !freeze.equals(cursor.freeze());
        if (!isRoundDue && new JobCut(shared, ddl).advance(job, table)) {
            return Duration.ZERO;
        }
        if (isRoundDue || (freeze.isEmpty() && nextRound.isPassed())) {
            nextRound = shared.deadline(INTERVAL);
            reading.beginRound(seen, cursor);
            return Duration.ZERO;
        }
        if (!freeze.isEmpty() && thawAt.isPassed()) {
            var _ = shared.znodes().write(Stream.of(LogHead.mark(seen.log(), seen.head(), seen.marks().thawed())));
        }
        return INTERVAL; // the node that finishes last goes on for all, and that changes this head
    }

    /** Gives up the lease, since another replica may have the part or the room, and shows the reason in {@code system.jobs}. */
    private RetriableException waiting(Loop loop, MergeTreeSource source, RetriableException cause) {
        loop.releaseLease();
        reading.report(reading.look(source.replica()), shortened(cause));
        return cause;
    }

    /** Everybody who may read the view sees the error, and a view behind it may run with other rights. */
    private UserException asDefiner(TableEntry view, Catalog catalog, UserException e) {
        return Definers.isRefusal(e) ? e
                : new ViewErrors(shared.tables().services().server().definers().of(view), catalog).shown(e);
    }

    /** If the job has changed meanwhile, nothing is written, and the next step meets the same error. */
    private void fail(Versioned<Job> job, UserException e) {
        if (shared.znodes().end(job, Job.Outcome.FAILED, e.code().number(), shortened(e))) {
            LOG.warn("The job for view {} has failed, and the view is dropped: {}", job.value().fullName(),
                    e.describe());
        }
    }

    /** A message may quote a large value, and a znode must stay small. */
    private static String shortened(RuntimeException e) {
        String text = String.valueOf(e.getMessage());
        return text.length() <= MOST_ERROR_CHARS ? text : text.substring(0, MOST_ERROR_CHARS) + "…";
    }

    private void tellMerges(Optional<JobCursor> cursor) {
        if (merges != null) {
            merges.follow(id.toString(), cursor);
        }
    }

    @Override
    public void end() {
        tellMerges(Optional.empty());
        if (watch != null) {
            watch.close();
        }
    }
}

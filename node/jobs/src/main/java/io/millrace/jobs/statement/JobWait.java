package io.millrace.jobs.statement;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.jobs.runner.JobServices;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobErrors;
import io.millrace.jobs.state.RunningJob;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a statement wait for the job that it has started, and shows the job's progress as the statement's. The job goes on if the statement
 * ends first. The statement's thread uses this object once.
 */
final class JobWait {
    private static final Logger LOG = LoggerFactory.getLogger(JobWait.class);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

    private final JobServices services;
    private final LoggedDdl logged;
    private final Job job;
    private final QueryContext context;
    /** The last progress that was read. Other threads read it to show how much the statement has written. */
    private volatile JobCursor.Report shown = JobCursor.Report.NONE;

    JobWait(JobServices services, LoggedDdl logged, Job job, QueryContext context) {
        this.services = services;
        this.logged = logged;
        this.job = job;
        this.context = context;
    }

    /** Waits until no live node has the unfinished view or the hidden tables of a job that has ended. */
    static void awaitGone(JobServices services, LoggedDdl logged, UUID job, QueryContext context) {
        if (!Retry.every(Duration.ofMillis(10))
                .await(services.deadline(logged.timeout(context)),
                        () -> !RunningJob.isIn(logged.catalog().catalog(), job),
                        context::checkRunning)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                    "Job " + job + " has ended, but its tables are not dropped yet");
        }
        logged.ddl().awaitAll(logged.timeout(context));
    }

    /**
     * Waits until the job has ended, and this node can answer queries with its result.
     *
     * @throws UserException the job has failed or was cancelled, or the statement was cancelled
     */
    void run() {
        context.usage().followWrites(() -> shown.writtenRows(), () -> shown.writtenBytes());
        Job.End end = awaitEnd().orElseThrow(() -> new UserException(ErrorCode.UNFINISHED, "The job for "
                + job.fullName()
                + " has ended, but system.jobs no longer tells how. Look at the result before you send the statement again"));
        logged.ddl().awaitAll(logged.timeout(context));
        UnaryOperator<String> readable = text -> JobErrors.areShownTo(context.principal(), job, Optional.of(end),
                logged.catalog().catalog()) ? text : context.principal().withheldReason("jobs");
        if (end.outcome() == Job.Outcome.FAILED) {
            throw new UserException(DdlService.codeOf(end.errorCode()), undone() + ". " + readable.apply(end.error()));
        }
        if (end.outcome() == Job.Outcome.CANCELLED) {
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED,
                    undone() + ". Its job was cancelled"
                            + (end.error().isEmpty() ? "" : ". " + readable.apply(end.error())));
        }
        if (!end.warning().isEmpty()) {
            context.notice(readable.apply(end.warning()));
        }
        Catalog catalog = logged.catalog().catalog();
        catalog.attached(job.fullName())
                .stream()
                .flatMap(table -> catalog.reachedFrom(table).stream())
                .filter(table -> table.kind() == TableKind.MERGE_TREE && !table.isDetached())
                .forEach(this::catchUp);
    }

    /** Waits until this node's replica of the table has the new rows, so that the user's next query sees them. */
    private void catchUp(TableEntry table) {
        try {
            services.tables().catchUp(table);
        } catch (RetriableException e) {
            context.notice("The job is done, but " + e.getMessage() + ".");
        }
    }

    /** Returns the first sentence of an error, which says what the failed or cancelled job has not achieved. */
    private String undone() {
        return switch (job.subject().work()) {
            case Job.Populate work ->
                "View " + job.fullName() + (work.replaces().isPresent() ? " is not replaced" : " is not created");
            case Job.Rebuild _ -> "Table " + job.fullName() + " is not rebuilt";
            case Job.Reprocess _ -> "View " + job.fullName() + " is not reprocessed";
        };
    }

    /**
     * Waits for the job to end, and returns how it did. Only the newest records are kept, so the result is empty if the job has ended and
     * its record was pruned.
     */
    private Optional<Job.End> awaitEnd() {
        Signal changed = services.node().threads().newSignal();
        Retry retry = Retry.doubling(Duration.ofMillis(1), PROGRESS_INTERVAL);
        try (Watch _ = services.znodes().watch(job.id(), changed::raise)) {
            while (true) {
                context.checkRunning();
                long seen = changed.count();
                boolean isAtWork = RunningJob.isAtWorkIn(logged.catalog().catalog(), job.id());
                Optional<Job> now = look();
                boolean hasEnded = now.filter(Job::isRunning).isEmpty();
                if (hasEnded && !isAtWork) {
                    return now.flatMap(Job::end);
                }
                // Once the job has ended, this node's catalog shows that a moment later, so the pause is short then.
                var _ = changed.awaitBeyond(seen, hasEnded ? retry.nextPause() : PROGRESS_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw withJobGoingOn(new UserException(ErrorCode.ABORTED, "This node is stopping", e));
        } catch (UserException e) {
            throw withJobGoingOn(e);
        }
    }

    private UserException withJobGoingOn(UserException e) {
        return e.withDetail(". The job for " + job.fullName() + " goes on; system.jobs shows it, and how to cancel it");
    }

    /**
     * Reads the job, and shows its progress. While ZooKeeper does not answer, the job counts as running. The result is empty if its record
     * is gone.
     */
    private Optional<Job> look() {
        services.storage().rescue().requireOff();
        try {
            Optional<Job> now = services.znodes().read(job.id()).map(Versioned::value);
            now.map(services.znodes()::reportOf).ifPresent(this::show);
            return now;
        } catch (RetriableException e) {
            LOG.debug("The job for {} cannot be read now: {}", job.fullName(), e.getMessage());
            return Optional.of(job);
        }
    }

    private void show(JobCursor.Report report) {
        if (report.readRows() >= shown.readRows()) { // an ending job deletes its counts; the shown progress must not fall
            JobCursor.Report before = shown;
            shown = report;
            context.usage().expectRows(Math.max(0, report.totalRows() - context.usage().expectedRows()));
            context.addRead(report.readRows() - before.readRows(), 0);
        }
    }
}

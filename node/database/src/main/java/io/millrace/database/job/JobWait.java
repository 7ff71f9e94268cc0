package io.millrace.database.job;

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
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A statement that waits for its job, and shows its progress. The job does not depend on it. Used once, by the statement's thread. */
final class JobWait {
    private static final Logger LOG = LoggerFactory.getLogger(JobWait.class);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

    private final JobServices shared;
    private final LoggedDdl logged;
    private final Job job;
    private final QueryContext context;
    /** Other threads read it. */
    private volatile JobCursor.Report shown = JobCursor.Report.NONE;

    JobWait(JobServices shared, LoggedDdl logged, Job job, QueryContext context) {
        this.shared = shared;
        this.logged = logged;
        this.job = job;
        this.context = context;
    }

    /** Waits until no live node has the view or the shadows of a job that has ended. */
    static void awaitGone(JobServices shared, LoggedDdl logged, UUID job, QueryContext context) {
        if (!Retry.every(Duration.ofMillis(10))
                .await(shared.deadline(logged.timeout(context)), () -> !JobScene.isIn(logged.catalog().catalog(), job),
                        context::checkRunning)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                    "Job " + job + " has ended, but its tables are not dropped yet");
        }
        logged.ddl().awaitAll(logged.timeout(context));
    }

    /** @throws UserException the job has failed or was cancelled, or the statement was */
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

    /** So that the next query on this node has the new rows. */
    private void catchUp(TableEntry table) {
        try {
            shared.tables().catchUp(table);
        } catch (RetriableException e) {
            context.notice("The job is done, but " + e.getMessage() + ".");
        }
    }

    private String undone() {
        return switch (job.subject().work()) {
            case Job.Populate work ->
                "View " + job.fullName() + (work.replaces().isPresent() ? " is not replaced" : " is not created");
            case Job.Rebuild _ -> "Table " + job.fullName() + " is not rebuilt";
            case Job.Reprocess _ -> "View " + job.fullName() + " is not reprocessed";
        };
    }

    /** Empty if the znodes of later jobs have taken the place of its own. */
    private Optional<Job.End> awaitEnd() {
        Signal changed = shared.node().threads().newSignal();
        Retry retry = Retry.doubling(Duration.ofMillis(1), PROGRESS_INTERVAL);
        try (Watch _ = shared.znodes().watch(job.id(), changed::raise)) {
            while (true) {
                context.checkRunning();
                long seen = changed.count();
                boolean isAtWork = JobScene.isAtWorkIn(logged.catalog().catalog(), job.id());
                Optional<Job> now = look();
                boolean hasEnded = now.filter(Job::isRunning).isEmpty();
                if (hasEnded && !isAtWork) {
                    return now.flatMap(Job::end);
                }
                // The catalog of this node shows the end a moment later.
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

    /** While ZooKeeper does not answer, the job counts as running. */
    private Optional<Job> look() {
        shared.storage().rescue().requireOff();
        try {
            Optional<Job> now = shared.znodes().read(job.id()).map(Versioned::value);
            now.map(shared.znodes()::reportOf).ifPresent(this::show);
            return now;
        } catch (RetriableException e) {
            LOG.debug("The job for {} cannot be read now: {}", job.fullName(), e.getMessage());
            return Optional.of(job);
        }
    }

    private void show(JobCursor.Report report) {
        if (report.readRows() >= shown.readRows()) { // the cursors are gone a moment before the end is seen
            JobCursor.Report before = shown;
            shown = report;
            context.usage().expectRows(Math.max(0, report.totalRows() - context.usage().expectedRows()));
            context.addRead(report.readRows() - before.readRows(), 0);
        }
    }
}

package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A statement that waits for its job, and shows its progress. The job does not depend on it. Used once, by the statement's thread. */
final class JobWait {
    private static final Logger LOG = LoggerFactory.getLogger(JobWait.class);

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

    /** @throws UserException the job has failed or was cancelled, or the statement was */
    void run() {
        context.usage().followWrites(() -> shown.writtenRows(), () -> shown.writtenBytes());
        Job.End end = awaitEnd();
        if (end.outcome() != Job.Outcome.DONE) {
            String left = job.replaces().isPresent() ? " is not replaced" : " is not created";
            throw new UserException(
                    end.outcome() == Job.Outcome.FAILED ? DdlService.codeOf(end.errorCode())
                            : ErrorCode.QUERY_WAS_CANCELLED,
                    "View " + job.fullName() + left + ". "
                            + (end.outcome() == Job.Outcome.FAILED ? end.error() : "Its job was cancelled")
                            + (end.report().writtenRows() == 0 ? ""
                                    : ". " + end.report().writtenRows()
                                            + " rows were written. A target that was named with TO keeps them"));
        }
        logged.ddl().awaitAfter(end.cutAfter(), logged.timeout(context));
        Catalog catalog = logged.catalog().catalog();
        ForwardingTables.of(job.fullName(), catalog)
                .stream()
                .flatMap(name -> catalog.attached(name).stream())
                .filter(table -> table.kind() == TableKind.MERGE_TREE)
                .forEach(shared.tables()::catchUp);
    }

    private Job.End awaitEnd() {
        Retry retry = Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(100));
        try {
            while (true) {
                context.checkRunning();
                Optional<Job.End> end = look();
                if (end.isPresent()) {
                    return end.get();
                }
                if (!retry.pause(shared.deadline(Duration.ofMinutes(1)))) {
                    throw new UserException(ErrorCode.ABORTED, "This node is stopping");
                }
            }
        } catch (UserException e) {
            throw e.withDetail(
                    ". The job for view " + job.fullName() + " goes on; system.jobs shows it, and how to cancel it");
        }
    }

    /** Empty until the job has ended, and this node's catalog shows that. */
    private Optional<Job.End> look() {
        shared.storage().rescue().requireOff();
        try {
            Optional<Job> now = shared.znodes().read(job.view()).map(Versioned::value);
            now.map(shared.znodes()::reportOf).ifPresent(this::show);
            return now.flatMap(Job::end)
                    .filter(_ -> logged.catalog().catalog().byUuid(job.view()).filter(TableEntry::isFilling).isEmpty());
        } catch (RetriableException e) {
            LOG.debug("The job for view {} cannot be read now: {}", job.fullName(), e.getMessage());
            return Optional.empty();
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

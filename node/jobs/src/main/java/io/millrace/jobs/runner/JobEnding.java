package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobErrors;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.storage.partition.StagedParts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Ends a job that has failed or is cancelled, and removes what an ended job has left. A method returns false if something has changed since
 * it was read, and must then be called again. Thread-safe.
 */
public record JobEnding(JobServices services, DdlService ddl) {
    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(30);
    private static final int MOST_ERROR_CHARS = 2000;

    public boolean cancel(Versioned<Job> running) {
        return end(running, Job.Outcome.CANCELLED, 0,
                running.value().phase() == JobPhase.REPLACING
                        ? "Its tables were dropped or restored while table partitions were being replaced"
                        : "");
    }

    boolean fail(Versioned<Job> running, UserException cause) {
        return end(running, Job.Outcome.FAILED, cause.code().number(), shortened(cause));
    }

    /**
     * Returns the message of an error, shortened if need be. The message may quote a large value, and the znode that stores it must stay
     * small.
     */
    static String shortened(RuntimeException e) {
        String text = String.valueOf(e.getMessage());
        return text.length() <= MOST_ERROR_CHARS ? text : text.substring(0, MOST_ERROR_CHARS) + "…";
    }

    private boolean end(Versioned<Job> running, Job.Outcome outcome, int errorCode, String error) {
        Job job = running.value();
        JobHeads heads = services.znodes().heads(job);
        JobCursor.Report report = job.report(heads);
        List<ZnodeOp> ops = new ArrayList<>(heads.unmarking().toList());
        boolean keepsRows = report.writtenRows() > 0 && job.subject().work() instanceof Job.Populate work
                && !takeBack(job, work, ops);
        String text = !keepsRows ? error
                : error + (error.isEmpty() ? "" : ". ") + "Of " + report.writtenRows()
                        + " written rows, those stay that are in a topic, in a lake, or in a table with rows of others";
        ops.add(JobZnodes.replacement(running,
                job.ended(new Job.End(outcome, services.nowMs(), report, errorCode, text, 0, "",
                        JobErrors.quotedBy(job, services.catalog().applied().get())))));
        return services.znodes().write(ops.stream());
    }

    /**
     * Takes back the rows of a POPULATE that has failed or is cancelled: it adds operations that empty, shard by shard, each target table
     * which only this job has written to. Returns whether that removes all rows of the job.
     */
    private boolean takeBack(Job job, Job.Populate work, List<ZnodeOp> ops) {
        boolean isWhole = !work.sendsRows();
        for (var each : services.znodes()
                .heads(job.id(), work.targetLogs().stream().map(TablePath::new).toList())
                .byLog()
                .entrySet()) {
            LogHead head = each.getValue().value();
            if (head.jobs().onlyWriter().equals(job.mark()) && head.jobs().cursors().isEmpty()) {
                ops.addAll(StagedParts
                        .swapOf(services.node().znodes(), each.getKey(), UUID.fromString(head.incarnation()),
                                new LogEntry.SwapMark("job-" + job.id(), services.storage().nodeName(), false),
                                List.of())
                        .plan(each.getValue(), head.jobs().without(job.mark())));
            } else {
                isWhole = false;
            }
        }
        return isWhole;
    }

    /**
     * Cleans up after a job that has ended: drops the unfinished view of a POPULATE, or drops the hidden tables of another job and removes
     * its state from the tables' logs. Returns false if something has changed meanwhile, and must then be called again.
     */
    public boolean remove(Versioned<Job> ended, Catalog catalog) {
        Job job = ended.value();
        JobHeads heads = services.znodes().heads(job);
        List<ZnodeOp> ops = new ArrayList<>(heads.unmarking().toList());
        Job.End end = job.end().orElseThrow();
        ops.add(JobZnodes.replacement(ended, job.ended(heads.rollbackLoss()
                .map(reason -> new Job.End(end.outcome(), end.atMs(), end.report(), 0,
                        "The former table was dropped early: " + reason, 0, end.warning()))
                .orElse(end))));
        if (job.kind() != Job.Kind.POPULATE) {
            return ddl.log(catalog, new ShadowStep.Drop(job.id()), ops, services.ddlDeadline());
        }
        catalog.byUuid(job.id()).filter(TableEntry::isFilling).ifPresent(this::drop);
        return true;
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

    /**
     * Records a job as failed whose view or hidden tables the catalog has, while ZooKeeper has no record of it. That happens after a
     * recovery of ZooKeeper.
     */
    boolean recordLoss(UUID id, Catalog catalog) {
        Optional<ShadowJob> shadows = catalog.job(id);
        List<TableEntry> used = shadows.map(job -> job.uses().stream())
                .orElse(Stream.of(id))
                .flatMap(each -> catalog.byUuid(each).stream())
                .toList();
        TableEntry named = used.getFirst();
        Job.Work work = shadows.isEmpty() ? new Job.Populate(Optional.empty(), List.of(), false, false)
                : named.kind().isView() ? new Job.Reprocess(named.uuid(), List.of()) : new Job.Rebuild(0);
        String error = "ZooKeeper has lost the progress of the job" + switch (work) {
            case Job.Populate _ -> named.innerTable().isPresent() ? "" : ". The target keeps the rows that it has got";
            case Job.Rebuild _ ->
                shadows.orElseThrow().isSwapped() ? ". The table is rebuilt, and that can no longer be rolled back"
                        : "";
            case Job.Reprocess _ -> ". Some table partitions may be replaced already; send the statement again";
        };
        Job job = new Job(id, new Job.Subject(named.database(), named.name().name(), id, work),
                new Job.Terms("", services.nowMs(), 0, 0, false), Job.Progress.NONE,
                Optional.of(new Job.End(Job.Outcome.FAILED, services.nowMs(), JobCursor.Report.NONE,
                        ErrorCode.ABORTED.number(), error, 0)));
        List<TablePath> logs = Stream
                .concat(used.stream(),
                        ViewSources.of(named).flatMap(source -> FillingViews.storedSource(source, catalog)).stream())
                .filter(table -> table.kind() == TableKind.MERGE_TREE)
                .flatMap(table -> services.logsOf(table).stream())
                .toList();
        return services.znodes()
                .write(Stream.concat(Stream.of(services.znodes().creation(job)),
                        services.znodes().heads(id, logs).unmarking()));
    }
}

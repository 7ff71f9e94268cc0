package io.millrace.database.job;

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

/** Ends a job without its cut or swap, and removes what a job has left. Any thread. Each method returns false if it has to be repeated. */
record JobEnding(JobServices shared, DdlService ddl) {
    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(30);
    private static final int MOST_ERROR_CHARS = 2000;

    boolean cancel(Versioned<Job> running) {
        return end(running, Job.Outcome.CANCELLED, 0,
                running.value().progress().isSealed()
                        ? "Its tables were dropped or restored while table partitions were being replaced"
                        : "");
    }

    boolean fail(Versioned<Job> running, UserException cause) {
        return end(running, Job.Outcome.FAILED, cause.code().number(), shortened(cause));
    }

    /** A message may quote a large value, and a znode must stay small. */
    static String shortened(RuntimeException e) {
        String text = String.valueOf(e.getMessage());
        return text.length() <= MOST_ERROR_CHARS ? text : text.substring(0, MOST_ERROR_CHARS) + "…";
    }

    private boolean end(Versioned<Job> running, Job.Outcome outcome, int errorCode, String error) {
        Job job = running.value();
        JobZnodes.Heads heads = shared.znodes().heads(job.id(), job.paths());
        JobCursor.Report report = JobZnodes.reportOf(job, heads);
        List<ZnodeOp> ops = new ArrayList<>(heads.marking(marks -> marks.without(job.mark())).toList());
        boolean keepsRows = report.writtenRows() > 0 && job.subject().work() instanceof Job.Populate work
                && !takeBack(job, work, ops);
        String text = !keepsRows ? error
                : error + (error.isEmpty() ? "" : ". ") + "Of " + report.writtenRows()
                        + " written rows, those stay that are in a topic, in a lake, or in a table with rows of others";
        ops.add(shared.znodes()
                .replacement(running, job.ended(new Job.End(outcome, shared.nowMs(), report, errorCode, text, 0, "",
                        JobErrors.quotedBy(job, shared.catalog().applied().get())))));
        return shared.znodes().write(ops.stream());
    }

    /** Adds the operations that empty the logs which only this job has written to. Returns whether that removes all of its rows. */
    private boolean takeBack(Job job, Job.Populate work, List<ZnodeOp> ops) {
        boolean isWhole = !work.sendsRows();
        for (var each : shared.znodes()
                .heads(job.id(), work.targetLogs().stream().map(TablePath::new).toList())
                .byLog()
                .entrySet()) {
            LogHead head = each.getValue().value();
            if (head.jobs().onlyWriter().equals(job.mark()) && head.jobs().cursors().isEmpty()) {
                ops.addAll(StagedParts
                        .swapOf(shared.node().znodes(), each.getKey(), UUID.fromString(head.incarnation()),
                                new LogEntry.SwapMark("job-" + job.id(), shared.storage().nodeName(), false), List.of())
                        .plan(each.getValue(), head.jobs().without(job.mark())));
            } else {
                isWhole = false;
            }
        }
        return isWhole;
    }

    /** For a job that has ended: drops its view or its shadows, and removes its marks. */
    boolean remove(Versioned<Job> ended, Catalog catalog) {
        Job job = ended.value();
        List<ZnodeOp> ops = new ArrayList<>(
                shared.znodes().heads(job.id(), job.paths()).marking(marks -> marks.without(job.mark())).toList());
        Job.End end = job.end().orElseThrow();
        ops.add(shared.znodes()
                .replacement(ended, job.ended(breakOf(job)
                        .map(reason -> new Job.End(end.outcome(), end.atMs(), end.report(), 0,
                                "The former table was dropped early: " + reason, 0, end.warning()))
                        .orElse(end))));
        if (job.kind() != Job.Kind.POPULATE) {
            return ddl.log(catalog, new ShadowStep.Drop(job.id()), ops, shared.ddlDeadline());
        }
        catalog.byUuid(job.id()).filter(TableEntry::isFilling).ifPresent(this::drop);
        return true;
    }

    /** Why the former table of a rebuild lacks rows, if it does. */
    Optional<String> breakOf(Job job) {
        return shared.znodes()
                .heads(job.id(), job.paths())
                .cursors()
                .filter(JobCursor::isBroken)
                .map(cursor -> cursor.report().waitsFor())
                .findFirst();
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

    /** For a job that the catalog has, and ZooKeeper does not. It is written as one that has failed. */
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
                new Job.Terms("", shared.nowMs(), 0, 0, false), Job.Progress.NONE,
                Optional.of(new Job.End(Job.Outcome.FAILED, shared.nowMs(), JobCursor.Report.NONE,
                        ErrorCode.ABORTED.number(), error, 0)));
        List<TablePath> logs = Stream
                .concat(used.stream(),
                        ViewSources.of(named).flatMap(source -> FillingViews.storedSource(source, catalog)).stream())
                .filter(table -> table.kind() == TableKind.MERGE_TREE)
                .flatMap(table -> shared.logsOf(table).stream())
                .toList();
        return shared.znodes()
                .write(Stream.concat(Stream.of(shared.znodes().creation(job)),
                        shared.znodes().heads(id, logs).marking(marks -> marks.without(job.mark()))));
    }
}

package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.jobs.decision.LogDecision;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.jobs.state.RunningJob;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finishes a POPULATE or a rebuild. It freezes the source table, so that inserts wait while the job reads the last rows. Then it makes the
 * cutover, the transaction in which the view goes live or the rebuilt table replaces the old one. Any node that has caught up may try
 * either for all shards. Thread-safe.
 */
record Cutover(JobServices services, DdlService ddl) {
    /**
     * Makes inserts into the job's source table wait in all shards, by one transaction that freezes its logs. To keep that wait short, a
     * rebuild first checks the comparison of its old and new table, and prepares their swap.
     */
    void freeze(RunningJob running, JobHeads heads) {
        Job job = running.job();
        if (job.kind() == Job.Kind.REBUILD) {
            new Comparison(services, running).judge();
            new TableSwap(services, ddl, job.id()).prepare(running.catalog());
        }
        // The other shards may have stored more progress in the head znodes of their logs meanwhile, and the write needs the newest
        // versions.
        JobHeads now = services.znodes().heads(job.id(), heads.byLog().keySet());
        String token = services.node().newUuid().toString();
        if (LogDecision.mayFreeze(now) && services.znodes()
                .write(now.marking(marks -> marks.frozen(marks.cursorOf(job.mark()).orElseThrow(), token)))) {
            services.reach(JobFailpoints.AFTER_FREEZE);
        }
    }

    /** Lets inserts go on in all logs in which this job has made them wait. Where another job makes them wait, nothing changes. */
    void thaw(JobHeads heads) {
        var _ = services.znodes()
                .write(heads.marking(marks -> marks.freezeOf(heads.job()).isEmpty() ? marks : marks.thawed()));
    }

    /**
     * Makes the job take effect in one transaction: the populated view goes live, or the rebuilt table replaces the old one. It does
     * nothing if the shards, the catalog, the job or one of the {@code frozen} head znodes of the source's logs has changed since it was
     * read.
     */
    void commit(RunningJob running, JobHeads frozen) {
        Job job = running.job();
        List<ZnodeOp> ops = new ArrayList<>();
        var _ = services.shardsFor(ops);
        RunningJob now = new RunningJob(running.stored(), services.catalog().require());
        if (!RunningJob.isAtWorkIn(now.catalog(), job.id()) || !frozen.hasAll(services.logsOf(now.source()))) {
            return;
        }
        services.requireNoShardAway(now.source(), List.of(), now.catalog());
        JobCursor.Report report = job.report(frozen);
        if (job.subject().work() instanceof Job.Rebuild(long keepSeconds)) {
            var _ = new TableSwap(services, ddl, job.id()).commit(now, frozen, report, Duration.ofSeconds(keepSeconds),
                    ops);
        } else {
            frozen.marking(marks -> marks.without(job.mark()).withViewsSince(now.catalog().ddlIndex() + 1))
                    .forEach(ops::add);
            finishView(now, report, ops);
        }
    }

    /**
     * Ends a POPULATE, and lets inserts run its view from now on. It does nothing if the catalog or the job has changed since it was read.
     *
     * @param ops go into the same transaction. They must keep out all rows that the job has not read and that have not gone through the
     *     view
     */
    void finishView(RunningJob running, JobCursor.Report report, List<ZnodeOp> ops) {
        Job job = running.job();
        requireName(job, running.catalog());
        ZnodeOp end = JobZnodes.replacement(running.stored(), job.done(services.nowMs(), report, 0));
        services.reach(JobFailpoints.BEFORE_CUTOVER);
        if (ddl.finishFilling(running.catalog(), running.view().orElseThrow(), job.fullName(),
                Stream.concat(ops.stream(), Stream.of(end)).toList(), services.ddlDeadline())) {
            services.reach(JobFailpoints.AFTER_CUTOVER);
        }
    }

    /**
     * Fails a POPULATE if another table or view has taken the name of its view meanwhile. The job may replace only the view that had the
     * name at the start, because the author's rights were checked only for that one.
     */
    private static void requireName(Job job, Catalog catalog) {
        Optional<UUID> replaces = ((Job.Populate) job.subject().work()).replaces();
        catalog.entry(job.fullName())
                .map(TableEntry::uuid)
                .filter(holder -> !holder.equals(job.id()) && !replaces.equals(Optional.of(holder)))
                .ifPresent(_ -> {
                    throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                            "Another table has got the name " + job.fullName() + " meanwhile");
                });
    }
}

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

/** Carries out steps 4 and 5 of a POPULATE or a rebuild. Any node that is between two rounds may try them for all shards. Thread-safe. */
record Cutover(JobServices services, DdlService ddl) {
    /** Freezes all logs of the source in one transaction. A rebuild first does all work that need not wait for the freeze. */
    void freeze(RunningJob running, JobHeads heads) {
        Job job = running.job();
        if (job.kind() == Job.Kind.REBUILD) {
            new Comparison(services, running).judge();
            new TableSwap(services, ddl, job.id()).prepare(running.catalog());
        }
        // The other shards may have made more rounds meanwhile, and the freeze needs their newest heads.
        JobHeads now = services.znodes().heads(job.id(), heads.byLog().keySet());
        String token = services.node().newUuid().toString();
        if (LogDecision.mayFreeze(now) && services.znodes()
                .write(now.marking(marks -> marks.frozen(marks.cursorOf(job.mark()).orElseThrow(), token)))) {
            services.reach(JobFailpoints.AFTER_FREEZE);
        }
    }

    /** Ends this job's freeze in all logs. The freeze of another job stays. */
    void thaw(JobHeads heads) {
        var _ = services.znodes()
                .write(heads.marking(marks -> marks.freezeOf(heads.job()).isEmpty() ? marks : marks.thawed()));
    }

    /** Makes the cutover in one transaction. It does nothing if the shards, the catalog, the job or a head has changed since it was read. */
    void commit(RunningJob running, JobHeads frozen) {
        Job job = running.job();
        List<ZnodeOp> ops = new ArrayList<>();
        var _ = services.shardsFor(ops);
        RunningJob now = new RunningJob(running.stored(), services.catalog().require());
        if (!RunningJob.isAtWorkIn(now.catalog(), job.id()) || !frozen.hasAll(services.logsOf(now.source()))) {
            return;
        }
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
     * Refuses to replace any other view than the one that had the name at the start, because the author's rights were checked only for that
     * one.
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

package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Steps 4 and 5 of a POPULATE or a rebuild. Any node that is between two rounds may try them. Any thread. */
record JobCut(JobServices shared, DdlService ddl) {
    /** What the marks of all logs call for. */
    enum Step {
        WAIT, FREEZE, THAW, CUT;

        /** Pure. */
        static Step of(String job, List<JobMarks> logs) {
            Set<String> freezes = logs.stream().map(marks -> marks.freezeOf(job)).collect(Collectors.toSet());
            if (freezes.size() > 1) {
                return THAW; // a writer has ended the freeze of one, or a shard was added
            }
            if (!freezes.contains("")) {
                return logs.stream().allMatch(marks -> marks.isReadWhole(job)) ? CUT : WAIT;
            }
            return logs.stream()
                    .allMatch(marks -> !marks.isFrozen() && marks.cursorOf(job).filter(JobCursor::isNear).isPresent())
                            ? FREEZE
                            : WAIT;
        }
    }

    /** @return whether there was something to do, so that it is worth looking again at once */
    boolean advance(JobScene scene) {
        Job job = scene.job();
        List<TablePath> needed = shared.logsOf(scene.source());
        JobZnodes.Heads heads = shared.znodes()
                .heads(job.id(), Stream.concat(needed.stream(), job.paths().stream()).collect(Collectors.toSet()));
        Step step = heads.byLog().keySet().containsAll(needed) ? Step.of(job.mark(), heads.marks().toList())
                : Step.WAIT;
        switch (step) {
            case WAIT -> {
                return false;
            }
            case FREEZE -> {
                return freeze(scene, heads);
            }
            case THAW -> {
                var _ = shared.znodes()
                        .write(heads.marking(marks -> marks.freezeOf(job.mark()).isEmpty() ? marks : marks.thawed()));
            }
            case CUT -> cut(scene, heads);
        }
        return true;
    }

    private boolean freeze(JobScene scene, JobZnodes.Heads heads) {
        Job job = scene.job();
        if (job.kind() == Job.Kind.REBUILD) {
            if (!shared.logsOf(scene.source())
                    .stream()
                    .map(TablePath::path)
                    .allMatch(job.progress().totals()::containsKey)) {
                return false;
            }
            new Comparison(shared, scene).judge();
            new TableSwap(shared, ddl, job.id()).prepare(scene.catalog());
        }
        // The other shards have made more rounds meanwhile, and the freeze needs their newest heads.
        JobZnodes.Heads now = shared.znodes().heads(job.id(), heads.byLog().keySet());
        String token = shared.node().newUuid().toString();
        if (Step.of(job.mark(), now.marks().toList()) == Step.FREEZE
                && shared.znodes()
                        .write(now.marking(marks -> marks.frozen(marks.cursorOf(job.mark()).orElseThrow(), token)))) {
            shared.reach(JobFailpoints.AFTER_FREEZE);
        }
        return true;
    }

    private void cut(JobScene scene, JobZnodes.Heads heads) {
        Job job = scene.job();
        List<ZnodeOp> ops = new ArrayList<>();
        var _ = shared.shardsFor(ops);
        JobScene now = new JobScene(scene.stored(), shared.catalog().require());
        if (!JobScene.isAtWorkIn(now.catalog(), job.id())
                || !heads.byLog().keySet().containsAll(shared.logsOf(now.source()))) {
            return;
        }
        JobCursor.Report report = JobZnodes.reportOf(job, heads);
        if (job.subject().work() instanceof Job.Rebuild(long keepSeconds)) {
            var _ = new TableSwap(shared, ddl, job.id()).commit(now, heads, report, Duration.ofSeconds(keepSeconds),
                    ops);
        } else {
            heads.marking(marks -> marks.without(job.mark()).withViewsSince(now.catalog().ddlIndex() + 1))
                    .forEach(ops::add);
            finishView(now, report, ops);
        }
    }

    /**
     * Lets inserts run the view of a POPULATE, unless something has changed since it was read.
     *
     * @param ops keep out all rows that the job has not read and that have not gone through the view
     */
    void finishView(JobScene scene, JobCursor.Report report, List<ZnodeOp> ops) {
        Job job = scene.job();
        requireName(job, scene.catalog());
        ZnodeOp end = shared.znodes().replacement(scene.stored(), job.done(shared.nowMs(), report, 0));
        shared.reach(JobFailpoints.BEFORE_CUT);
        if (ddl.finishFilling(scene.catalog(), scene.view().orElseThrow(), job.fullName(),
                Stream.concat(ops.stream(), Stream.of(end)).toList(), shared.ddlDeadline())) {
            shared.reach(JobFailpoints.AFTER_CUT);
        }
    }

    /** The author's rights were checked for the view that had the name then. */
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

package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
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

/** Steps 4 and 5 of a job. Any node that is between two rounds may try them. Any thread. */
record JobCut(JobServices shared, DdlService ddl) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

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
    boolean advance(Versioned<Job> running, TableEntry source) {
        Job job = running.value();
        Set<TablePath> needed = neededLogs(source);
        JobZnodes.Heads heads = shared.znodes()
                .heads(job, Stream.concat(needed.stream(), job.paths().stream()).collect(Collectors.toSet()));
        Step step = heads.byLog().keySet().containsAll(needed) ? Step.of(job.id(), heads.marks().toList()) : Step.WAIT;
        switch (step) {
            case WAIT -> {
                return false;
            }
            case FREEZE -> {
                String token = UUID.randomUUID().toString();
                if (shared.znodes()
                        .write(heads.marking(marks -> marks.frozen(marks.cursorOf(job.id()).orElseThrow(), token)))) {
                    shared.reach(JobFailpoints.AFTER_FREEZE);
                }
            }
            case THAW -> {
                var _ = shared.znodes()
                        .write(heads.marking(marks -> marks.freezeOf(job.id()).isEmpty() ? marks : marks.thawed()));
            }
            case CUT -> cut(running, source, heads);
        }
        return true;
    }

    private Set<TablePath> neededLogs(TableEntry source) {
        return Set.copyOf(shared.tables().inserts().shards().logsOf(source));
    }

    private void cut(Versioned<Job> running, TableEntry source, JobZnodes.Heads heads) {
        Job job = running.value();
        List<ZnodeOp> ops = new ArrayList<>(shared.storage().topologies().checkOfShards());
        var _ = shared.storage().topologies().fresh();
        Catalog catalog = shared.catalog().require();
        Optional<TableEntry> view = catalog.byUuid(job.view()).filter(TableEntry::isFilling);
        if (view.isEmpty() || !heads.byLog().keySet().containsAll(neededLogs(source))) {
            return;
        }
        requireName(job, catalog);
        ops.add(shared.znodes()
                .replacement(running,
                        job.with(new Job.End(Job.Outcome.DONE, shared.node().clock().millis(), heads.report(), 0, "",
                                catalog.ddlIndex()))));
        heads.marking(marks -> marks.without(job.id()).withViewsSince(catalog.ddlIndex() + 1)).forEach(ops::add);
        shared.reach(JobFailpoints.BEFORE_CUT);
        if (ddl.finishFilling(catalog, view.get(), job.fullName(), ops, shared.deadline(TIMEOUT))) {
            shared.reach(JobFailpoints.AFTER_CUT);
        }
    }

    /** The author's rights were checked for the view that had the name then. */
    private static void requireName(Job job, Catalog catalog) {
        catalog.entry(job.fullName())
                .map(TableEntry::uuid)
                .filter(holder -> !holder.equals(job.view()) && !job.replaces().equals(Optional.of(holder)))
                .ifPresent(_ -> {
                    throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                            "Another table has got the name " + job.fullName() + " meanwhile");
                });
    }
}

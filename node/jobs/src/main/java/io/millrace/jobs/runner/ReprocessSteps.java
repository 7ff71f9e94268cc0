package io.millrace.jobs.runner;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.jobs.decision.ReprocessDecision;
import io.millrace.jobs.decision.TopicDecision;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobPhase;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.jobs.state.RunningJob;
import io.millrace.jobs.state.TopicShare;
import io.millrace.jobs.state.Totals;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Carries out the steps that only REPROCESS has, before it replaces table partitions: fixing which rows it recomputes, comparing the new
 * rows with the old, and deciding to go ahead. The job's thread owns this object.
 */
record ReprocessSteps(JobServices services, LogSteps log, TopicBatches topics) {
    /**
     * Reads the state of the job in the logs of its source and target tables, and returns the object that decides the next step from that.
     * The result is empty if the job's record has changed meanwhile, because the two may then not fit together.
     */
    Optional<ReprocessDecision> look(RunningJob running) {
        Job job = running.job();
        ReprocessDecision.Logs targets = withHeads(job, targetLogs(running));
        ReprocessDecision.Logs sources = withHeads(job,
                running.readsTopics() ? List.of() : services.logsOf(running.source()));
        Optional<JobCursor> ownCursor = running.readsTopics() ? Optional.empty()
                : log.ownPosition(running).marks().cursorOf(job.mark());
        Topology topology = services.storage().topologies().current();
        if (!namesOf(topology).containsAll(job.progress().shares().keySet())) { // a new shard must not be taken for one that is gone
            TopicDecision.requireReadingShards(job, namesOf(services.storage().topologies().fresh()));
        }
        return services.znodes()
                .read(job.id())
                .filter(now -> now.version() == running.stored().version())
                .map(_ -> new ReprocessDecision(job,
                        new ReprocessDecision.Shards(topology.names(), services.ownShard(), topology.isOwnEmptied()),
                        targets, sources, ownCursor));
    }

    private static List<String> namesOf(Topology topology) {
        return topology.withEmptied().map(Shard::name).toList();
    }

    private ReprocessDecision.Logs withHeads(Job job, List<TablePath> logs) {
        return new ReprocessDecision.Logs(logs, services.znodes().heads(job.id(), logs));
    }

    private List<TablePath> targetLogs(RunningJob running) {
        return running.job()
                .targets()
                .stream()
                .flatMap(target -> services.logsOf(running.table(target)).stream())
                .toList();
    }

    /**
     * Makes inserts into the tables that the REPROCESS will rewrite wait, and appends some entries without parts to the log of each. The
     * log then ends with block numbers that no part has, and which the new parts can take later. Those parts rank before all rows that are
     * inserted after this moment.
     */
    void freeze(RunningJob running, JobHeads targets, JobHeads sources) {
        Job job = running.job().withLogs(Stream.of(targets, sources).flatMap(heads -> heads.byLog().keySet().stream()));
        String node = services.storage().nodeName();
        String token = services.node().newUuid().toString();
        List<LogEntry> reserving = IntStream.range(0, PartitionSwap.reservedBlocks(job))
                .<LogEntry> mapToObj(
                        i -> new LogEntry.PartsDropped(token, node, List.of(), "REPROCESS reserves block " + i))
                .toList();
        JobCursor start = JobCursor.start(job.mark(), "");
        List<ZnodeOp> ops = new ArrayList<>(
                sources.marking(marks -> marks.with(start).withViewsSince(job.terms().ddlIndex())).toList());
        targets.byLog().forEach((path, head) -> {
            JobMarks frozen = head.value().jobs().frozen(start, token).withViewsSince(job.terms().ddlIndex());
            ops.addAll(new JointCommit.Entries(path, UUID.fromString(head.value().incarnation()), Map.of(), reserving)
                    .plan(head, frozen));
        });
        ops.add(JobZnodes.replacement(running.stored(), job));
        ops.add(services.afterClusterStatements(Set.copyOf(services.storage().topologies().current().names())));
        if (services.znodes().write(ops.stream())) {
            services.reach(JobFailpoints.AFTER_FREEZE);
        }
    }

    /**
     * Fixes which rows the REPROCESS recomputes, by storing where its source and its target tables end, and lets the waiting inserts go on.
     * The ends are read after the head znodes of the logs, and the transaction expects the versions of those heads. So it succeeds only if
     * inserts into the targets have waited all the time.
     */
    void bound(RunningJob running, JobHeads targets, JobHeads sources) {
        Job job = running.job().withLogs(sources.byLog().keySet().stream()); // a shard may have been added since the last step
        List<ZnodeOp> ops = new ArrayList<>();
        // The job reads nothing of a target table. Its progress is stored there only to keep the old parts from being merged with later
        // ones.
        targets.byLog()
                .forEach((path, head) -> ops.addAll(LogHead.mark(path, head,
                        head.value().jobs().thawed().with(roundToEnd(job, path).endRound(false)))));
        sources.byLog()
                .forEach((path, head) -> ops
                        .addAll(LogHead.mark(path, head, head.value().jobs().with(roundToEnd(job, path)))));
        Map<String, TopicShare> shares = new TreeMap<>(job.progress().shares());
        Map<String, Versioned<LedgerState>> ledgers = services.node()
                .fence()
                .readSettled(() -> topics.ledgersOf(shares.values().stream()));
        shares.replaceAll((_, share) -> share.roundUpTo(ledgers));
        ops.add(JobZnodes.replacement(running.stored(), job.withShares(shares, "")));
        services.reach(JobFailpoints.BEFORE_ROUND);
        var _ = services.znodes().write(ops.stream());
    }

    private JobCursor roundToEnd(Job job, TablePath path) {
        return JobCursor.start(job.mark(), "").boundRound(services.rounds().look(path).end(), "");
    }

    /**
     * Computes counts and sums over the old rows of each target table and over the recomputed rows in its hidden table, in this node's
     * shard, and stores them in the job.
     */
    void compare(RunningJob running) {
        String shard = services.ownShard();
        List<Totals> totals = running.job().targets().stream().map(target -> totalsOf(running, target)).toList();
        services.reach(JobFailpoints.AFTER_COMPARISON);
        // Other shards may change the job at any time, and that must not cost another comparison.
        Supplier<Optional<Versioned<Job>>> lackingTotals = () -> services.znodes()
                .read(running.job().id())
                .filter(now -> now.value().isRunning() && now.value().phase() != JobPhase.REPLACING
                        && !now.value().progress().totals().containsKey(shard));
        for (var now = lackingTotals.get(); now.isPresent(); now = lackingTotals.get()) {
            services.znodes().tryReplace(now.get(), now.get().value().withTotals(shard, totals));
        }
    }

    private Totals totalsOf(RunningJob running, Job.Target target) {
        TableEntry table = running.table(target);
        long lastOldBlock = services.rounds()
                .head(services.ownLogOf(table))
                .value()
                .jobs()
                .cursorOf(running.job().mark())
                .flatMap(JobCursor::heldBlocks)
                .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                        "The log of " + table.name() + " has lost the progress of the job"))
                .upTo();
        return new Comparison(services, running).take(table,
                part -> target.has(part.tablePartition()) && part.maxBlock() <= lastOldBlock);
    }

    /**
     * Fails the REPROCESS if the comparisons of all shards suggest that the recomputed rows lack something. Otherwise it seals the job,
     * which means that it begins to replace table partitions and can no longer be cancelled. Returns how long the job's thread should pause
     * afterwards.
     */
    Duration seal(RunningJob running) {
        Job job = running.job();
        List<ZnodeOp> ops = new ArrayList<>();
        if (!job.progress().totals().keySet().containsAll(services.shardsFor(ops))) {
            return JobRunner.INTERVAL; // a shard was added that this node did not know of when it decided
        }
        services.requireNoShardAway(running.source(), job.targets().stream().map(running::table).toList(),
                running.catalog());
        new Comparison(services, running).judge();
        // If another node was quicker, a log is marked as being replaced already, and the job's version then fails this transaction.
        services.znodes()
                .heads(job.id(), targetLogs(running))
                .marking(marks -> marks.cursorOf(job.mark())
                        .filter(cursor -> cursor.phase() instanceof CursorPhase.BetweenRounds)
                        .map(cursor -> marks.with(cursor.seal()))
                        .orElse(marks))
                .forEach(ops::add);
        List<Totals> all = job.progress().totals().values().stream().flatMap(List::stream).toList();
        ops.add(JobZnodes.replacement(running.stored(),
                job.with(new Job.Sealed(Totals.partitionsOf(all), Map.of(), Totals.grown(all)))));
        var _ = services.znodes().write(ops.stream());
        return Duration.ZERO;
    }
}

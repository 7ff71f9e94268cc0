package io.millrace.database.job;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses and makes the next step of REPROCESS in this node's shard, until the job is sealed. Owned by the job's thread. */
record Reprocessing(JobServices shared, LogReading log, TopicBatches topics) {
    /** Returns the pause after the step. */
    Duration advance(JobScene scene) {
        Job job = scene.job();
        JobZnodes.Heads targets = shared.znodes().heads(job.id(), targetLogs(scene));
        if (shared.znodes().read(job.id()).filter(now -> now.version() == scene.stored().version()).isEmpty()) {
            return Duration.ZERO; // the heads may be of after the cut, and the job of before
        }
        if (job.paths().isEmpty() || targets.cursors().anyMatch(cursor -> cursor.upTo() == JobCursor.OPEN)) {
            return cut(scene, targets);
        }
        List<TablePath> present = Stream.concat(targetLogs(scene).stream(), sourceLogs(scene).stream()).toList();
        if (!job.paths().containsAll(targetLogs(scene)) || !present.containsAll(job.paths())) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "A shard was added or removed during the job. Send the statement again");
        }
        if (scene.readsTopics() && !topics.shareOf(job).isBetweenRounds()) {
            return topics.copyBatch(scene);
        }
        Optional<JobCursor> own = scene.readsTopics() ? Optional.empty() : log.look(scene).marks().cursorOf(job.mark());
        if (own.filter(cursor -> !cursor.isBetweenRounds()).isPresent()) {
            return log.copyBatch(scene, own.get());
        }
        boolean isAllRead = job.progress().shares().values().stream().allMatch(TopicShare::isBetweenRounds)
                && shared.znodes().heads(job.id(), sourceLogs(scene)).cursors().allMatch(JobCursor::isBetweenRounds);
        return isAllRead ? compareAndSeal(scene) : JobTask.INTERVAL;
    }

    private List<TablePath> targetLogs(JobScene scene) {
        return scene.targets().stream().flatMap(target -> shared.logsOf(scene.table(target)).stream()).toList();
    }

    private List<TablePath> sourceLogs(JobScene scene) {
        return scene.readsTopics() ? List.of() : shared.logsOf(scene.source());
    }

    /**
     * Finds where the source and the targets stand at one moment. Their rows are committed together, so it is enough that the targets stand
     * still. Any node may do either half.
     */
    private Duration cut(JobScene scene, JobZnodes.Heads targets) {
        Job job = scene.job();
        if (scene.readsTopics() && !isClaimed(scene)) {
            return JobTask.INTERVAL;
        }
        JobZnodes.Heads sources = shared.znodes().heads(job.id(), sourceLogs(scene));
        if (targets.byLog().size() < targetLogs(scene).size() || sources.byLog().size() < sourceLogs(scene).size()) {
            return JobTask.INTERVAL; // a shard has not opened a table yet
        }
        if (targets.marks().allMatch(marks -> !marks.freezeOf(job.mark()).isEmpty())) {
            bound(scene, targets, sources);
        } else {
            freeze(scene, targets, sources);
        }
        return Duration.ZERO;
    }

    private boolean isClaimed(JobScene scene) {
        return topics.isStillComplete(scene) && shared.storage()
                .topologies()
                .current()
                .names()
                .stream()
                .allMatch(shard -> scene.job().progress().shares().getOrDefault(shard, TopicShare.NONE).isComplete());
    }

    /** Each target gets entries without parts. So its log ends with block numbers that the new rows can have. */
    private void freeze(JobScene scene, JobZnodes.Heads targets, JobZnodes.Heads sources) {
        Job job = scene.job().withLogs(Stream.of(targets, sources).flatMap(heads -> heads.byLog().keySet().stream()));
        String node = shared.storage().nodeName();
        String token = shared.node().newUuid().toString();
        List<LogEntry> reserving = IntStream.range(0, PartitionSwap.reservedBlocks(job))
                .<LogEntry> mapToObj(
                        i -> new LogEntry.PartsDropped(token, node, List.of(), "REPROCESS reserves block " + i))
                .toList();
        JobCursor start = JobCursor.start(job.mark(), "");
        List<ZnodeOp> ops = new ArrayList<>(
                sources.marking(marks -> marks.with(start).withViewsSince(job.terms().ddlIndex())).toList());
        targets.byLog()
                .forEach((path, head) -> ops.addAll(
                        new JointCommit.Entries(path, UUID.fromString(head.value().incarnation()), Map.of(),
                                reserving)
                                .plan(head,
                                        head.value()
                                                .jobs()
                                                .frozen(start, token)
                                                .withViewsSince(job.terms().ddlIndex()))));
        ops.add(shared.znodes().replacement(scene.stored(), job));
        if (shared.znodes().write(ops.stream())) {
            shared.reach(JobFailpoints.AFTER_FREEZE);
        }
    }

    /** The heads were read before the ends, and the transaction expects their versions. */
    private void bound(JobScene scene, JobZnodes.Heads targets, JobZnodes.Heads sources) {
        Job job = scene.job().withLogs(sources.byLog().keySet().stream()); // a shard may have come since the freeze
        JobCursor start = JobCursor.start(job.mark(), "");
        List<ZnodeOp> ops = new ArrayList<>();
        targets.byLog()
                .forEach((path, head) -> ops.addAll(
                        LogHead.mark(path, head,
                                head.value()
                                        .jobs()
                                        .thawed()
                                        .with(start.roundUpTo(log.look(path).end(), "").afterRound(false)))));
        sources.byLog()
                .forEach((path, head) -> ops.addAll(
                        LogHead.mark(path, head, head.value().jobs().with(start.roundUpTo(log.look(path).end(), "")))));
        Map<String, TopicShare> shares = new TreeMap<>(job.progress().shares());
        Map<String, Versioned<LedgerState>> ledgers = shared.node()
                .fence()
                .readSettled(() -> topics.ledgersOf(shares.values().stream()));
        shares.replaceAll((_, share) -> TopicBatches.roundOf(share, ledgers));
        ops.add(shared.znodes().replacement(scene.stored(), job.withShares(shares, "")));
        shared.reach(JobFailpoints.BEFORE_ROUND);
        var _ = shared.znodes().write(ops.stream());
    }

    private Duration compareAndSeal(JobScene scene) {
        Job job = scene.job();
        String shard = shared.storage().macros().shard();
        if (!job.progress().totals().containsKey(shard) && !shared.storage().topologies().current().isOwnEmptied()) {
            List<Totals> totals = scene.targets().stream().map(target -> totalsOf(scene, target)).toList();
            shared.reach(JobFailpoints.AFTER_COMPARISON);
            Supplier<Optional<Versioned<Job>>> lacking = () -> shared.znodes()
                    .read(job.id())
                    .filter(now -> now.value().isRunning() && !now.value().progress().isSealed()
                            && !now.value().progress().totals().containsKey(shard));
            for (var now = lacking.get(); now.isPresent(); now = lacking.get()) {
                shared.znodes().tryReplace(now.get(), now.get().value().withTotals(shard, totals));
            }
            return Duration.ZERO;
        }
        List<ZnodeOp> ops = new ArrayList<>();
        if (!job.progress().totals().keySet().containsAll(shared.shardsFor(ops))) {
            return JobTask.INTERVAL;
        }
        new Comparison(shared, scene).judge();
        shared.znodes()
                .heads(job.id(), targetLogs(scene))
                .marking(marks -> marks.cursorOf(job.mark()).map(cursor -> marks.with(cursor.sealed())).orElse(marks))
                .forEach(ops::add);
        List<Totals> all = job.progress().totals().values().stream().flatMap(List::stream).toList();
        ops.add(shared.znodes()
                .replacement(scene.stored(),
                        job.with(new Job.Sealed(Totals.partitionsOf(all), Map.of(), Totals.grown(all)))));
        var _ = shared.znodes().write(ops.stream());
        return Duration.ZERO;
    }

    private Totals totalsOf(JobScene scene, Job.Target target) {
        TableEntry table = scene.table(target);
        JobCursor cursor = shared.znodes()
                .head(shared.mergeTree(table).replica().path())
                .value()
                .jobs()
                .cursorOf(scene.job().mark())
                .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                        "The log of " + table.name() + " has lost the progress of the job"));
        return new Comparison(shared, scene).take(table,
                part -> target.has(part.tablePartition()) && part.maxBlock() <= cursor.upTo());
    }
}

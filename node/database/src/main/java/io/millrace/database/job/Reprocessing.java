package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.mergetree.AttachedRows;
import io.millrace.storage.partition.PartitionOverwrite;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.allowance.Allowance;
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
import java.util.stream.Stream;

/** Chooses and makes the next step of REPROCESS in this node's shard. Owned by the job's thread. */
record Reprocessing(JobServices shared, DdlService ddl, LogReading log, TopicReading topics) {
    /** For one transaction. Their copies need room on the disk at the same time. */
    private static final int MOST_PARTITIONS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Returns the pause after the step. */
    Duration advance(JobScene scene) {
        Job job = scene.job();
        if (job.progress().isSealed()) {
            return replace(scene);
        }
        JobZnodes.Heads targets = shared.znodes().heads(job.id(), targetLogs(scene));
        if (job.paths().isEmpty() || targets.cursors().anyMatch(cursor -> cursor.upTo() == JobCursor.OPEN)) {
            return cut(scene, targets);
        }
        if (!job.paths().containsAll(targetLogs(scene))) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "A shard was added during the job. Send the statement again");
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
        if (!topics.shareOf(scene.job()).isComplete()) {
            topics.write(scene, topics.claimed(scene));
        }
        return shared.storage()
                .topologies()
                .current()
                .names()
                .stream()
                .allMatch(shard -> scene.job().progress().shares().getOrDefault(shard, TopicShare.NONE).isComplete());
    }

    /** Each target gets an entry without parts. So its log ends at a block number that the new rows can have. */
    private void freeze(JobScene scene, JobZnodes.Heads targets, JobZnodes.Heads sources) {
        Job job = scene.job();
        String node = shared.storage().nodeName();
        String token = UUID.randomUUID().toString();
        JobCursor start = JobCursor.start(job.mark(), "");
        List<ZnodeOp> ops = new ArrayList<>(sources.marking(marks -> marks.with(start)).toList());
        targets.byLog()
                .forEach((path, head) -> ops.addAll(
                        new JointCommit.Entries(path, UUID.fromString(head.value().incarnation()), Map.of(),
                                List.of(new LogEntry.PartsDropped(token, node, List.of(), "REPROCESS begins")))
                                .plan(head,
                                        head.value()
                                                .jobs()
                                                .frozen(start, token)
                                                .withViewsSince(job.terms().ddlIndex()))));
        ops.add(shared.znodes()
                .replacement(scene.stored(),
                        job.withLogs(Stream.of(targets, sources).flatMap(heads -> heads.byLog().keySet().stream()))));
        if (shared.znodes().write(ops.stream())) {
            shared.reach(JobFailpoints.AFTER_FREEZE);
        }
    }

    /** The heads were read before the ends, and the transaction expects their versions. */
    private void bound(JobScene scene, JobZnodes.Heads targets, JobZnodes.Heads sources) {
        Job job = scene.job();
        JobCursor start = JobCursor.start(job.mark(), "");
        List<ZnodeOp> ops = new ArrayList<>();
        targets.byLog()
                .forEach((path, head) -> ops.add(
                        LogHead.mark(path, head,
                                head.value()
                                        .jobs()
                                        .thawed()
                                        .with(start.roundUpTo(log.look(path).end(), "").afterRound(false)))));
        sources.byLog()
                .forEach((path, head) -> ops.add(
                        LogHead.mark(path, head, head.value().jobs().with(start.roundUpTo(log.look(path).end(), "")))));
        Map<String, TopicShare> shares = new TreeMap<>(job.progress().shares());
        Map<String, Versioned<LedgerState>> ledgers = shared.node()
                .fence()
                .readSettled(() -> topics.ledgersOf(shares.values().stream()));
        shares.replaceAll((_, share) -> TopicReading.roundOf(share, ledgers));
        ops.add(shared.znodes().replacement(scene.stored(), job.withShares(shares, "")));
        shared.reach(JobFailpoints.BEFORE_ROUND);
        var _ = shared.znodes().write(ops.stream());
    }

    private Duration compareAndSeal(JobScene scene) {
        Job job = scene.job();
        String shard = shared.storage().macros().shard();
        if (!job.progress().totals().containsKey(shard) && !shared.storage().topologies().current().isOwnEmptied()) {
            List<Totals> totals = scene.targets().stream().flatMap(target -> totalsOf(scene, target).stream()).toList();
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
        ops.add(shared.znodes().replacement(scene.stored(), job.sealed()));
        var _ = shared.znodes().write(ops.stream());
        return Duration.ZERO;
    }

    private List<Totals> totalsOf(JobScene scene, Job.Target target) {
        TableEntry table = scene.table(target);
        JobCursor cursor = cursorIn(scene, table)
                .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                        "The log of " + table.name() + " has lost the progress of the job"));
        return new Comparison(shared, scene).take(table,
                part -> target.has(part.tablePartition()) && part.maxBlock() <= cursor.upTo());
    }

    private Optional<JobCursor> cursorIn(JobScene scene, TableEntry table) {
        return shared.znodes()
                .head(shared.mergeTree(table).replica().path())
                .value()
                .jobs()
                .cursorOf(scene.job().mark());
    }

    /** A log loses its cursor with its last table partition. The job ends when none is left. */
    private Duration replace(JobScene scene) {
        Job job = scene.job();
        for (Job.Target target : scene.targets()) {
            Optional<JobCursor> cursor = cursorIn(scene, scene.table(target));
            if (cursor.isPresent()) {
                replaceSome(scene, target, cursor.get());
                return Duration.ZERO;
            }
        }
        if (shared.znodes().heads(job.id(), targetLogs(scene)).cursors().findAny().isPresent()) {
            return JobTask.INTERVAL;
        }
        Catalog catalog = shared.catalog().require();
        JobZnodes.Heads heads = shared.znodes().heads(job.id(), job.paths());
        Job done = job.ended(Job.End.done(shared.nowMs(), JobZnodes.reportOf(job, heads), 0));
        var _ = ddl.log(catalog, new ShadowStep.Drop(job.id()),
                Stream.concat(heads.marking(marks -> marks.without(job.mark())),
                        Stream.of(shared.znodes().replacement(scene.stored(), done))).toList(),
                shared.ddlDeadline());
        return Duration.ZERO;
    }

    /** The cursor of a target names the last table partition that is replaced. */
    private void replaceSome(JobScene scene, Job.Target target, JobCursor cursor) {
        TableEntry table = scene.table(target);
        PartitionTable into = opened(table);
        PartitionTable from = opened(scene.shadowOf(table));
        List<String> rest = Stream.of(into, from)
                .flatMap(this::partitionsOf)
                .filter(partition -> target.has(partition) && partition.compareTo(cursor.next().partition()) > 0)
                .distinct()
                .sorted()
                .toList();
        List<String> some = rest.subList(0, Math.min(MOST_PARTITIONS, rest.size()));
        try (Allowance allowance = shared.contextOf(scene.query(), table.database()).allowance();
                PartitionOverwrite overwrite = new PartitionOverwrite(shared.node(), into, allowance, TIMEOUT)) {
            some.forEach(partition -> overwrite.copy(from, partition));
            shared.reach(JobFailpoints.BEFORE_CUT);
            while (true) {
                JointCommit.Entries entries = overwrite.entries(cursor.upTo());
                Versioned<LogHead> head = shared.znodes().head(entries.table());
                JobMarks marks = head.value().jobs();
                if (marks.cursorOf(cursor.job()).filter(cursor::isAtPlaceOf).isEmpty()) {
                    return;
                }
                JobMarks next = some.size() == rest.size() ? marks.without(cursor.job())
                        : marks.with(cursor.at(new JobCursor.Place(cursor.upTo(), some.getLast(), 0)));
                if (shared.znodes().write(entries.plan(head, next).stream())) {
                    shared.reach(JobFailpoints.AFTER_CUT);
                    return;
                }
            }
        }
    }

    private Stream<String> partitionsOf(PartitionTable table) {
        var _ = table.merges().sync(TIMEOUT);
        List<PartRecord> parts = table.replica().storage().partSet();
        var _ = table.merges().sync(TIMEOUT); // fails if the table is closed and only looks empty
        return parts.stream().map(part -> part.fact().tablePartition());
    }

    private PartitionTable opened(TableEntry table) {
        return AttachedRows.partitionTable(table, shared.mergeTree(table), shared.mergesOf(table),
                shared.storage().policies(), shared.tables().services().contexts());
    }
}

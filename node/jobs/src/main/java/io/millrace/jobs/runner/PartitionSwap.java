package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.mergetree.AttachedRows;
import io.millrace.jobs.decision.JobStep;
import io.millrace.jobs.decision.ReprocessDecision;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.JobTableNames;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.jobs.state.PartitionOffer;
import io.millrace.jobs.state.RunningJob;
import io.millrace.storage.partition.PartitionOverwrite;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces table partitions by the rows that a REPROCESS has recomputed, once those have passed the comparison. Each shard copies the new
 * parts out of the job's hidden tables, and stores an offer in the job: the log entries that would add the copies. Any node then commits
 * the offers of all shards in one transaction, which counts as a move between shards. So a query over all shards sees each row once, even
 * if the row changes its shard. The job's thread owns this object.
 */
final class PartitionSwap implements AutoCloseable {
    /** How many parts one transaction adds at most, in all shards together. */
    private static final int MOST_PARTS = 2 * ReprocessDecision.MOST_PARTITIONS;
    private static final int MOST_PARTS_IN_PARTITION = 64;
    private static final int MOST_THREADS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final JobServices services;
    private final DdlService ddl;
    /** The table partitions whose new parts this node has prepared in {@link #copies}. */
    private List<Job.Target> copied = List.of();
    private final Map<UUID, PartitionOverwrite> copies = new LinkedHashMap<>();
    private @Nullable Allowance allowance;

    PartitionSwap(JobServices services, DdlService ddl) {
        this.services = services;
        this.ddl = ddl;
    }

    /**
     * Returns how many block numbers the job reserves in each table that a REPROCESS rewrites, for the recomputed parts. Each new part of a
     * table partition needs a number of its own.
     */
    static int reservedBlocks(Job job) {
        return Math.clamp(MOST_PARTS / job.logs().size(), 1, MOST_PARTS_IN_PARTITION);
    }

    /**
     * Takes this shard one step towards the transaction in which a REPROCESS replaces some table partitions. A call either copies their new
     * parts out of the hidden tables, or stores in the job the log entries that would add the copies, or commits those entries of all
     * shards. Returns how long the job's thread should pause afterwards.
     */
    Duration replace(RunningJob running, JobStep.ReplacePartitions step) {
        if (!step.now().equals(copied)) {
            close();
        }
        if (!running.job().logs().contains(services.ownLogOf(running.table(step.now().getFirst())))) {
            return JobRunner.INTERVAL; // this shard was added after the job began, and has only newer rows
        }
        if (copied.isEmpty()) {
            copy(running, step.now());
            return Duration.ZERO;
        }
        Job.Sealed sealed = running.job().progress().sealed().orElseThrow();
        PartitionOffer own = offer(running);
        if (!own.equals(sealed.offers().get(services.ownShard()))) {
            services.znodes().tryReplace(running.stored(), running.job().with(sealed.with(services.ownShard(), own)));
            return Duration.ZERO;
        }
        return commit(running, sealed, step.later()) ? Duration.ZERO : JobRunner.INTERVAL;
    }

    private void copy(RunningJob running, List<Job.Target> next) {
        Allowance own = services.contextOf(running.query(), running.job().subject().database()).allowance();
        allowance = own;
        int partitionCount = next.stream()
                .mapToInt(target -> target.partitions().size() * services.logsOf(running.table(target)).size())
                .sum();
        int mostParts = Math.clamp(MOST_PARTS / partitionCount, 1, reservedBlocks(running.job()));
        for (Job.Target target : next) {
            TableEntry table = running.table(target);
            PartitionOverwrite overwrite = new PartitionOverwrite(services.node(), opened(table), own, TIMEOUT);
            copies.put(target.table(), overwrite);
            target.partitions()
                    .stream()
                    .sorted()
                    .forEach(partition -> overwrite.copy(opened(running.shadowOf(table)), partition, mostParts,
                            Math.min(MOST_THREADS, services.resources().threads().freeCoreCount())));
        }
        copied = next;
    }

    private PartitionTable opened(TableEntry table) {
        return AttachedRows.partitionTable(table, services.mergeTree(table), services.mergesOf(table),
                services.storage().policies(), services.tableServices().contexts());
    }

    /**
     * Returns this shard's offer: the log entries that would replace the old parts by this node's copies, and a fence token, which promises
     * that the node keeps the copies while the token is valid. Each step makes the offer anew, because the node may have invalidated the
     * earlier token. The token is taken before the entries, because making the entries proves that the tables were still open, and had the
     * copies, when the token was valid.
     */
    private PartitionOffer offer(RunningJob running) {
        FenceToken fence = services.node().fence().renewedFenceToken();
        return new PartitionOffer(fence, copied.stream().map(target -> {
            long lastOldBlock = services.rounds()
                    .head(services.ownLogOf(running.table(target)))
                    .value()
                    .jobs()
                    .cursorOf(running.job().mark())
                    .flatMap(JobCursor::heldBlocks)
                    .orElseThrow(() -> new StaleBlockException("the job has ended"))
                    .upTo();
            return PartitionOffer.Change.of(Objects.requireNonNull(copies.get(target.table())).entries(lastOldBlock));
        }).toList());
    }

    /**
     * Replaces the next table partitions in one transaction, with the log entries that each shard has offered for its new parts. Returns
     * false if a shard's offer is missing, or if something has changed since it was read.
     */
    private boolean commit(RunningJob running, Job.Sealed sealed, List<Job.Target> later) {
        Topology topology = services.storage().topologies().current();
        Set<String> live = topology.shards()
                .stream()
                .flatMap(shard -> shard.liveNodes().stream())
                .map(NodeInfo::name)
                .collect(Collectors.toSet());
        List<ZnodeOp> ops = new ArrayList<>();
        Map<TablePath, PartitionOffer.Change> byLog = new TreeMap<>();
        // The log entries that a node has offered do not count while that node is down, because nobody could fetch its parts. If several
        // shards share one log, the first offer for that log counts.
        sealed.offers().values().stream().filter(offer -> live.contains(offer.fence().node())).forEach(offer -> {
            ops.add(offer.fence().check());
            offer.changes().forEach(change -> byLog.putIfAbsent(new TablePath(change.log()), change));
        });
        // The job's own list of logs counts, and not the topology: the new rows of a shard that has left may replace old rows of others.
        JobHeads heads = services.znodes().heads(running.job());
        Set<String> tables = copied.stream().map(target -> target.table().toString()).collect(Collectors.toSet());
        if (!heads.hasCursorsIn(running.job().logs()) || heads.byLog()
                .entrySet()
                .stream()
                .anyMatch(log -> tables.contains(log.getValue().value().incarnation())
                        && !byLog.containsKey(log.getKey()))) {
            return false;
        }
        byLog.forEach((log, change) -> {
            Versioned<LogHead> head = services.rounds().head(log);
            ops.addAll(change.decoded().plan(head, head.value().jobs()));
        });
        copied.stream()
                .map(running::table)
                .filter(table -> !topology.isOneShard() && ShardPaths.isSharded(table))
                .forEach(table -> ops.add(countMove(running, table)));
        ops.add(JobZnodes.replacement(running.stored(), running.job()
                .with(new Job.Sealed(later, Map.of(),
                        sealed.grown()))));
        services.reach(JobFailpoints.BEFORE_CUTOVER);
        boolean isDone = services.znodes().write(ops.stream());
        if (isDone) {
            services.reach(JobFailpoints.AFTER_CUTOVER);
        }
        return isDone;
    }

    /**
     * Returns the operation that counts a replacement of table partitions as a move of rows between shards, so that a query over all shards
     * sees each row once. If a view writes to the table directly, and not through a Distributed table, its rows may be in any shard. The
     * operation then also records that the sharding key no longer tells where each row is.
     */
    private ZnodeOp countMove(RunningJob running, TableEntry table) {
        Placements placements = services.storage().placements();
        Optional<Versioned<Placement>> read = placements.read(table.uuid());
        Placement now = read.map(Versioned::value).orElse(Placement.KEYLESS).thawed();
        boolean isDirect = running.catalog().tables().anyMatch(view -> view.target().equals(Optional.of(table.name())));
        Placement next = now.withEnforced(now.isEnforced() && !isDirect).withMoves(now.moves() + 1);
        return read.map(old -> Placements.write(table.uuid(), next, old.version()))
                .orElseGet(() -> placements.create(table.uuid(), next));
    }

    /** Returns the error that ends a REPROCESS if one of its shards was given up before all table partitions were replaced. */
    Optional<UserException> lossOfShard(RunningJob running) {
        Job job = running.job();
        List<Job.Target> rest = job.progress().sealed().orElseThrow().rest();
        // A DROP deletes logs too, and cancels the job.
        if (rest.isEmpty() || services.znodes().heads(job).hasCursorsIn(job.logs())
                || !RunningJob.isAtWorkIn(services.catalog().require(), job.id())) {
            return Optional.empty();
        }
        String tables = job.targets()
                .stream()
                .map(target -> JobTableNames.nameOf(running.table(target), running.catalog()) + ": "
                        + outcomeOf(target, rest))
                .collect(Collectors.joining(". "));
        return Optional.of(new UserException(ErrorCode.ABORTED,
                "A shard was given up while table partitions were being replaced. Those that were replaced lack the new rows"
                        + " of that shard, and the others have their old rows. Send the statement again. " + tables));
    }

    private static String outcomeOf(Job.Target target, List<Job.Target> rest) {
        SortedSet<String> kept = new TreeSet<>();
        rest.stream()
                .filter(each -> each.table().equals(target.table()))
                .forEach(each -> kept.addAll(each.partitions()));
        SortedSet<String> replaced = new TreeSet<>(target.partitions());
        replaced.removeAll(kept);
        return "replaced are " + (target.partitions().isEmpty() ? "all but " + kept
                : replaced + ", and not " + kept);
    }

    /** Ends the REPROCESS as done and drops its hidden tables, in one transaction. */
    void finish(RunningJob running) {
        close();
        Job job = running.job();
        Catalog catalog = services.catalog().require();
        JobHeads heads = services.znodes().heads(job);
        Job done = job.done(services.nowMs(), job.report(heads), 0);
        var _ = ddl.log(catalog, new ShadowStep.Drop(job.id()),
                Stream.concat(heads.unmarking(),
                        Stream.of(JobZnodes.replacement(running.stored(), done))).toList(),
                services.ddlDeadline());
    }

    /**
     * Deletes the copied parts that were not committed. No other node can commit them afterwards, because this node invalidates its fence
     * token, which such a commit checks, before it deletes a part that a log might still come to name.
     */
    @Override
    public void close() {
        copies.values().forEach(PartitionOverwrite::close);
        copies.clear();
        copied = List.of();
        if (allowance != null) {
            allowance.close();
            allowance = null;
        }
    }
}

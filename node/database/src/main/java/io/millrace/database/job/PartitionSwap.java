package io.millrace.database.job;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntryCodec;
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
import io.millrace.storage.partition.PartitionOverwrite;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the table partitions of a sealed REPROCESS. Each shard copies them from its shadows, and offers the entries. Any node then
 * commits all offers in one transaction, which counts as a move between shards. So a reader of all shards sees a row once, also if it
 * changes its shard. Owned by the job's thread.
 */
final class PartitionSwap implements AutoCloseable {
    /** For one transaction, in all shards together. */
    private static final int MOST_PARTITIONS = 200;
    private static final int MOST_PARTS = 2 * MOST_PARTITIONS;
    private static final int MOST_PARTS_IN_PARTITION = 64;
    private static final int MOST_THREADS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final JobServices shared;
    private final DdlService ddl;
    /** The table partitions that {@link #copies} are of. */
    private List<Job.Target> copied = List.of();
    private final Map<UUID, PartitionOverwrite> copies = new LinkedHashMap<>();
    private @Nullable Allowance allowance;

    /** @param fence while it holds, its node keeps the parts */
    record Offer(FenceToken fence, List<Change> changes) {}

    /** The encoded entries for one log. */
    record Change(String log, UUID table, Map<String, Integer> structureVersions, List<String> entries) {
        static Change of(JointCommit.Entries entries) {
            return new Change(entries.table().path(), entries.tableId(), entries.structureVersions(),
                    entries.entries().stream().map(LogEntryCodec::encode).toList());
        }

        JointCommit.Entries decoded() {
            return new JointCommit.Entries(new TablePath(log), table, structureVersions,
                    entries.stream().map(text -> LogEntryCodec.decode(text, log)).toList());
        }
    }

    PartitionSwap(JobServices shared, DdlService ddl) {
        this.shared = shared;
        this.ddl = ddl;
    }

    /** The first so many table partitions, or all but those. Pure. */
    static List<Job.Target> split(List<Job.Target> rest, int count, boolean isFirst) {
        List<Job.Target> chosen = new ArrayList<>();
        int before = 0;
        for (Job.Target target : rest) {
            List<String> sorted = target.partitions().stream().sorted().toList();
            int at = Math.clamp(count - before, 0, sorted.size());
            List<String> some = isFirst ? sorted.subList(0, at) : sorted.subList(at, sorted.size());
            if (!some.isEmpty()) {
                chosen.add(new Job.Target(target.table(), Set.copyOf(some)));
            }
            before += sorted.size();
        }
        return chosen;
    }

    /** It depends only on the job, so all nodes choose alike. */
    private static int partitionsAtOnce(JobScene scene) {
        return Math.max(1, MOST_PARTITIONS * scene.targets().size() / scene.job().paths().size());
    }

    /** How many block numbers the cut keeps free in each target. Each new part of a table partition needs one. */
    static int reservedBlocks(Job job) {
        return Math.clamp(MOST_PARTS / job.paths().size(), 1, MOST_PARTS_IN_PARTITION);
    }

    /** Returns the pause after the step. */
    Duration advance(JobScene scene) {
        Job.Sealed sealed = scene.job().progress().sealed().orElseThrow();
        List<Job.Target> next = split(sealed.rest(), partitionsAtOnce(scene), true);
        if (!next.equals(copied)) {
            close();
        }
        if (next.isEmpty()) {
            end(scene);
            return Duration.ZERO;
        }
        String shard = shared.storage().macros().shard();
        if (!scene.job().paths().contains(shared.mergeTree(scene.table(next.getFirst())).replica().path())) {
            return JobTask.INTERVAL; // this shard has come since, and has only newer rows
        }
        if (copied.isEmpty()) {
            copy(scene, next);
            return Duration.ZERO;
        }
        Offer own = offer(scene);
        if (!own.equals(sealed.offers().get(shard))) {
            shared.znodes().tryReplace(scene.stored(), scene.job().with(sealed.with(shard, own)));
            return Duration.ZERO;
        }
        return commit(scene, sealed) ? Duration.ZERO : JobTask.INTERVAL;
    }

    private void copy(JobScene scene, List<Job.Target> next) {
        Allowance own = shared.contextOf(scene.query(), scene.job().subject().database()).allowance();
        allowance = own;
        int partitionCount = next.stream()
                .mapToInt(target -> target.partitions().size() * shared.logsOf(scene.table(target)).size())
                .sum();
        int mostParts = Math.clamp(MOST_PARTS / partitionCount, 1, reservedBlocks(scene.job()));
        for (Job.Target target : next) {
            TableEntry table = scene.table(target);
            PartitionOverwrite overwrite = new PartitionOverwrite(shared.node(), opened(table), own, TIMEOUT);
            copies.put(target.table(), overwrite);
            target.partitions()
                    .stream()
                    .sorted()
                    .forEach(partition -> overwrite.copy(opened(scene.shadowOf(table)), partition, mostParts,
                            Math.min(MOST_THREADS, shared.resources().threads().freeCoreCount())));
        }
        copied = next;
    }

    private PartitionTable opened(TableEntry table) {
        return AttachedRows.partitionTable(table, shared.mergeTree(table), shared.mergesOf(table),
                shared.storage().policies(), shared.tables().services().contexts());
    }

    /** A raised fence outdates an offer, so it is made anew in each step. The token comes first, as the entries prove that the tables are open. */
    private Offer offer(JobScene scene) {
        FenceToken fence = shared.node().fence().renewedFenceToken();
        return new Offer(fence, copied.stream().map(target -> {
            TablePath log = shared.mergeTree(scene.table(target)).replica().path();
            JobCursor cursor = shared.znodes()
                    .head(log)
                    .value()
                    .jobs()
                    .cursorOf(scene.job().mark())
                    .orElseThrow(() -> new StaleBlockException("the job has ended"));
            return Change.of(Objects.requireNonNull(copies.get(target.table())).entries(cursor.upTo()));
        }).toList());
    }

    private boolean commit(JobScene scene, Job.Sealed sealed) {
        Topology topology = shared.storage().topologies().current();
        Set<String> live = topology.shards()
                .stream()
                .flatMap(shard -> shard.liveNodes().stream())
                .map(NodeInfo::name)
                .collect(Collectors.toSet());
        List<ZnodeOp> ops = new ArrayList<>();
        Map<TablePath, Change> byLog = new TreeMap<>();
        // Nobody could fetch the parts of a node that is down. Of several offers for one log, the first counts.
        sealed.offers().values().stream().filter(offer -> live.contains(offer.fence().node())).forEach(offer -> {
            ops.add(offer.fence().check());
            offer.changes().forEach(change -> byLog.putIfAbsent(new TablePath(change.log()), change));
        });
        if (!copied.stream()
                .flatMap(target -> shared.logsOf(scene.table(target)).stream())
                .filter(scene.job().paths()::contains)
                .allMatch(byLog::containsKey)) {
            return false;
        }
        byLog.forEach((log, change) -> {
            Versioned<LogHead> head = shared.znodes().head(log);
            ops.addAll(change.decoded().plan(head, head.value().jobs()));
        });
        copied.stream()
                .map(scene::table)
                .filter(table -> !topology.isOneShard() && ShardPaths.isSharded(table))
                .forEach(table -> ops.add(countMove(scene, table)));
        ops.add(shared.znodes()
                .replacement(scene.stored(), scene.job()
                        .with(new Job.Sealed(split(sealed.rest(), partitionsAtOnce(scene), false), Map.of(),
                                sealed.grown()))));
        shared.reach(JobFailpoints.BEFORE_CUT);
        boolean isDone = shared.znodes().write(ops.stream());
        if (isDone) {
            shared.reach(JobFailpoints.AFTER_CUT);
        }
        return isDone;
    }

    /** Nothing has checked the shard of a row that a view has written past the Distributed table. */
    private ZnodeOp countMove(JobScene scene, TableEntry table) {
        Placements placements = shared.storage().placements();
        Optional<Versioned<Placement>> read = placements.read(table.uuid());
        Placement now = read.map(Versioned::value).orElse(Placement.KEYLESS).thawed();
        boolean isDirect = scene.catalog().tables().anyMatch(view -> view.target().equals(Optional.of(table.name())));
        Placement next = now.withEnforced(now.isEnforced() && !isDirect).withMoves(now.moves() + 1);
        return read.map(old -> Placements.write(table.uuid(), next, old.version()))
                .orElseGet(() -> placements.create(table.uuid(), next));
    }

    private void end(JobScene scene) {
        Job job = scene.job();
        Catalog catalog = shared.catalog().require();
        JobZnodes.Heads heads = shared.znodes().heads(job.id(), job.paths());
        Job done = job.done(shared.nowMs(), JobZnodes.reportOf(job, heads), 0);
        var _ = ddl.log(catalog, new ShadowStep.Drop(job.id()),
                Stream.concat(heads.marking(marks -> marks.without(job.mark())),
                        Stream.of(shared.znodes().replacement(scene.stored(), done))).toList(),
                shared.ddlDeadline());
    }

    /** Withdraws the offer: the fence is raised before a part that no log names is deleted. */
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

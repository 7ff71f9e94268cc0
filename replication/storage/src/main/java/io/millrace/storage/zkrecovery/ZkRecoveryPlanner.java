package io.millrace.storage.zkrecovery;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.Znode;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.JournalLimits;
import io.millrace.storage.journal.LedgerStates;
import io.millrace.storage.journal.RememberedNode;
import io.millrace.storage.journal.ZnodeCopy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the plan of a recovery. A pure function: the same reports give the same plan, in whatever order they come. */
public final class ZkRecoveryPlanner {

    /**
     * A table or an outbox that is recovered.
     *
     * @param name   for people
     * @param groups the consumer groups whose messages reach it. They count only where the journal is incomplete
     */
    public record Table(String name, Set<String> groups) {

        public Table {
            groups = Set.copyOf(groups);
        }
    }

    private final Map<UUID, Table> tables;
    private final PlanLines lines;
    private final HistorySides sides;
    private final SortedMap<LogId, LogBase> bases;
    /** The outdated ZooKeeper, if its history is continued. */
    private final SortedMap<String, Znode> tree;
    private final List<RememberedNode> missingNodes;
    private final Map<String, LedgerState> floor = new HashMap<>();
    private final Map<String, List<LedgerState>> copiedLedgers = new HashMap<>();

    /**
     * @param reports  at most one of each node
     * @param outdated by path: what a ZooKeeper of this cluster still has. Empty if it was emptied
     * @param tables   by the uuid that the stores have them under
     * @param rerun    the ON CLUSTER statements in doubt that their shard runs from the start, as {@code number@shard}. The others are
     *     given up
     */
    public static ZkRecoveryPlan plan(List<DiskReport> reports, SortedMap<String, Znode> outdated,
            Map<UUID, Table> tables, Set<String> rerun) {
        try {
            return new ZkRecoveryPlanner(reports, outdated, tables).plan(rerun);
        } catch (CorruptionException e) {
            // The reports were checked when they were read. If the damage is in them all the same, this throws again.
            ZkRecoveryPlanner planner = new ZkRecoveryPlanner(reports, new TreeMap<>(), tables);
            planner.lines.warn("What ZooKeeper still has is not used, because it is damaged: " + e.getMessage());
            return planner.plan(rerun);
        }
    }

    private ZkRecoveryPlanner(List<DiskReport> reports, SortedMap<String, Znode> outdated, Map<UUID, Table> tables) {
        this.tables = tables;
        this.lines = new PlanLines(tables);
        List<DiskEvidence> disks = reports.stream()
                .sorted(Comparator.comparing(DiskReport::node))
                .map(DiskEvidence::of)
                .toList();
        this.sides = HistorySides.of(disks, DiskEvidence.of(outdated), outdated); // step 1
        this.bases = LogBase.allOf(sides); // step 2
        this.tree = sides.kept().stream().anyMatch(DiskEvidence::isTree) ? outdated : new TreeMap<>();
        Set<String> reported = reports.stream().map(DiskReport::installationId).collect(Collectors.toSet());
        this.missingNodes = rememberedNodes().filter(node -> !reported.contains(node.installationId())).toList();
        Set<String> baseNodes = bases.values().stream().map(LogBase::node).collect(Collectors.toSet());
        Stream.concat(sides.kept().stream(), sides.forked().stream().filter(each -> baseNodes.contains(each.node())))
                .forEach(each -> LedgerStates.advance(floor, each.report().floor()));
        sides.kept()
                .stream()
                .flatMap(each -> each.report().znodeCopy().stream())
                .flatMap(znodeCopy -> znodeCopy.ledgers().entrySet().stream())
                .distinct()
                .forEach(each -> copiedLedgers.computeIfAbsent(each.getKey(), _ -> new ArrayList<>())
                        .add(each.getValue()));
    }

    /** The nodes in the newest znode copy. */
    private Stream<RememberedNode> rememberedNodes() {
        return sides.kept()
                .stream()
                .filter(each -> !each.isTree())
                .flatMap(each -> each.report().znodeCopy().stream())
                .max(Comparator
                        .<ZnodeCopy, Boolean> comparing(
                                znodeCopy -> !sides.formerClusterIds().contains(znodeCopy.clusterId()))
                        .thenComparingLong(ZnodeCopy::takenAtMs))
                .stream()
                .flatMap(znodeCopy -> znodeCopy.nodes().stream());
    }

    private ZkRecoveryPlan plan(Set<String> rerun) {
        SortedSet<String> forked = sides.forked()
                .stream()
                .filter(each -> !each.isTree())
                .map(DiskEvidence::node)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean isNodeMissing = !missingNodes.isEmpty();
        warnOfNodes(forked);
        List<LogBase> logs = bases.values()
                .stream()
                .filter(log -> tables.containsKey(log.replica().tableId()))
                .toList();
        logs.forEach(this::warnIfPlanIsLost);
        List<KnownCommit> commits = KnownCommit.allOf(sides, bases, floor);
        LedgerHoles.fill(LedgerHoles.between(commits.stream().filter(KnownCommit::isCertain).toList(), floor,
                _ -> Stream.empty()), commits);
        CommitSelection fates = new CommitSelection(commits, sides, floor, copiedLedgers,
                isNodeMissing, logs.stream().allMatch(LogBase::isAccountedFor), lines); // step 3
        List<ZkRecoveryPlan.Log> plans = planLogs(logs, commits, fates); // step 4

        StoredOffsets stored = new StoredOffsets(fates, copiedLedgers, lines);
        logs.forEach(log -> stored.add(log, Objects.requireNonNull(tables.get(log.replica().tableId())).groups()));
        SortedMap<String, String> texts = new PlannedLedgers(commits, fates, sides, floor, copiedLedgers, stored,
                isNodeMissing, lines).plan(); // step 5

        PlannedZnodes znodes = new PlannedZnodes(sides, lines); // step 6
        znodes.addOwn(logs, plans, tree);
        znodes.replay(fates.kept());
        boolean isWithoutJournal = sides.kept()
                .stream()
                .anyMatch(each -> !each.isTree() && each.report().znodeCopy().isEmpty()
                        && each.replicas()
                                .values()
                                .stream()
                                .anyMatch(replica -> replica.appliedIndex() != TableLog.START));
        znodes.settlePlacements(tables.keySet(), fates.givenUp(),
                isNodeMissing || isWithoutJournal || !forked.isEmpty());
        Set<String> lostIntents = commits.stream()
                .flatMap(KnownCommit::writersWithoutIntent)
                .collect(Collectors.toSet());
        znodes.settleOrders(fates.kept(), rerun, shard -> !forked.isEmpty() || rememberedNodes()
                .filter(node -> missingNodes.contains(node) || lostIntents.contains(node.name()))
                .anyMatch(node -> node.lastSeen().map(info -> info.shard().equals(shard)).orElse(true)));
        texts.putAll(znodes.texts(logs));
        return new ZkRecoveryPlan(plans, texts, forked, lines.all(), lines.doubts());
    }

    private List<ZkRecoveryPlan.Log> planLogs(List<LogBase> logs, List<KnownCommit> commits, CommitSelection fates) {
        SortedMap<LogId, PlannedLog> plans = new TreeMap<>();
        logs.forEach(log -> plans.put(log.id(), new PlannedLog(log, lines)));
        for (KnownCommit commit : fates.kept()) {
            commit.entries()
                    .map(each -> each.log().id())
                    .distinct()
                    .flatMap(id -> Stream.ofNullable(plans.get(id)))
                    .forEach(plan -> plan.keep(commit));
        }
        fates.takenBack()
                .stream()
                .flatMap(commit -> commit.applied().stream())
                .forEach(
                        each -> Optional.ofNullable(plans.get(each.log().id())).ifPresent(plan -> plan.takeBack(each)));
        // A writer that has reported knows what became of its parts, until it trims its journal. Another may have seen them committed.
        Set<String> known = commits.stream()
                .filter(commit -> !commit.isOnlyPrepared())
                .map(KnownCommit::token)
                .collect(Collectors.toSet());
        boolean isWriterUnknown = !missingNodes.isEmpty() || sides.forked().stream().anyMatch(each -> !each.isTree())
                || sides.kept().stream().anyMatch(each -> !each.isTree() && each.report().znodeCopy().isEmpty());
        long trimmedUntilMs = sides.kept().stream().mapToLong(DiskEvidence::mayBeTrimmedUntilMs).max().orElse(0);
        return plans.values()
                .stream()
                .map(plan -> plan.plan(tree, (log, part) -> !known.contains(part.token())
                        && (isWriterUnknown
                                || (part.changedAtMs() < trimmedUntilMs && log.hasNotReached(part.partId())))))
                .toList();
    }

    private void warnIfPlanIsLost(LogBase log) {
        if (log.hasLostItsPlan() && log.partSet().values().stream().anyMatch(part -> !part.sourceRanges().isEmpty())) {
            lines.warnOfDoubles("Table " + lines.table(log)
                    + " may have messages twice. The last recovery ended the history of node "
                    + log.node() + ", and ZooKeeper was lost again before that node had dropped the blocks that both"
                    + " histories had read. Look for doubled rows among those since the rollback");
        }
    }

    /** The others may have trimmed the blocks that went to the shard while its remaining nodes were stopped. */
    private void warnIfBehind(String shard) {
        long newestMs = Long.MIN_VALUE;
        long ownMs = Long.MIN_VALUE;
        // A node writes its first znode copy before it has caught up, and the second one some minutes later.
        long settledMs = Long.MIN_VALUE;
        for (DiskEvidence disk : sides.kept()) {
            for (ZnodeCopy znodeCopy : disk.report().znodeCopy().stream().toList()) {
                newestMs = Math.max(newestMs, znodeCopy.takenAtMs());
                NodeInfo own = znodeCopy.nodes()
                        .stream()
                        .flatMap(node -> node.lastSeen().stream())
                        .filter(node -> node.name().equals(disk.node()) && node.shard().equals(shard))
                        .findAny()
                        .orElse(null);
                if (own != null) {
                    ownMs = Math.max(ownMs, znodeCopy.takenAtMs());
                    if (znodeCopy.takenAtMs() - own.startedAtMs() >= JournalLimits.DEFAULT.copyInterval().toMillis()) {
                        settledMs = Math.max(settledMs, znodeCopy.takenAtMs());
                    }
                }
            }
        }
        long recentMs = newestMs - JournalLimits.DEFAULT.kept().toMillis() / 2;
        if (ownMs < recentMs) {
            lines.warn((ownMs == Long.MIN_VALUE
                    ? "No node of shard " + shard + " has reported what it has. Messages that went there"
                    : "Shard " + shard + " goes on from a node that last ran at about "
                            + Instant.ofEpochMilli(ownMs).truncatedTo(ChronoUnit.SECONDS)
                            + ". Messages that went there since")
                    + " may be missing, and are not read again");
        } else if (settledMs < recentMs && !floor.isEmpty()) {
            lines.warn("Shard " + shard
                    + " goes on from a node that had just started. If it had been stopped for over ten"
                    + " minutes and had not caught up, messages of that time may be missing, and are not read again");
        }
    }

    private void warnOfNodes(SortedSet<String> forked) {
        if (!missingNodes.isEmpty()) {
            lines.warn("These nodes have not reported with their disks: "
                    + missingNodes.stream().map(RememberedNode::name).collect(Collectors.joining(", "))
                    + ". INSERTs and other changes that only they had are lost. Messages that only they had are read again from Kafka,"
                    + " unless another line says otherwise");
        }
        missingNodes.stream()
                .flatMap(node -> node.lastSeen().stream())
                .map(NodeInfo::shard)
                .distinct()
                .forEach(this::warnIfBehind);
        if (!forked.isEmpty()) {
            lines.warnOfDoubles(
                    "After ZooKeeper was rolled back, the cluster has had two histories. That of these nodes does not go on: "
                            + String.join(", ", forked)
                            + ". Their drops and mutations since then are undone, except in shards that have no other node."
                            + " If both histories have read a topic for more than ten minutes, such a shard may have messages twice");
        }
    }
}

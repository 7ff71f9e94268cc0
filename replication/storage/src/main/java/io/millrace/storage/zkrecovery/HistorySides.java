package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.storage.journal.ReplicaReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Step 1: which history is continued. There are two if a node has not noticed that ZooKeeper was rolled back, and has written to it.
 *
 * @param kept             they do not contradict each other
 * @param forked           each contradicts one of them
 * @param formerClusterIds those that an earlier recovery has replaced
 * @param beginnings       by the ledger's path: the states from which it started anew
 */
record HistorySides(List<DiskEvidence> kept, List<DiskEvidence> forked, Set<String> formerClusterIds,
        Map<String, List<LedgerState>> beginnings) {

    /** The side of a later recovery wins; else the one with more nodes; else the one that has applied more. */
    static HistorySides of(List<DiskEvidence> disks, DiskEvidence outdated, SortedMap<String, Znode> tree) {
        List<DiskEvidence> all = Stream.concat(disks.stream(), Stream.of(outdated)).toList();
        Set<String> formerIds = disks.stream()
                .flatMap(disk -> disk.report().znodeCopy().stream())
                .flatMap(znodeCopy -> znodeCopy.formerClusterIds().stream())
                .collect(Collectors.toSet());
        Map<String, List<LedgerState>> beginnings = all.stream()
                .flatMap(DiskEvidence::beginnings)
                .distinct()
                .collect(Collectors.groupingBy(Map.Entry::getKey,
                        Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
        HistorySides sides = new HistorySides(new ArrayList<>(), new ArrayList<>(), formerIds, beginnings);
        Map<String, Set<String>> foes = new HashMap<>();
        all.forEach(each -> foes.put(each.node(), new HashSet<>()));
        BiConsumer<DiskEvidence, DiskEvidence> oppose = (a, b) -> {
            Objects.requireNonNull(foes.get(a.node())).add(b.node());
            Objects.requireNonNull(foes.get(b.node())).add(a.node());
        };
        Set<String> rolledBack = disks.stream()
                .filter(disk -> isAheadOf(tree, disk))
                .map(DiskEvidence::node)
                .collect(Collectors.toSet());
        for (DiskEvidence a : all) {
            all.stream().filter(b -> differInALog(a, b, rolledBack, !tree.isEmpty())).forEach(b -> oppose.accept(a, b));
        }
        sides.findDoubleReads(all, oppose);
        Function<DiskEvidence, List<DiskEvidence>> foesOf = of -> disks.stream()
                .filter(other -> Objects.requireNonNull(foes.get(of.node())).contains(other.node()))
                .toList();
        Map<String, List<DiskEvidence>> against = all.stream().collect(Collectors.toMap(DiskEvidence::node, foesOf));
        Function<DiskEvidence, List<DiskEvidence>> foesOnDisks = of -> against.getOrDefault(of.node(), List.of());
        Comparator<DiskEvidence> strongestFirst = Comparator.comparing(DiskEvidence::isTree)
                .thenComparing(sides::isFormer)
                .thenComparingInt(each -> foesOnDisks.apply(each).size())
                .thenComparingLong(each -> foesOnDisks.apply(each).stream().filter(foe -> hasMore(foe, each)).count())
                .thenComparing(DiskEvidence::node);
        for (DiskEvidence each : all.stream().sorted(strongestFirst).toList()) {
            boolean isOpposed = foesOnDisks.apply(each).stream().anyMatch(foe -> sides.isKept(foe.node()));
            (isOpposed ? sides.forked : sides.kept).add(each);
        }
        return sides;
    }

    boolean isKept(String node) {
        return kept.stream().anyMatch(each -> each.node().equals(node));
    }

    /** Whether the disk has missed a recovery. */
    boolean isFormer(DiskEvidence evidence) {
        return evidence.report()
                .znodeCopy()
                .filter(znodeCopy -> formerClusterIds.contains(znodeCopy.clusterId()))
                .isPresent();
    }

    /** Whether the ledger started anew after the first step's epoch, and no later than in the second's. */
    boolean isRestartedBetween(LedgerStep first, LedgerStep second) {
        long low = Math.min(first.after().epoch(), second.after().epoch());
        long high = Math.max(first.after().epoch(), second.after().epoch());
        return beginnings.getOrDefault(first.ledger(), List.of())
                .stream()
                .anyMatch(state -> low < state.epoch() && state.epoch() <= high);
    }

    private static boolean differInALog(DiskEvidence a, DiskEvidence b, Set<String> rolledBack, boolean hasTree) {
        return a.logs().keySet().stream().filter(log -> b.logs().containsKey(log)).anyMatch(log -> {
            LogStretches ofB = Objects.requireNonNull(b.logs().get(log));
            if (Objects.requireNonNull(a.logs().get(log)).firstDifference(ofB).isPresent()) {
                return true;
            }
            // The other replica is so far ahead that its log tail no longer overlaps. Then ZooKeeper decides: it matches only that replica.
            ReplicaReport own = a.replicas().get(log);
            ReplicaReport other = b.replicas().get(log);
            return hasTree && own != null && other != null && rolledBack.contains(a.node())
                    && !rolledBack.contains(b.node())
                    && other.publishedIndex() > own.appliedIndex()
                    && !ofB.covers(own.appliedIndex() - 1, own.appliedIndex());
        });
    }

    /** Whether one of its replicas has published more than the tree has. */
    private static boolean isAheadOf(SortedMap<String, Znode> tree, DiskEvidence disk) {
        return disk.replicas().values().stream().anyMatch(replica -> {
            String path = replica.path().replicas() + "/" + ZnodeName.escape(replica.replica());
            Znode found = tree.get(path);
            long inTree = found == null ? TableLog.START : ReplicaState.CODEC.parse(found.text(), path).appliedIndex();
            return inTree != TableLog.START && inTree < replica.publishedIndex();
        });
    }

    /** Two blocks with the same messages are of two histories, also if they went to different shards. */
    private void findDoubleReads(List<DiskEvidence> all, BiConsumer<DiskEvidence, DiskEvidence> oppose) {
        Set<String> takenBack = all.stream()
                .flatMap(DiskEvidence::entries)
                .flatMap(entry -> CommitSelection.takenBackBy(entry).stream())
                .collect(Collectors.toSet());
        Map<String, Map<LedgerStep, List<DiskEvidence>>> knownBy = new HashMap<>();
        all.forEach(each -> each.steps()
                .forEach((ledger, steps) -> steps.stream()
                        .filter(step -> !takenBack.contains(step.token()))
                        .forEach(step -> knownBy.computeIfAbsent(ledger, _ -> new HashMap<>())
                                .computeIfAbsent(step, _ -> new ArrayList<>())
                                .add(each))));
        for (Map<LedgerStep, List<DiskEvidence>> ofLedger : knownBy.values()) {
            List<LedgerStep> steps = ofLedger.keySet()
                    .stream()
                    .sorted(Comparator.comparingLong(LedgerStep::consumedBefore))
                    .toList();
            for (int i = 0; i < steps.size(); i++) {
                for (int k = i + 1; k < steps.size() && steps.get(k).consumedBefore() < steps.get(i).consumed(); k++) {
                    List<DiskEvidence> first = Objects.requireNonNull(ofLedger.get(steps.get(i)));
                    List<DiskEvidence> second = Objects.requireNonNull(ofLedger.get(steps.get(k)));
                    boolean isOneHistory = first.stream()
                            .anyMatch(a -> second.stream().anyMatch(b -> a.node().equals(b.node())));
                    if (steps.get(i).overlaps(steps.get(k)) && !isOneHistory
                            && !isRestartedBetween(steps.get(i), steps.get(k))) {
                        first.forEach(a -> second.forEach(b -> oppose.accept(a, b)));
                    }
                }
            }
        }
    }

    /** Compares the logs that both have; if these are equal, the disk that was active later wins. */
    private static boolean hasMore(DiskEvidence a, DiskEvidence b) {
        long lead = 0;
        for (Map.Entry<LogId, ReplicaReport> own : a.replicas().entrySet()) {
            ReplicaReport other = b.replicas().get(own.getKey());
            lead += other == null ? 0 : own.getValue().appliedIndex() - other.appliedIndex();
        }
        return lead != 0 ? lead > 0 : a.lastActiveAtMs() > b.lastActiveAtMs();
    }
}

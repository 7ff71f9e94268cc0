package io.millrace.coordination.link;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Step 2: finds the nodes that should leave their work to others. Not thread-safe.
 *
 * <p>A replica fetches a part from any other that has it. So replicas can work together as long as a chain of links leads from each to each,
 * even if some links between them fail. They are then a <i>strongly connected component</i> of the graph of links. In each shard, the
 * largest component works, and the nodes outside it are in trouble. A node without a report, such as one of release 0.4, is taken to reach
 * all others, but no node leaves its work to it.
 */
public final class LinkGraph {
    private final Topology topology;
    private final Map<String, LinkReport> reports;
    private final Map<String, Set<String>> workingByShard = new HashMap<>();

    /** @param reports those of the live nodes */
    public LinkGraph(Topology topology, Map<String, LinkReport> reports) {
        this.topology = topology;
        this.reports = reports;
    }

    /** Empty also if no other node could do better, as when all disks are full. */
    public Optional<Trouble> troubleOf(String node) {
        LinkReport report = reports.get(node);
        if (report == null) {
            return Optional.empty();
        }
        if (report.disk() != LinkReport.Disk.WELL) {
            return diskTroubleOf(report).filter(_ -> successorsOf(node).anyMatch(this::isFit));
        }
        List<String> others = workingBeside(node).stream()
                .filter(other -> !other.equals(node) && isWilling(other))
                .toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        if (!isWorking(node)) {
            return Optional
                    .of(new Trouble(Trouble.Kind.PEERS, "cannot exchange parts with " + String.join(", ", others)));
        }
        List<String> reachingAll = others.stream().filter(other -> missedShardOf(other).isEmpty()).toList();
        Optional<Shard> missed = missedShardOf(node).filter(_ -> !reachingAll.isEmpty());
        if (missed.isPresent()) {
            return Optional.of(new Trouble(Trouble.Kind.PEERS, "reaches no node of shard " + missed.get().name()));
        }
        boolean hasBetter = !report.silentBrokers().isEmpty() && reachingAll.stream()
                .map(reports::get)
                .anyMatch(other -> other.silentBrokers().isEmpty()
                        && other.reachedBrokers().containsAll(report.silentBrokers()));
        return hasBetter ? Optional.of(brokerTroubleOf(report.silentBrokers())) : Optional.empty();
    }

    /** Whether another node is at work that can take this one's share. */
    public boolean isReplaced(String node) {
        return successorsOf(node).anyMatch(other -> isFit(other) && !isDrained(other));
    }

    /** Whether a working node should treat another one as stopped, and not wait for the parts that only that one has. */
    public boolean isAway(String other, String node) {
        LinkReport theirs = reports.get(other);
        return isWorking(node) && ((theirs != null && theirs.disk() == LinkReport.Disk.HANGING)
                || (!reaches(node, other) && !isWorking(other)));
    }

    public boolean isDrained(String node) {
        return Optional.ofNullable(reports.get(node)).filter(LinkReport::isDrained).isPresent();
    }

    /** Returns one sentence for each node whose links or disk fail, and for each that has drained itself. */
    public List<String> failures() {
        List<String> sentences = new ArrayList<>();
        Set<String> reached = reports.values()
                .stream()
                .flatMap(each -> each.reachedBrokers().stream())
                .collect(Collectors.toSet());
        new TreeMap<>(reports).forEach((node, report) -> {
            if (!report.unreachable().isEmpty()) {
                sentences.add(unreachableText(node, report.unreachable()));
            }
            // A broker that no node reaches has stopped, and its consumers say so.
            List<String> silent = report.silentBrokers().stream().filter(reached::contains).toList();
            Stream.concat(silent.isEmpty() ? Stream.empty() : Stream.of(brokerTroubleOf(silent)),
                    diskTroubleOf(report).stream())
                    .forEach(trouble -> sentences.add("Node " + node + " " + trouble.text() + "."));
            if (report.isDrained()) {
                sentences.add("Node " + node + " has left its work to the other nodes, and comes back by itself.");
            }
        });
        return sentences;
    }

    public static String unreachableText(String node, Collection<String> others) {
        return "Node " + node + " cannot reach the interserver port of " + String.join(", ", others) + ".";
    }

    private static Optional<Trouble> diskTroubleOf(LinkReport report) {
        return switch (report.disk()) {
            case WELL -> Optional.empty();
            case FULL -> Optional.of(Trouble.FULL_DISK);
            case HANGING -> Optional.of(Trouble.HANGING_DISK);
        };
    }

    private static Trouble brokerTroubleOf(List<String> brokers) {
        return new Trouble(Trouble.Kind.BROKERS, "cannot reach the Kafka broker at " + String.join(", ", brokers));
    }

    /** A node whose disk fails commits nothing, so its topic partitions are better off even in another shard. */
    private Stream<String> successorsOf(String node) {
        return (hasGoodDisk(node) ? topology.shardOf(node).stream() : topology.shards().stream())
                .flatMap(shard -> liveNamesOf(shard).stream())
                .filter(other -> !other.equals(node));
    }

    private boolean isFit(String node) {
        return isWilling(node) && isWorking(node) && troubleOf(node).isEmpty();
    }

    private boolean isWilling(String node) {
        return reports.containsKey(node) && counts(node);
    }

    /** Whether the node adds to the size of its component. */
    private boolean counts(String node) {
        return hasGoodDisk(node)
                && Optional.ofNullable(reports.get(node)).filter(LinkReport::declinesWork).isEmpty();
    }

    private boolean hasGoodDisk(String node) {
        return Optional.ofNullable(reports.get(node)).flatMap(LinkGraph::diskTroubleOf).isEmpty();
    }

    private boolean reaches(String node, String other) {
        LinkReport report = reports.get(node);
        return report == null || !report.unreachable().contains(other);
    }

    private Optional<Shard> missedShardOf(String node) {
        return topology.shards()
                .stream()
                .filter(shard -> !shard.liveNodes().isEmpty()
                        && liveNamesOf(shard).stream().noneMatch(other -> reaches(node, other)))
                .findFirst();
    }

    private boolean isWorking(String node) {
        return workingBeside(node).contains(node);
    }

    private Set<String> workingBeside(String node) {
        return topology.shardOf(node)
                .map(shard -> workingByShard.computeIfAbsent(shard.name(), _ -> largestComponent(liveNamesOf(shard))))
                .orElse(Set.of());
    }

    /** Among equally large ones, that wins which is at work and so has the newest rows, and then the one whose parts reach most nodes. */
    private Set<String> largestComponent(List<String> live) {
        List<String> nodes = live.stream().filter(this::hasGoodDisk).sorted().toList();
        Map<String, Set<String>> sources = nodes.stream()
                .collect(Collectors.toMap(node -> node, node -> sourcesOf(node, nodes)));
        BiPredicate<String, String> getsPartsOf = (node, other) -> sources.getOrDefault(node, Set.of()).contains(other);
        return nodes.stream()
                .map(node -> nodes.stream()
                        .filter(other -> getsPartsOf.test(node, other) && getsPartsOf.test(other, node))
                        .collect(Collectors.toCollection(TreeSet::new)))
                .distinct()
                .max(Comparator
                        .comparingLong((TreeSet<String> component) -> component.stream().filter(this::counts).count())
                        .thenComparingLong(component -> component.stream().filter(node -> !isDrained(node)).count())
                        .thenComparingLong(component -> nodes.stream()
                                .filter(node -> getsPartsOf.test(node, component.first()))
                                .count())
                        .thenComparing(TreeSet::first, Comparator.reverseOrder()))
                .orElseGet(TreeSet::new);
    }

    /** The nodes whose parts get to this one, directly or through others. */
    private Set<String> sourcesOf(String node, List<String> nodes) {
        Set<String> found = new HashSet<>(Set.of(node));
        Deque<String> open = new ArrayDeque<>(found);
        while (!open.isEmpty() && found.size() < nodes.size()) {
            String next = open.pop();
            for (String other : nodes) {
                if (reaches(next, other) && found.add(other)) {
                    open.push(other);
                }
            }
        }
        return found;
    }

    private static List<String> liveNamesOf(Shard shard) {
        return shard.liveNodes().stream().map(NodeInfo::name).toList();
    }
}

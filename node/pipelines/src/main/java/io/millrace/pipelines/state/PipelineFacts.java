package io.millrace.pipelines.state;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.link.LinkState;
import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.sql.syntax.QualifiedName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One pipeline in the whole cluster (step 3).
 *
 * @param partitions     each once, in order of topic and number
 * @param hindered       the nodes that cannot consume at all, with the reason
 * @param lettersWaiting empty if a shard could not count them
 * @param isClustered    whether there are other nodes, which a statement must reach too
 */
record PipelineFacts(QualifiedName table, List<String> topics, Duration flushInterval, Optional<Flaw> flaw,
        List<ConsumerShare> consumers, List<PartitionShare> partitions, Map<String, NodeShares.Condition> hindered,
        List<String> nodesAway, Optional<Long> lettersWaiting, OutboxShare outboxes, boolean isClustered,
        LinkState links) {
    private static final Comparator<PartitionShare> BY_NAME = Comparator.comparing(PartitionShare::topic)
            .thenComparingInt(PartitionShare::id);
    /** A node that holds the ledger comes before one that only watches, and a later owner before an earlier one. */
    private static final Comparator<PartitionShare> OWNER_FIRST = Comparator
            .comparing((PartitionShare each) -> each.counters().isPresent())
            .thenComparingLong(PartitionShare::epoch)
            .reversed();

    PipelineFacts {
        topics = List.copyOf(topics);
        consumers = List.copyOf(consumers);
        partitions = List.copyOf(partitions);
        hindered = Map.copyOf(hindered);
        nodesAway = List.copyOf(nodesAway);
    }

    /** Several nodes may list a topic partition: during a rebalance, and when nobody reads it. */
    static List<PartitionShare> onceEach(List<PipelineShare> shares) {
        List<PartitionShare> all = new ArrayList<>();
        shares.forEach(share -> all.addAll(share.partitions()));
        all.sort(BY_NAME.thenComparing(OWNER_FIRST));
        List<PartitionShare> once = new ArrayList<>();
        for (PartitionShare each : all) {
            if (once.isEmpty() || BY_NAME.compare(once.getLast(), each) != 0) {
                once.add(each);
            }
        }
        return once;
    }

    /** The replicas of a shard have the same dead letters. */
    static Optional<Long> lettersWaiting(QualifiedName table, List<NodeShares> nodes) {
        Map<String, Long> byShard = new HashMap<>();
        for (NodeShares node : nodes) {
            byShard.merge(node.shard(), node.letters().map(counts -> counts.getOrDefault(table, 0L)).orElse(-1L),
                    Math::max);
        }
        return byShard.containsValue(-1L) ? Optional.empty() : byShard.values().stream().reduce(Long::sum);
    }

    /** While a node may be reading that cannot be asked, a lag of zero on the others says nothing, and the lag is unknown. */
    Lag lag() {
        Lag known = Lag.of(partitions);
        return links.unseen().isEmpty() || known.messages() > 0 ? known : Lag.of(List.of());
    }

    /** Empty unless the ledgers of all listed topic partitions are held, since a part of the sum would mislead. */
    Optional<Counters> balance() {
        return partitions.stream().anyMatch(each -> each.counters().isEmpty())
                ? Optional.empty()
                : partitions.stream().flatMap(each -> each.counters().stream()).reduce(Counters::plus);
    }

    List<ConsumerShare> consumersIn(ConsumerState state) {
        return consumers.stream().filter(each -> each.state() == state).toList();
    }

    Optional<PartitionShare> firstIn(PartitionPhase phase) {
        return partitions.stream().filter(each -> each.phase() == phase).findFirst();
    }
}

package io.millrace.database.gauge;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.system.NodeFacts;
import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.consume.ConsumerStatus.Assignment;
import io.millrace.ingest.consume.ConsumerStatus.Standing;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** How far this node's consumers are in each topic partition that they have. Any thread. */
public final class KafkaGauges {
    private final NodeFacts node;

    private KafkaGauges(NodeFacts node) {
        this.node = node;
    }

    /** Registers the gauges in {@code meters}, for as long as the node runs. */
    public static void showIn(Meters meters, NodeFacts node, InstantSource clock) {
        OutboxGauges.showIn(meters, node);
        KafkaGauges gauges = new KafkaGauges(node);
        meters.gauges("millrace_kafka_lag_messages",
                "Messages in the topic partition that are not committed yet.",
                gauges.ofPartitions((_, standing) -> standing.lagMessages().map(Long::doubleValue).orElse(Double.NaN)));
        meters.gauges("millrace_kafka_lag_seconds",
                "Age of the oldest uncommitted message; near 0 when there is none.",
                gauges.ofPartitions((_, standing) -> standing.lagSeconds(clock.millis()).orElse(Double.NaN)));
        meters.gauges("millrace_kafka_retention_left_seconds",
                "Time until the topic deletes messages that are not committed yet, by its retention.ms.",
                gauges.ofPartitions((_, standing) -> standing.retentionLeftSeconds(clock.millis()).orElse(Double.NaN)));
        meters.gauges("millrace_kafka_retention_left_messages",
                "Messages that the topic retains before the next offset to"
                        + " commit; at 0, further deletion loses unread messages.",
                gauges.ofPartitions((committed, standing) -> standing.log().isEmpty() ? Double.NaN
                        : (double) Math.max(0, committed - standing.log().get().startOffset())));
        meters.gauges("millrace_kafka_messages_total",
                "Messages of a topic partition since the group first read it, on all nodes, by outcome:"
                        + " inserted, filtered (no row), skipped (broken), dead_lettered, missed (in a gap), or repeated (a key that was seen before).",
                gauges::messages);
        meters.gauges("millrace_kafka_stalled_seconds",
                "For how long a topic partition of the table has made no progress although messages wait; 0 if none is stalled.",
                to -> gauges.stalls(to, clock.millis()));
        meters.gauges("millrace_kafka_consumers", "Consumers of this node by state.", gauges::consumers);
        meters.gauges("millrace_kafka_new_fields",
                "Fields that this node has met in messages while no column took them, by their state in system.kafka_new_fields.",
                gauges::newFields);
        meters.gauge("ClickHouseMetrics_KafkaConsumers", "Consumers of this node.", () -> node.consumers().size());
        meters.gauge("ClickHouseMetrics_KafkaConsumersWithAssignment", "Consumers that have a topic partition.",
                () -> node.consumers().stream().filter(c -> !c.assignments().isEmpty()).count());
        meters.gauge("ClickHouseMetrics_KafkaAssignedPartitions", "Topic partitions that consumers of this node have.",
                () -> node.consumers().stream().mapToLong(c -> c.assignments().size()).sum());
    }

    /** Reads one gauge value of a topic partition whose position is known. */
    private interface Question {
        double answer(long committedOffset, Standing standing);
    }

    private Meters.Series ofPartitions(Question question) {
        return to -> eachPartition((consumer, partition, committed) -> to.value(
                question.answer(committed, partition.standing()), labels(consumer, partition)));
    }

    private interface Visitor {
        void visit(ConsumerStatus consumer, Assignment partition, long committedOffset);
    }

    private void eachPartition(Visitor visitor) {
        for (ConsumerStatus consumer : node.consumers()) {
            for (Assignment partition : consumer.assignedAndUnowned()) {
                // The position of a stalled topic partition is known even without its ledger.
                long committed = partition.committedOffset().orElse(partition.standing().doneOffset());
                if (committed >= 0) {
                    visitor.visit(consumer, partition, committed);
                }
            }
        }
    }

    private static String[] labels(ConsumerStatus consumer, Assignment partition) {
        return new String[] {"database", consumer.database(), "table", consumer.table(), "topic", partition.topic(),
            "partition", Integer.toString(partition.topicPartition())};
    }

    private void messages(Meters.Reader to) {
        eachPartition((consumer, partition, _) -> {
            if (partition.ledger().isEmpty()) {
                return;
            }
            Counters counters = partition.standing().counters();
            outcome(to, consumer, partition, "inserted", counters.inserted());
            outcome(to, consumer, partition, "filtered", counters.filtered());
            outcome(to, consumer, partition, "skipped", counters.skipped());
            outcome(to, consumer, partition, "dead_lettered", counters.deadLettered());
            outcome(to, consumer, partition, "missed", counters.gap());
            outcome(to, consumer, partition, "repeated", counters.repeated());
        });
    }

    private static void outcome(Meters.Reader to, ConsumerStatus consumer, Assignment partition, String outcome,
            long count) {
        to.value((double) count, "database", consumer.database(), "table", consumer.table(), "topic", partition.topic(),
                "partition", Integer.toString(partition.topicPartition()), "outcome", outcome);
    }

    private void stalls(Meters.Reader to, long nowMs) {
        Map<List<String>, Long> longestMs = new HashMap<>();
        for (ConsumerStatus consumer : node.consumers()) {
            longestMs.merge(List.of(consumer.database(), consumer.table()),
                    consumer.stalled().map(stalled -> nowMs - stalled.sinceMs()).orElse(0L), Math::max);
        }
        longestMs.forEach((table, ms) -> to.value(ms / 1000.0, "database", table.get(0), "table", table.get(1)));
    }

    private void newFields(Meters.Reader to) {
        node.newFields()
                .stream()
                .collect(Collectors.groupingBy(
                        each -> List.of(String.valueOf(each.table().database()), each.table().name(),
                                each.state().text()),
                        Collectors.counting()))
                .forEach((labels, count) -> to.value(count.doubleValue(), "database", labels.get(0), "table",
                        labels.get(1),
                        "state", labels.get(2)));
    }

    /** Reports every state for each table, also with count 0, so that an alert sees a state end. */
    private void consumers(Meters.Reader to) {
        Map<List<String>, Map<ConsumerState, Integer>> counts = new HashMap<>();
        for (ConsumerStatus consumer : node.consumers()) {
            counts.computeIfAbsent(List.of(consumer.database(), consumer.table()),
                    _ -> new EnumMap<>(ConsumerState.class))
                    .merge(consumer.state(), 1, Integer::sum);
        }
        counts.forEach((table, states) -> {
            for (ConsumerState state : ConsumerState.values()) {
                to.value(states.getOrDefault(state, 0), "database", table.get(0), "table", table.get(1), "state",
                        state.name().toLowerCase(Locale.ROOT));
            }
        });
    }
}

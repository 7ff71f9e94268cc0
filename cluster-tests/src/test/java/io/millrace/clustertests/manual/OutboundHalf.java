package io.millrace.clustertests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tutorial's second half: a view writes the new rows of table {@code github} to topic {@code github_out}. */
final class OutboundHalf {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int PARTITIONS = 3;

    private final Cluster cluster;
    /** Where topic {@code github} ended when the view was created. */
    private final Map<Integer, Long> starts;

    private OutboundHalf(Cluster cluster, Map<Integer, Long> starts) {
        this.cluster = cluster;
        this.starts = starts;
    }

    /** Topic {@code github} must be consumed to its end. */
    static OutboundHalf create(Cluster cluster, SqlClient sql, Script script) throws Exception {
        Topics.create(cluster.bootstrap(), "github_out", PARTITIONS);
        for (String statement : List.of("create github_out_queue", "create github_out_mv")) {
            assertThat(sql.run(script.get(statement))).as(statement).isEmpty();
        }
        return new OutboundHalf(cluster, Topics.endOffsets(cluster.bootstrap(), "github"));
    }

    /** Waits until exactly one node sends the outbox. */
    Node awaitSender() throws InterruptedException {
        List<Node> senders = new ArrayList<>();
        Await.until("one node sends", TIMEOUT, () -> {
            senders.clear();
            for (Node node : cluster.nodes()) {
                if (hasOutbox(node, "is_sender")) {
                    senders.add(node);
                }
            }
            return senders.size() == 1;
        }, () -> "senders: " + senders);
        return senders.getFirst();
    }

    /** Compares the two topics in all fields. The table must have all rows already. */
    void assertEachEventOnce(int eventCount) throws Exception {
        for (Node node : cluster.nodes()) {
            Await.until(node + " has an empty outbox", TIMEOUT,
                    () -> hasOutbox(node, "delivery = 'exactly_once' AND unsent_messages = 0"), () -> node.explain(20));
        }
        // A node's copy of the outbox may be behind its copy of the table.
        List<JsonNode> sent = new ArrayList<>();
        Await.until("github_out has " + eventCount + " events", TIMEOUT, () -> {
            sent.clear();
            TopicEvents.read(cluster.bootstrap(), "github_out", Map.of(), sent::add);
            return sent.size() >= eventCount;
        }, () -> "it has " + sent.size());
        Map<JsonNode, Integer> surplus = new HashMap<>();
        sent.forEach(event -> surplus.merge(normalized(event), 1, Integer::sum));
        TopicEvents.read(cluster.bootstrap(), "github", starts,
                event -> surplus.merge(normalized(event), -1, Integer::sum));
        surplus.values().removeIf(count -> count == 0);
        assertThat(surplus.entrySet().stream().limit(3))
                .as("the first of %s events that github_out has too often (+) or lacks (-)", surplus.size())
                .isEmpty();
    }

    /** The data set puts its UInt64 in quotes, and JSONEachRow does not. */
    private static JsonNode normalized(JsonNode event) {
        return event.<ObjectNode> deepCopy().put("comment_id", event.get("comment_id").asText());
    }

    private static boolean hasOutbox(Node node, String condition) throws IOException, InterruptedException {
        return node.sql()
                .number("SELECT count() FROM system.kafka_outboxes WHERE table = 'github_out_queue' AND "
                        + condition) == 1;
    }
}

package io.millrace.deploy.foldertest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Waits until the node has read all messages, and has computed all that follows from them. A query's {@code wait_for_kafka} would not do:
 * it does not follow rows through another topic, into dead letters, or into a mirror that has no table yet.
 *
 * @param sampled the topics that have sample messages
 */
record Settling(NodeSession node, String broker, Set<String> sampled) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Set<String> STUCK = Set.of("blocked", "unusable", "failing");
    /** Those states may pass: a block that cannot be written is tried again, and a schema takes a moment to arrive. */
    private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(10);

    void run() throws ClientFailure, InterruptedException {
        awaitMessages();
        var _ = node.rows("SYSTEM RELOAD DICTIONARIES");
        List<QualifiedName> views = refreshedViews();
        for (QualifiedName view : views) {
            var _ = node.rows("SYSTEM REFRESH VIEW " + view);
            var _ = node.rows("SYSTEM WAIT VIEW " + view);
        }
        if (!views.isEmpty()) {
            awaitMessages();
        }
    }

    private void awaitMessages() throws ClientFailure, InterruptedException {
        long startNs = System.nanoTime();
        // What one round reads, it may write to another topic. So two rounds in a row must find the same ends, and all of them read.
        for (Map<String, Long> earlier = null;;) {
            for (JsonNode table : node.rows("SELECT DISTINCT database, table FROM system.kafka_outboxes")) {
                var _ = node.rows("SYSTEM FLUSH OUTBOX " + nameOf(table));
            }
            Map<String, Long> ends = new TreeMap<>();
            node.rows("SELECT topic, messages FROM kafkaTopics(" + SqlText.string(broker) + ")")
                    .forEach(topic -> ends.put(topic.path("topic").asText(), topic.path("messages").asLong()));
            Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
            Optional<String> behind = findBehind(ends, waited);
            if (behind.isEmpty() && ends.equals(earlier)) {
                return;
            }
            if (behind.isPresent() && waited.compareTo(TIMEOUT) > 0) {
                throw new ClientFailure(behind.get());
            }
            earlier = behind.isEmpty() ? ends : null;
            Thread.sleep(PAUSE);
        }
    }

    /** Describes a topic that is not read to its end, and makes its readers flush. */
    private Optional<String> findBehind(Map<String, Long> ends, Duration waited)
            throws ClientFailure, InterruptedException {
        Map<List<String>, Long> positions = new HashMap<>();
        node.rows("SELECT group_name, topic, next_offset FROM system.kafka_ledger")
                .forEach(row -> positions.put(List.of(row.path("group_name").asText(), row.path("topic").asText()),
                        row.path("next_offset").asLong()));
        Optional<String> behind = findUnmirrored(ends);
        for (JsonNode pipeline : node
                .rows("SELECT * FROM system.kafka_pipelines WHERE state NOT IN ('no_view', 'paused', 'detached')")) {
            String state = pipeline.path("state").asText();
            for (String topic : ends.keySet()) {
                // A topic that a view writes ends with the marker of a transaction, which is no message.
                long unread = ends.getOrDefault(topic, 0L)
                        - positions.getOrDefault(List.of(pipeline.path("group_name").asText(), topic), 0L)
                        - (sampled.contains(topic) ? 0 : 1);
                if (unread > 0
                        && pipeline.path("topics").valueStream().anyMatch(listed -> names(listed.asText(), topic))) {
                    behind = Optional.of(Stream
                            .of(nameOf(pipeline) + " has not read all messages of " + topic + ".",
                                    pipeline.path("problem").asText(),
                                    pipeline.path("error").asText())
                            .filter(text -> !text.isEmpty())
                            .collect(Collectors.joining("\n")));
                    if (STUCK.contains(state) && waited.compareTo(STUCK_TIMEOUT) > 0) {
                        throw new ClientFailure(behind.get());
                    }
                    var _ = node.rows("SYSTEM REFRESH " + nameOf(pipeline));
                }
            }
        }
        return behind;
    }

    private static boolean names(String listed, String topic) {
        return listed.startsWith("^") ? topic.matches(listed) : listed.equals(topic);
    }

    private Optional<String> findUnmirrored(Map<String, Long> ends) throws ClientFailure, InterruptedException {
        List<JsonNode> mirrors = node.rows("SELECT database, topic, state, problem FROM system.mirrors");
        for (JsonNode listing : node
                .rows("SELECT database, create_table_query FROM system.tables WHERE engine = 'Kafka' AND name = "
                        + SqlText.string(MirrorTables.TOPICS))) {
            String pattern = Settings.texts(definitionOf(listing).storage().settings())
                    .getOrDefault("kafka_topic_list", "");
            for (String topic : ends.keySet()) {
                if (ends.getOrDefault(topic, 0L) > 0 && names(pattern, topic)
                        && mirrors.stream()
                                .noneMatch(mirror -> mirror.path("topic").asText().equals(topic)
                                        && mirror.path("database").equals(listing.path("database"))
                                        && mirror.path("state").asText().equals("running"))) {
                    return Optional.of("The mirror of " + topic + " does not run. "
                            + mirrors.stream()
                                    .filter(mirror -> mirror.path("topic").asText().equals(topic))
                                    .map(mirror -> mirror.path("problem").asText())
                                    .collect(Collectors.joining()));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the refreshable views, each after those that write what it reads. One more refresh of a view with APPEND would add rows. */
    private List<QualifiedName> refreshedViews() throws ClientFailure, InterruptedException {
        List<DdlStatement.CreateMaterializedView> open = new ArrayList<>();
        for (JsonNode table : node.rows(
                "SELECT create_table_query FROM system.tables WHERE (database, name) IN (SELECT database, view FROM system.view_refreshes)")) {
            if (definitionOf(table) instanceof DdlStatement.CreateMaterializedView view && view.refresh() != null
                    && !view.refresh().isAppend()) {
                open.add(view);
            }
        }
        List<QualifiedName> sorted = new ArrayList<>();
        while (!open.isEmpty()) {
            DdlStatement.CreateMaterializedView next = open.stream()
                    .filter(view -> open.stream().noneMatch(other -> !other.equals(view) && reads(view, other)))
                    .findFirst()
                    .orElse(open.getFirst());
            open.remove(next);
            sorted.add(next.name());
        }
        return sorted;
    }

    private static boolean reads(DdlStatement.CreateMaterializedView view, DdlStatement.CreateMaterializedView other) {
        Optional<QualifiedName> target = Optional.ofNullable(other.target())
                .or(() -> Optional.ofNullable(other.refresh()).flatMap(RefreshClause::changesTo));
        return SyntaxTrees.any(view.query(),
                node -> node.equals(other.name()) || target.filter(node::equals).isPresent());
    }

    private static DdlStatement.CreateTableOrView definitionOf(JsonNode table) {
        return (DdlStatement.CreateTableOrView) SqlParser.parse(table.path("create_table_query").asText()).statement();
    }

    private static QualifiedName nameOf(JsonNode row) {
        return QualifiedName.of(row.path("database").asText(), row.path("table").asText());
    }
}

package io.millrace.client.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.doctor.Finding.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Judges rows of {@code system.kafka_pipelines}. The node has made the diagnosis; this sorts and groups it. Pure. */
final class PipelineChecks {
    static final String QUERY = """
            SELECT concat(database, '.', table) AS name, state, severity, problem, advice, error, action, action_statement,
                lag_seconds
            FROM system.kafka_pipelines""";

    /** In any other state, a table may have no consumer that would notice brokers that are away. */
    private static final Set<String> CONNECTED = Set.of("running", "behind");

    private PipelineChecks() {}

    static List<Finding> brokers(List<JsonNode> rows) {
        List<JsonNode> cutOff = rows.stream().filter(PipelineChecks::isCutOff).toList();
        if (!cutOff.isEmpty()) {
            return grouped(cutOff);
        }
        long reading = rows.stream().filter(row -> CONNECTED.contains(row.path("state").asText())).count();
        return List.of(reading == 0
                ? Finding.of(Level.NOTE,
                        "No table is reading its topic now, so nothing is known of brokers and credentials.")
                : Finding.ok(
                        "The brokers answer, and accept the credentials of " + Finding.count(reading, "table") + "."));
    }

    static List<Finding> pipelines(List<JsonNode> rows) {
        if (rows.isEmpty()) {
            return List.of(Finding.of(Level.NOTE, "There is no Kafka table.",
                    "'millrace pipe BROKER TOPIC' proposes a pipeline."));
        }
        Map<Boolean, List<JsonNode>> byHealth = rows.stream()
                .filter(row -> !isCutOff(row))
                .collect(Collectors.partitioningBy(PipelineChecks::isWell));
        List<JsonNode> well = byHealth.getOrDefault(true, List.of());
        List<Finding> found = new ArrayList<>(grouped(byHealth.getOrDefault(false, List.of())));
        if (!well.isEmpty()) {
            double lagSeconds = well.stream()
                    .mapToDouble(row -> row.path("lag_seconds").asDouble())
                    .max()
                    .orElseThrow();
            found.add(Finding.ok(Finding.count(well.size(), "pipeline") + " running, at most " + Math.round(lagSeconds)
                    + " s behind."));
        }
        return found;
    }

    /** A running pipeline has a notice if a node is away, which the check of the nodes tells once. */
    private static boolean isWell(JsonNode row) {
        return row.path("state").asText().equals("running") && level(row).compareTo(Level.NOTE) <= 0;
    }

    private static boolean isCutOff(JsonNode row) {
        return row.path("state").asText().equals("unreachable");
    }

    /** One finding for all tables with the same problem, with the error and the statement of the first. */
    private static List<Finding> grouped(List<JsonNode> rows) {
        return rows.stream()
                .collect(Collectors.groupingBy(row -> row.path("problem").asText(), LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(alike -> {
                    JsonNode first = alike.getFirst();
                    String whose = alike.size() == 1 ? "" : " (" + first.path("name").asText() + ")";
                    return Finding.of(level(first),
                            Finding.some(alike.stream().map(row -> row.path("name").asText()).toList()) + ": "
                                    + first.path("problem").asText(),
                            labelled("Error" + whose, first.path("error").asText()), first.path("advice").asText(),
                            labelled("Statement" + whose, first.path("action_statement").asText()));
                })
                .toList();
    }

    static String labelled(String label, String text) {
        return text.isEmpty() ? "" : label + ": " + text;
    }

    private static Level level(JsonNode row) {
        return switch (row.path("severity").asText()) {
            case "ok" -> Level.OK;
            case "notice" -> Level.NOTE;
            case "warning" -> Level.WARN;
            default -> Level.FAIL;
        };
    }
}

package io.millrace.client.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.doctor.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Judges the nodes, their sessions with ZooKeeper, their certificates and their warnings. Each row has the column {@code node}. Pure. */
final class NodeChecks {
    static final String TASK_COLUMNS = "name, purpose, state, consecutive_failures, last_exception";
    private static final long CERTIFICATE_NOTICE_DAYS = 14;
    /** Fewer failures in a row are an outage of a few seconds, which other checks report. */
    private static final long LASTING_FAILURES = 5;

    private NodeChecks() {}

    /** By its text, since {@code /ready} has no codes, and the system tables need grants. */
    static boolean isInRescueMode(List<String> reasons) {
        return reasons.stream().anyMatch(reason -> reason.startsWith("Not ready: This node is in rescue mode"));
    }

    /** @param reasons what {@code /ready} has answered, if the node is not ready */
    static List<Finding> readiness(String address, List<String> reasons) {
        if (isInRescueMode(reasons)) {
            return List.of(Finding.of(Level.FAIL, address + " answers, but is in rescue mode.", Finding.some(reasons)));
        }
        return List.of(reasons.isEmpty()
                ? Finding.ok(address + " answers, and is ready.")
                : Finding.of(Level.FAIL, address + " answers, but is not ready.", Finding.some(reasons),
                        "A node that has just started needs a moment. If it lacks ZooKeeper, start that, or correct zookeeper.node"
                                + " in the configuration.",
                        "The node's log says more."));
    }

    static List<Finding> unavailableParts(String address, List<String> lines) {
        return List.of(Finding.of(Level.FAIL, address + " answers, but lacks rows.", Finding.some(lines),
                "Queries that need these parts fail. Start the node that has them. system.replication_queue lists them."));
    }

    /** @param answering the nodes that have answered a query for all; empty if there was none */
    static List<Finding> members(List<JsonNode> rows, Optional<Set<String>> answering) {
        if (rows.isEmpty()) {
            return List.of(Finding.of(Level.SKIP, "This node knows no members of the cluster."));
        }
        List<String> stopped = names(rows, row -> row.path("is_active").asInt() == 0);
        List<String> silent = names(rows, row -> row.path("is_active").asInt() == 1
                && answering.filter(nodes -> !nodes.contains(row.path("node").asText())).isPresent());
        List<Finding> found = new ArrayList<>();
        if (!stopped.isEmpty()) {
            found.add(Finding.of(Level.FAIL, "Stopped: " + Finding.some(stopped) + ".",
                    "Start the node. If it runs, check its link to ZooKeeper. If it is gone for good, remove it with SYSTEM DROP REPLICA 'name'."));
        }
        if (!silent.isEmpty()) {
            found.add(Finding.of(Level.FAIL,
                    "No answer from " + Finding.some(silent) + ", though ZooKeeper lists it as running.",
                    "Check the process, its interserver port and the network between the nodes."));
        }
        return Finding.orOk(found, Finding.count(rows.size(), "node") + " in "
                + Finding.count(rows.stream().map(row -> row.path("shard_name").asText()).distinct().count(), "shard")
                + ", none stopped.");
    }

    static List<Finding> zooKeeper(List<JsonNode> rows) {
        if (rows.isEmpty()) {
            return List.of(Finding.of(Level.SKIP, "No node has told of its connection."));
        }
        List<String> cutOff = names(rows, row -> row.path("host").asText().isEmpty());
        return List.of(cutOff.isEmpty()
                ? Finding.ok("Connected to " + Finding.some(rows.stream()
                        .map(row -> row.path("host").asText() + ":" + row.path("port").asText())
                        .distinct()
                        .toList()) + ".")
                : Finding.of(Level.FAIL,
                        "No connection from " + Finding.some(cutOff) + ". SELECT works, but nothing can be written.",
                        "Start ZooKeeper, or mend the network to it. The nodes go on by themselves."));
    }

    static List<Finding> certificates(List<JsonNode> rows, long nowMs) {
        List<Finding> found = new ArrayList<>();
        for (JsonNode row : rows) {
            long days = Math.floorDiv(row.path("value").asLong() - nowMs / 1000, 86_400);
            if (days < CERTIFICATE_NOTICE_DAYS) {
                found.add(Finding.of(days < 0 ? Level.FAIL : Level.WARN,
                        "A certificate of " + row.path("node").asText()
                                + (days < 0 ? " has expired."
                                        : " expires within " + Finding.count(days + 1, "day") + "."),
                        "Replace the certificate and its key. No restart is needed."));
            }
        }
        return rows.isEmpty() ? List.of()
                : Finding.orOk(found, "None expires within " + CERTIFICATE_NOTICE_DAYS + " days.");
    }

    static List<Finding> backgroundTasks(List<JsonNode> rows) {
        List<Finding> found = new ArrayList<>();
        for (JsonNode row : rows) {
            boolean isFailing = row.path("state").asText().equals("FAILING");
            long failures = row.path("consecutive_failures").asLong();
            if (isFailing || failures >= LASTING_FAILURES) {
                found.add(Finding.of(isFailing ? Level.FAIL : Level.WARN,
                        "Task " + row.path("name").asText() + " on " + row.path("node").asText() + " has failed "
                                + Finding.count(failures, "time") + " in a row while " + row.path("purpose").asText()
                                + ".",
                        row.path("last_exception").asText(),
                        isFailing ? "It tries again by itself. The node's log has the details." : ""));
            }
        }
        return Finding.orOk(found, Finding.count(rows.size(), "task") + ", none failing.");
    }

    /** The warnings say themselves what to do. */
    static List<Finding> warnings(List<JsonNode> rows) {
        return Finding.orOk(
                rows.stream()
                        .map(row -> row.path("message").asText())
                        .distinct()
                        .map(message -> Finding.of(Level.WARN,
                                Finding.some(names(rows, row -> row.path("message").asText().equals(message))) + ": "
                                        + message))
                        .toList(),
                "No node has a warning about its configuration or its shards.");
    }

    private static List<String> names(List<JsonNode> rows, Predicate<JsonNode> test) {
        return rows.stream().filter(test).map(row -> row.path("node").asText()).distinct().sorted().toList();
    }
}

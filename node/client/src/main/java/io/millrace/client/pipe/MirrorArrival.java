package io.millrace.client.pipe;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.sql.syntax.SqlText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Waits until a mirrored database has its tables, and reports on them.
 *
 * @param status     the view that lists them, as SQL
 * @param topicCount how many topics had messages
 */
record MirrorArrival(String status, int topicCount, NodeSession node, PrintStream progress) {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
    /** A view tries a failed commit again, so an error of the lake is reported only when it has lasted this long. */
    private static final Duration LASTING_ERROR = Duration.ofSeconds(5);

    /** Large tables go on loading after it. */
    void await(Duration maxWait) throws ClientFailure, InterruptedException {
        progress.println("Waiting for " + topicCount + " tables. Ctrl-C leaves the mirror running.");
        long startNs = System.nanoTime();
        Duration nextReport = REPORT_INTERVAL;
        while (true) {
            List<JsonNode> tables = node.rows(
                    "SELECT table, topic, state, question, answers, error, state IN ('question', 'failing') AS waits,"
                            + " state = 'running' AND snapshot != 'running' AND lag_messages = 0 AS is_current FROM "
                            + status + " ORDER BY table");
            List<JsonNode> waiting = tables.stream().filter(table -> table.path("waits").asInt() == 1).toList();
            long current = tables.stream().filter(table -> table.path("is_current").asInt() == 1).count();
            Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
            boolean isOver = current + waiting.size() >= topicCount || waited.compareTo(maxWait) >= 0;
            if (isOver || waited.compareTo(nextReport) >= 0) {
                progress.println(
                        current + " of " + topicCount + " tables are up to date after " + waited.toSeconds() + " s.");
                nextReport = waited.plus(REPORT_INTERVAL);
            }
            if (isOver) {
                waiting.forEach(this::explain);
                if (tables.stream().allMatch(table -> table.path("state").asText().equals("failing"))) {
                    throw new ClientFailure(
                            "The database is created, but has no table yet. See SELECT * FROM " + status);
                }
                progress.println("Tables that the connector has not reached yet will appear by themselves.");
                return;
            }
            Thread.sleep(PAUSE);
        }
    }

    /** Waits until the lake has the rows that each table has now, or the table has a lasting error. */
    void awaitLake(Duration maxWait) throws ClientFailure, InterruptedException {
        progress.println("Waiting for a commit to the lake.");
        Set<String> asked = new HashSet<>();
        long now = node.rows("SELECT toUnixTimestamp(now()) AS now").getFirst().path("now").asLong();
        long startNs = System.nanoTime();
        long failingSinceNs = startNs;
        while (true) {
            List<JsonNode> tables = node
                    .rows("SELECT database, table, lake_error, lake_as_of > " + now + " AS is_written, lake_as_of <= "
                            + now + " AND now() > " + now + " AS is_due FROM " + status
                            + " WHERE state != 'failing' ORDER BY table");
            List<JsonNode> failing = tables.stream()
                    .filter(table -> !table.path("lake_error").asText().isEmpty())
                    .toList();
            long written = tables.stream()
                    .filter(table -> table.path("is_written").asInt() == 1 && !failing.contains(table))
                    .count();
            long nowNs = System.nanoTime();
            if (written + failing.size() < tables.size()) {
                failingSinceNs = nowNs;
            }
            if (written == tables.size() || nowNs - failingSinceNs >= LASTING_ERROR.toNanos()
                    || nowNs - startNs >= maxWait.toNanos()) {
                progress.println(written + " of " + tables.size()
                        + " tables are in the lake, with the rows that have arrived. Later rows follow with each commit.");
                failing.forEach(table -> progress.println(TextTable
                        .oneLine(table.path("table").asText() + " is not: " + table.path("lake_error").asText())));
                if (written == 0 && !failing.isEmpty()) {
                    throw new ClientFailure(
                            "The database is mirrored, but its lake has no table yet. It tries again by itself. See lake_error in "
                                    + status);
                }
                return;
            }
            for (JsonNode table : tables) {
                if (table.path("is_due").asInt() == 1 && asked.add(table.path("table").asText())) {
                    askForCommit(table);
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    /** Spares the user the wait for the schedule of the table's view. */
    private void askForCommit(JsonNode table) throws InterruptedException {
        String name = table.path("table").asText();
        try {
            var _ = node.rows("SYSTEM REFRESH VIEW " + SqlText.identifier(table.path("database").asText()) + "."
                    + SqlText.identifier("_" + name + "_lake_view"));
        } catch (ClientFailure e) {
            progress.println(
                    TextTable.oneLine(name + " is committed on its schedule, and not at once: " + e.getMessage()));
        }
    }

    private void explain(JsonNode table) {
        String question = table.path("question").asText();
        progress.println(TextTable.oneLine(table.path("topic").asText() + " waits: "
                + (question.isEmpty() ? table.path("error").asText() : question)));
        table.path("answers").forEach(answer -> progress.println("    " + TextTable.oneLine(answer.asText())));
    }
}

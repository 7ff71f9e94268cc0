package io.millrace.client.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.doctor.Finding.Level;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.client.sql.ReadyAnswer;
import io.millrace.sql.syntax.SqlText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks a node for the facts, one check after the other. Owned by one thread. */
final class Examination {
    private static final Pattern DENIAL = Pattern
            .compile("(?s)Code: 497\\..*? the grant (.+?)(?:\\. \\(ACCESS_DENIED\\).*)?");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** A node that is not ready may keep each statement waiting. */
    private static final Duration TIMEOUT_UNLESS_READY = Duration.ofSeconds(5);
    /** {@code system.metric_log} gets a row each second. */
    private static final long SAMPLE_AGE_MS = 1500;
    private static final String ALL_TABLES = "SHOW TABLES ON *.*";

    private final NodeSession node;
    private final Duration maxBackupAge;
    private final BiConsumer<String, List<Finding>> report;
    private String user = "";
    /** Whether other nodes are asked too. */
    private boolean isForAll;
    private boolean isInRescueMode;

    private interface Check {
        List<Finding> findings() throws ClientFailure, InterruptedException;
    }

    /** @param report gets the name and the findings of each check as soon as it is done */
    Examination(NodeSession node, Duration maxBackupAge, BiConsumer<String, List<Finding>> report) {
        this.node = node;
        this.maxBackupAge = maxBackupAge;
        this.report = report;
    }

    void run() throws InterruptedException {
        if (!logIn()) {
            report.accept("All others", List.of(Finding.of(Level.SKIP, "They need a node that runs statements.")));
            return;
        }
        if (isInRescueMode) {
            report.accept("Cluster", List.of(Finding.of(Level.SKIP,
                    "Other nodes and ZooKeeper are not checked, because this node is in rescue mode.")));
        } else {
            check("Cluster", this::members);
            check("ZooKeeper", () -> NodeChecks.zooKeeper(ofNodes("host, port", "zookeeper_connection", "")));
        }
        pipelines();
        mirrors();
        check("Replicas",
                () -> ofAllTables(StorageChecks.replicas(ofNodes(StorageChecks.REPLICA_COLUMNS, "replicas", ""))));
        check("Disk", () -> StorageChecks.disks(ofNodes(StorageChecks.DISK_COLUMNS, "disks", "")));
        check("Clocks", this::clocks);
        // Without these grants the tables would not refuse, but show fewer rows.
        check("Certificates", () -> given(() -> NodeChecks.certificates(
                ofNodes("value", "asynchronous_metrics",
                        "WHERE startsWith(metric, 'millrace_certificate_end_seconds')"),
                System.currentTimeMillis()), "SELECT ON system.asynchronous_metrics", ALL_TABLES));
        check("Background tasks", this::backgroundTasks);
        check("Backups", this::backups);
        check("Exactly once", this::guarantees);
        check("Configuration",
                () -> given(() -> NodeChecks.warnings(ofNodes("message", "warnings", "")), "SELECT ON system.warnings",
                        ALL_TABLES));
    }

    /** Whether the node runs statements. */
    private boolean logIn() throws InterruptedException {
        ReadyAnswer ready;
        try {
            ready = node.readiness();
        } catch (ClientFailure e) {
            report.accept("Node", List.of(Finding.of(Level.FAIL, String.valueOf(e.getMessage()),
                    "If the node has stopped, its log says why. 'millrace doctor --offline --config FILE' checks its configuration.")));
            return false;
        }
        List<String> reasons = ready.reasons();
        isInRescueMode = NodeChecks.isInRescueMode(reasons);
        report.accept("Node", ready.unavailable().isEmpty() ? NodeChecks.readiness(node.url(), reasons)
                : NodeChecks.unavailableParts(node.url(), ready.unavailable()));
        try {
            user = node.rowsWithin("SELECT currentUser() AS name", reasons.isEmpty() ? TIMEOUT : TIMEOUT_UNLESS_READY)
                    .getFirst()
                    .path("name")
                    .asText();
            report.accept("Login", List.of(Finding.ok("As user " + user + ".")));
            return true;
        } catch (ClientFailure e) {
            if (reasons.isEmpty() || isAnswer(e)) {
                report.accept("Login", List.of(Finding.of(Level.FAIL, String.valueOf(e.getMessage()),
                        "Check --user, and --password, --password-file or --jwt.")));
            }
            return false;
        }
    }

    private static boolean isAnswer(ClientFailure failure) {
        return failure.getCause() == null;
    }

    private void check(String name, Check check) throws InterruptedException {
        try {
            report.accept(name, check.findings());
        } catch (ClientFailure e) {
            report.accept(name, List.of(skipped("Not checked", String.valueOf(e.getMessage()), user)));
        }
    }

    /** What was not checked because of this error, with the grant that it asks for. */
    static Finding skipped(String what, String error, String user) {
        Matcher denial = DENIAL.matcher(error);
        return denial.matches() ? lacking(what, denial.group(1), user) : Finding.of(Level.SKIP, what + ": " + error);
    }

    private static Finding lacking(String what, String grant, String user) {
        return Finding.of(Level.SKIP, what + ", for lack of a grant.",
                "GRANT " + grant + " TO " + SqlText.identifier(user));
    }

    /** Also finds out whether the other nodes can be asked. */
    private List<Finding> members() throws InterruptedException {
        List<JsonNode> members;
        try {
            members = ask("SELECT database_replica_name AS node, shard_name, is_active FROM system.clusters");
        } catch (ClientFailure e) {
            return List.of(skipped("Other nodes are not checked", String.valueOf(e.getMessage()), user));
        }
        if (members.size() <= 1) {
            return NodeChecks.members(members, Optional.empty());
        }
        try {
            isForAll = true;
            return NodeChecks.members(members,
                    Optional.of(ofNodes("dummy", "one", "").stream()
                            .map(row -> row.path("node").asText())
                            .collect(Collectors.toSet())));
        } catch (ClientFailure e) {
            isForAll = false;
            return plus(NodeChecks.members(members, Optional.empty()),
                    skipped("All but pipelines and backups is checked on this node only",
                            String.valueOf(e.getMessage()), user));
        }
    }

    private List<Finding> backgroundTasks() throws ClientFailure, InterruptedException {
        return given(() -> NodeChecks.backgroundTasks(ofNodes(NodeChecks.TASK_COLUMNS, "background_tasks", "")),
                "SELECT ON system.background_tasks");
    }

    private List<Finding> backups() throws ClientFailure, InterruptedException {
        if (isInRescueMode) {
            return List
                    .of(Finding.of(Level.SKIP, "The list of backups is in ZooKeeper, which rescue mode does not use."));
        }
        return given(() -> StorageChecks.backups(ask(StorageChecks.BACKUP_QUERY), maxBackupAge),
                "SELECT ON system.backups");
    }

    private List<Finding> guarantees() throws ClientFailure, InterruptedException {
        return GuaranteeChecks.of(ask(GuaranteeChecks.SETTINGS_QUERY),
                !isInRescueMode && has("SELECT ON system.kafka_ledger") ? ask(GuaranteeChecks.TOPICS_QUERY)
                        : List.of());
    }

    private void pipelines() throws InterruptedException {
        try {
            List<JsonNode> rows = ask(PipelineChecks.QUERY);
            report.accept("Brokers", PipelineChecks.brokers(rows));
            report.accept("Pipelines", ofAllTables(PipelineChecks.pipelines(rows)));
        } catch (ClientFailure e) {
            report.accept("Pipelines",
                    List.of(skipped("Brokers, their credentials and lag are not checked",
                            String.valueOf(e.getMessage()), user)));
        }
    }

    /** A cluster without mirrors gets no such section. */
    private void mirrors() throws InterruptedException {
        try {
            boolean hasVerdicts = !ask(
                    "SELECT name FROM system.columns WHERE database = 'system' AND table = 'mirrors' AND name = 'verdict'")
                    .isEmpty();
            List<Finding> found = hasVerdicts ? MirrorChecks.of(ask(MirrorChecks.QUERY)) : List.of();
            if (!found.isEmpty()) {
                report.accept("Mirrors", found);
            }
        } catch (ClientFailure e) {
            report.accept("Mirrors", List.of(skipped("Not checked", String.valueOf(e.getMessage()), user)));
        }
    }

    /** In a query for all nodes, {@code now()} would be the time of the one that asks. */
    private List<Finding> clocks() throws ClientFailure, InterruptedException {
        long fromMs = System.currentTimeMillis() - (isForAll ? SAMPLE_AGE_MS : 0);
        List<JsonNode> rows = isForAll
                ? ofNodes("max(toUnixTimestamp64Milli(event_time_microseconds)) AS ms", "metric_log", "GROUP BY node")
                : ofNodes("toUnixTimestamp64Milli(now64(3)) AS ms", "one", "");
        long untilMs = System.currentTimeMillis();
        return ClockChecks.of(rows.stream()
                .map(row -> ClockChecks.Skew.of(row.path("node").asText(), row.path("ms").asLong(), fromMs, untilMs))
                .toList());
    }

    private List<Finding> given(Check check, String... grants) throws ClientFailure, InterruptedException {
        for (String grant : grants) {
            if (!has(grant)) {
                return List.of(lacking("Not checked", grant, user));
            }
        }
        return check.findings();
    }

    private List<Finding> ofAllTables(List<Finding> found) throws ClientFailure, InterruptedException {
        return has(ALL_TABLES) ? found
                : plus(found, lacking("Only the tables that the user may see are checked", ALL_TABLES, user));
    }

    private boolean has(String grant) throws ClientFailure, InterruptedException {
        return ask("CHECK GRANT " + grant).getFirst().elements().next().asInt() == 1;
    }

    private List<JsonNode> ofNodes(String columns, String table, String clauses)
            throws ClientFailure, InterruptedException {
        return ask("SELECT hostName() AS node, " + columns + " FROM " + (isForAll
                ? "clusterAllReplicas(default, system." + table + ") " + clauses
                        + " SETTINGS skip_unavailable_shards = 1"
                : "system." + table + " " + clauses));
    }

    private List<JsonNode> ask(String query) throws ClientFailure, InterruptedException {
        return node.rowsWithin(query, TIMEOUT);
    }

    private static List<Finding> plus(List<Finding> findings, Finding more) {
        return Stream.concat(findings.stream(), Stream.of(more)).toList();
    }
}

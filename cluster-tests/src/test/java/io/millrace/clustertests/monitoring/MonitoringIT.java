package io.millrace.clustertests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.oracle.Messages;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that ingests is watched with the files of {@code deploy/monitoring}. */
@Tag("slow")
@EnabledIfSystemProperty(named = "monitoring.prometheus", matches = "true", disabledReason = "cluster-tests/run monitoring runs it")
@Timeout(300)
class MonitoringIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Path CERTIFICATE = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolve("target/monitoring.pem");

    /** Some metrics exist only with a certificate, a schedule or a cold disk. The disk need not answer. */
    private static final String NODE_YAML = """
            https_port: 0
            openSSL: {server: {certificateFile: '%1$s', privateKeyFile: '%1$s'}}
            backups: {schedule: {to: "File('auto')", every: 20s}}
            storage_configuration:
              disks:
                s3: {type: s3, endpoint: 'http://127.0.0.1:1/bucket/cold/', access_key_id: key, secret_access_key: secret}
            """
            .formatted(CERTIFICATE);

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture
            .laidOut(new Cluster.Spec("monitoring", 1, 10_000, 10_000, new Cluster.Faulty(false, 1, 0, NODE_YAML)));

    private final Cluster cluster = FIXTURE.cluster();
    private final Node node = cluster.nodes().getFirst();

    @BeforeAll
    static void createTables() throws Exception {
        Cluster cluster = FIXTURE.cluster();
        Process openssl = new ProcessBuilder("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                "ec_paramgen_curve:prime256v1", "-nodes", "-days", "30", "-subj", "/CN=localhost", "-keyout",
                CERTIFICATE.toString(), "-out", CERTIFICATE + ".crt").inheritIO().start();
        assertThat(openssl.waitFor()).isZero();
        Files.write(CERTIFICATE, Files.readAllBytes(Path.of(CERTIFICATE + ".crt")), StandardOpenOption.APPEND);
        cluster.startAll();
        SqlClient sql = cluster.nodes().getFirst().sql();
        Topics.create(cluster.bootstrap(), "watched", 2, Map.of("retention.ms", "86400000"));
        sql.run("CREATE TABLE `a \"b\\\\c` (id UInt64) ENGINE = MergeTree ORDER BY id");
        sql.run("CREATE TABLE watched_queue (id UInt64) ENGINE = Kafka SETTINGS kafka_broker_list = '"
                + cluster.bootstrap()
                + "', kafka_topic_list = 'watched', kafka_group_name = 'watched', kafka_format = 'JSONEachRow',"
                + " kafka_flush_interval_ms = 200");
        sql.run("CREATE TABLE watched_lake (id Int64) ENGINE = IcebergLocal('watched')");
        sql.run("CREATE MATERIALIZED VIEW watched_total REFRESH EVERY 1 HOUR ENGINE = MergeTree ORDER BY n AS SELECT 1 AS n");
        sql.run("CREATE MATERIALIZED VIEW watched_mv TO `a \"b\\\\c` AS SELECT id FROM watched_queue");
    }

    @Test
    void promtoolFindsNothingWrong() throws Exception {
        try (Messages messages = new Messages(cluster.bootstrap(), "watched")) {
            messages.send(0, "{\"id\": 1}");
            messages.flush();
        }
        Await.until("the message is counted", TIMEOUT,
                () -> Pattern.compile("topic=\"watched\",partition=\"0\",outcome=\"inserted\"} [1-9]")
                        .matcher(NodeMetrics.page(node))
                        .find());
        NodeMetrics.check(node, cluster.directory());
        assertThat(NodeMetrics.page(node)).contains("table=\"a \\\"b\\\\c\"");
    }

    @Test
    void eachQueryOfTheDashboardAndOfTheAlertsHasData() throws Exception {
        PrometheusServer prometheus = PrometheusServer.start(cluster, NodeMetrics.FILES);
        List<String> queries = new ArrayList<>(dashboard());
        Await.until("Prometheus knows the rules", TIMEOUT, () -> prometheus.ask("rules").path("groups").size() > 0);
        for (JsonNode rule : prometheus.ask("rules").path("groups").path(0).path("rules")) {
            queries.add(withoutThresholds(rule.path("query").asText()));
        }
        assertThat(queries).hasSizeGreaterThan(20);
        try (Messages messages = new Messages(cluster.bootstrap(), "watched")) {
            Await.until("each query has data", TIMEOUT, () -> {
                messages.send(0, "{\"id\": 2}");
                messages.send(1, "{\"id\": 3}");
                messages.flush();
                for (String query : List.copyOf(queries)) {
                    if (prometheus.hasData(query)) {
                        queries.remove(query);
                    }
                }
                return queries.isEmpty();
            }, () -> "without data are " + String.join("\n", queries));
        }
    }

    private static List<String> dashboard() throws IOException {
        List<String> queries = new ArrayList<>();
        for (JsonNode query : new ObjectMapper().readTree(NodeMetrics.FILES.resolve("dashboard.json").toFile())
                .findValues("expr")) {
            queries.add(query.asText().replace("$__rate_interval", "10s"));
        }
        return queries;
    }

    /** An alert that is quiet has no data; what it compares must have some. */
    private static String withoutThresholds(String expression) {
        return expression.replaceAll(" (==|!=|>=|<=|>|<) [0-9.]+", "");
    }
}

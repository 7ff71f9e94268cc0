package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.feature.BackupFeature;
import io.millrace.database.feature.Feature;
import io.millrace.folders.feature.FoldersFeature;
import io.millrace.incremental.feature.IncrementalFeature;
import io.millrace.jobs.feature.JobsFeature;
import io.millrace.lake.feature.LakeFeature;
import io.millrace.pipelines.feature.PipelinesFeature;
import io.millrace.rebalance.feature.RebalanceFeature;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node runs without each feature, and refuses only what that feature does. */
final class FeaturesIT {
    private static final Map<Class<? extends Feature>, String> USES = Map.of(BackupFeature.class,
            "BACKUP TABLE t TO File('b')", LakeFeature.class,
            "CREATE TABLE lake (x Int64) ENGINE = IcebergLocal('lake')",
            PipelinesFeature.class, "SELECT * FROM system.kafka_pipelines", RebalanceFeature.class,
            "SELECT * FROM system.rebalance", JobsFeature.class, "REBUILD TABLE t ORDER BY (x, -x)",
            FoldersFeature.class, "SYSTEM PULL FOLDER default", IncrementalFeature.class,
            "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 HOUR INCREMENTAL AS SELECT count() FROM t");
    private static final String TABLE = "CREATE TABLE t ENGINE = MergeTree ORDER BY x AS SELECT toInt64(number) AS x FROM numbers(5)";

    @TempDir
    private Path dir;

    static Stream<Class<? extends Feature>> features() {
        return USES.keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("features")
    void theRestRunsWithoutIt(Class<? extends Feature> left) throws Exception {
        try (TestNode node = TestNode.without(left, dir.resolve("n1"))) {
            node.run(TABLE);
            assertThat(node.ask("SELECT sum(x) FROM t")).isEqualTo("10");
            for (Map.Entry<Class<? extends Feature>, String> use : USES.entrySet()) {
                String answer = node.ask(use.getValue());
                if (use.getKey() == left) {
                    assertThat(answer).containsAnyOf("SUPPORT_IS_DISABLED", "UNKNOWN_TABLE", "FOLDER is not supported");
                } else {
                    assertThat(answer).as(use.getValue()).doesNotStartWith("Code: ");
                }
            }
            node.await(
                    "SELECT count() FROM system.background_tasks WHERE name IN ('ttl', 'meter-history', 'store-watch')"
                            + " AND runs > 0 AND last_success_time > now() - 600 AND last_exception = ''",
                    "3");
            assertThat(node.ask("SELECT count() FROM system.background_tasks WHERE name = 'rebalance'"))
                    .isEqualTo(left == RebalanceFeature.class ? "0" : "1");
        }
    }

    @Test
    void aNodeWithoutJobsNeitherMissesAFormerTableNorPopulatesInSilence() throws Exception {
        Path data = dir.resolve("n1");
        try (TestNode node = TestNode.alone(data, "")) {
            node.run(TABLE, "REBUILD TABLE t ORDER BY (x, -x)");
        }
        try (TestNode node = TestNode.without(JobsFeature.class, data)) {
            assertThat(node.ask("INSERT INTO t VALUES (7)")).contains("SUPPORT_IS_DISABLED", "former table");
            node.run(TABLE.replace("TABLE t", "TABLE u"),
                    "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY x POPULATE AS SELECT x FROM u");
            assertThat(node.ask("SELECT sum(x) FROM v")).isEqualTo("10");
            node.await("SELECT count() FROM system.query_log WHERE toString(notices) LIKE '%misses rows%'", "1");
        }
        try (TestNode node = TestNode.alone(data, "")) {
            node.run("INSERT INTO t VALUES (7)", "REBUILD TABLE t ROLLBACK");
            assertThat(node.ask("SELECT sum(x) FROM t")).isEqualTo("17");
        }
    }

    @Test
    void aLakeWaitsOnANodeWithoutItsEngineAndLosesNothing() throws Exception {
        Path data = dir.resolve("n1");
        try (TestNode node = TestNode.alone(data, "")) {
            node.run(
                    "CREATE TABLE lake (x Int64) ENGINE = IcebergLocal('lake') SETTINGS iceberg_commit_interval_ms = 3600000",
                    "CREATE TABLE source (x Int64) ENGINE = Null",
                    "CREATE MATERIALIZED VIEW v TO lake AS SELECT x FROM source");
        }
        try (TestNode node = TestNode.without(LakeFeature.class, data)) {
            assertThat(node.ask("INSERT INTO source VALUES (1)")).startsWith("Code: ").contains("without the feature");
            assertThat(node.ask("DROP TABLE lake")).contains("SUPPORT_IS_DISABLED");
        }
        try (TestNode node = TestNode.alone(data, "")) {
            node.run("INSERT INTO source VALUES (1)", "SYSTEM FLUSH OUTBOX lake");
        }
    }
}

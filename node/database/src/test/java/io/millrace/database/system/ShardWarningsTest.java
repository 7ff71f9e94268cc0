package io.millrace.database.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.Catalogs;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShardWarningsTest {
    private static final String COLUMNS = " (n UInt8, s Int8) ENGINE = ";

    private final Catalog catalog = Catalogs.after("CREATE TABLE k" + COLUMNS + "Kafka('b:1', 't', 'g', 'CSV')",
            "CREATE TABLE plain" + COLUMNS + "MergeTree ORDER BY n",
            "CREATE TABLE unfed" + COLUMNS + "ReplacingMergeTree ORDER BY n",
            "CREATE TABLE chained" + COLUMNS + "CollapsingMergeTree(s) ORDER BY n",
            "CREATE TABLE buffered" + COLUMNS + "VersionedCollapsingMergeTree(s, n) ORDER BY n",
            "CREATE TABLE buffer" + COLUMNS + "Buffer('default', 'buffered', 1, 1, 1, 1, 1, 1, 1)",
            "CREATE MATERIALIZED VIEW v1 TO plain AS SELECT n, s FROM k",
            "CREATE MATERIALIZED VIEW v2 TO chained AS SELECT n, s FROM plain",
            "CREATE MATERIALIZED VIEW v3 TO buffer AS SELECT n, s FROM k",
            "CREATE MATERIALIZED VIEW v4" + COLUMNS + "ReplicatedReplacingMergeTree ORDER BY n AS SELECT n, s FROM k");

    @Test
    void namesEachTableThatKafkaReachesOnAnyWay() {
        assertThat(ShardWarnings.of(catalog, List.of("01", "02"))).satisfiesExactlyInAnyOrder(
                warning -> assertThat(warning).contains("default.chained (CollapsingMergeTree)", "default.k",
                        "[01, 02]"),
                warning -> assertThat(warning).contains("default.buffered"),
                warning -> assertThat(warning).contains(".inner", "ReplicatedReplacingMergeTree"));
    }

    @Test
    void oneShardNeedsNoWarning() {
        assertThat(ShardWarnings.of(catalog, List.of("01"))).isEmpty();
    }
}

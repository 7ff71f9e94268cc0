package io.millrace.database.table.distributed;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.system.ShardWarning;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShardWarningsTest {
    private static final String KAFKA = " (n UInt8) ENGINE = Kafka('b:1', 't', 'g', 'CSV')";

    private final Catalog catalog = Catalogs.after("CREATE TABLE k1" + KAFKA, "CREATE TABLE k2" + KAFKA,
            "CREATE TABLE listed (n UInt8) ENGINE = Set",
            "CREATE TABLE shared (n UInt8) ENGINE = ReplacingMergeTree ORDER BY n",
            "CREATE TABLE single (n UInt8) ENGINE = ReplacingMergeTree ORDER BY n",
            "CREATE MATERIALIZED VIEW v1 TO shared AS SELECT n FROM k1 WHERE n IN listed",
            "CREATE MATERIALIZED VIEW v2 TO shared AS SELECT n FROM k2",
            "CREATE MATERIALIZED VIEW v3 TO single AS SELECT n FROM k2");

    @Test
    void namesWhatPinsCannotKeepRight() {
        assertThat(warnings(2)).satisfiesExactly(
                warning -> assertThat(warning).contains("default.k1 read table default.listed"),
                warning -> assertThat(warning).contains("default.shared", "[default.k1, default.k2]"));
    }

    @Test
    void oneShardNeedsNoWarning() {
        assertThat(warnings(1)).isEmpty();
    }

    private List<String> warnings(int shardCount) {
        List<Shard> shards = IntStream.rangeClosed(1, shardCount)
                .mapToObj(n -> new Shard("0" + n, n, 1, ShardState.ACTIVE, List.of(new ShardNode("n" + n,
                        Optional.of(
                                NodeInfo.of("n" + n, "i", "p", "1", 0, Map.of(), Map.of()))))))
                .toList();
        return ShardWarnings.of(catalog, new Topology(shards, List.of(), "01"))
                .stream()
                .map(ShardWarning::message)
                .toList();
    }
}

package io.millrace.clustertests.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.monitoring.NodeMetrics;
import io.millrace.clustertests.oracle.Messages;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.sql.SqlClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Memory tables hold the very rows of a block, while a consumer likes to use a block's memory again. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MemoryTargetIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int BLOCKS = 8;
    private static final int ROWS = 50;

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.started(Cluster.Spec.of("memory-target", 1));

    private final Cluster cluster = FIXTURE.cluster();

    @Test
    @Timeout(900)
    void rowsOfOneBlockStayAsTheyAreWhenOthersFollow() throws Exception {
        SqlClient sql = cluster.nodes().getFirst().sql();
        Topics.create(cluster.bootstrap(), "kept", 1);
        sql.run("CREATE TABLE kept (id UInt64, name String, kind LowCardinality(String)) ENGINE = Memory");
        sql.run("CREATE TABLE kept_queue (id UInt64, name String, kind LowCardinality(String)) ENGINE = Kafka"
                + " SETTINGS kafka_broker_list = '" + cluster.bootstrap()
                + "', kafka_topic_list = 'kept', kafka_group_name = 'kept', kafka_format = 'JSONEachRow',"
                + " kafka_flush_interval_ms = 100");
        sql.run("CREATE MATERIALIZED VIEW kept_mv TO kept AS SELECT * FROM kept_queue");
        try (Messages messages = new Messages(cluster.bootstrap(), "kept")) {
            for (int block = 1; block <= BLOCKS; block++) {
                for (int id = (block - 1) * ROWS; id < block * ROWS; id++) {
                    messages.send(0, "{\"id\":" + id + ",\"name\":\"name" + id + "\",\"kind\":\"kind" + id % 7 + "\"}");
                }
                messages.flush();
                int wanted = block * ROWS;
                Await.until(wanted + " rows", TIMEOUT, () -> sql.number("SELECT count() FROM kept") == wanted);
            }
        }
        assertThat(sql.rows("SELECT * FROM kept ORDER BY id")).isEqualTo(IntStream.range(0, BLOCKS * ROWS)
                .mapToObj(id -> List.of(Integer.toString(id), "name" + id, "kind" + id % 7))
                .toList());
    }

    @Test
    @Timeout(900)
    void tuplesMapsAndNestedColumnsGoFromKafkaToParts() throws Exception {
        SqlClient sql = cluster.nodes().getFirst().sql();
        Topics.create(cluster.bootstrap(), "spans", 2);
        String columns = " (scope Tuple(name String, version UInt8), tags Map(LowCardinality(String), String),"
                + " events Nested(name String, tags Map(String, UInt8)))";
        sql.run("CREATE TABLE spans" + columns + " ENGINE = MergeTree ORDER BY scope");
        sql.run("CREATE TABLE spans_queue" + columns + " ENGINE = Kafka SETTINGS kafka_broker_list = '"
                + cluster.bootstrap()
                + "', kafka_topic_list = 'spans', kafka_group_name = 'spans', kafka_format = 'JSONEachRow',"
                + " kafka_flush_interval_ms = 100, kafka_skip_broken_messages = 1, input_format_import_nested_json = 1");
        try (Messages messages = new Messages(cluster.bootstrap(), "spans")) {
            messages.send(1,
                    """
                    {"scope":{"version":2,"name":"a"},"tags":{"k":"v","n":1},"events":{"name":["e"],"tags":[{"x":3}]}}""");
            messages.send(0, "{\"tags\":{\"left\":\"over\",\"broken\"}}");
            messages.send(0, "{\"scope\":{\"name\":\"b\"},\"tags\":{\"k\":\"w\"}}");
            messages.flush();
        }
        sql.run("CREATE MATERIALIZED VIEW spans_mv TO spans AS SELECT * FROM spans_queue");
        Await.until("2 spans", TIMEOUT, () -> sql.number("SELECT count() FROM spans") == 2);

        assertThat(sql.rows("SELECT * FROM spans ORDER BY scope")).containsExactly(
                List.of("('a',2)", "{'k':'v','n':'1'}", "['e']", "[{'x':3}]"),
                List.of("('b',0)", "{'k':'w'}", "[]", "[]"));
    }

    @Test
    @Timeout(900)
    void messagesAreReplacedAndAggregatedOverManyBlocks() throws Exception {
        SqlClient sql = cluster.nodes().getFirst().sql();
        Topics.create(cluster.bootstrap(), "prices", 1);
        sql.run("CREATE TABLE latest (item UInt8, price UInt32) ENGINE = ReplacingMergeTree(price) ORDER BY item");
        sql.run("CREATE TABLE totals (item UInt8, n SimpleAggregateFunction(sum, UInt64),"
                + " prices AggregateFunction(uniq, UInt32)) ENGINE = AggregatingMergeTree ORDER BY item");
        sql.run("CREATE TABLE prices (item UInt8, price UInt32) ENGINE = Kafka('" + cluster.bootstrap()
                + "', 'prices', 'prices', 'CSV') SETTINGS kafka_flush_interval_ms = 100");
        sql.run("CREATE MATERIALIZED VIEW latest_mv TO latest AS SELECT * FROM prices");
        sql.run("CREATE MATERIALIZED VIEW totals_mv TO totals AS"
                + " SELECT item, count() AS n, uniqState(price) AS prices FROM prices GROUP BY item");
        try (Messages messages = new Messages(cluster.bootstrap(), "prices")) {
            for (int block = 1; block <= BLOCKS; block++) {
                for (int price = (block - 1) * ROWS; price < block * ROWS; price++) {
                    messages.send(0, price % 2 + "," + price);
                }
                messages.flush();
                int wanted = block * ROWS;
                Await.until(wanted + " rows", TIMEOUT, () -> sql.number("SELECT sum(n) FROM totals") == wanted
                        && sql.number("SELECT max(price) FROM latest") == wanted - 1);
            }
        }

        assertThat(sql.rows("SELECT * FROM latest FINAL ORDER BY item")).containsExactly(List.of("0", "398"),
                List.of("1", "399"));
        sql.run("OPTIMIZE TABLE totals FINAL");
        assertThat(sql.rows("SELECT item, n, finalizeAggregation(prices) FROM totals ORDER BY item"))
                .containsExactly(List.of("0", "200", "200"), List.of("1", "200", "200"));
    }

    @Test
    @Timeout(900)
    void messagesReachEachEngineForSmallTables() throws Exception {
        SqlClient sql = cluster.nodes().getFirst().sql();
        Topics.create(cluster.bootstrap(), "small", 1);
        sql.run("CREATE TABLE small_queue (k UInt8, v UInt8) ENGINE = Kafka('" + cluster.bootstrap()
                + "', 'small', 'small', 'CSV') SETTINGS kafka_flush_interval_ms = 100, kafka_max_block_size = 2");
        sql.run("CREATE TABLE small AS small_queue ENGINE = Null");
        sql.run("CREATE TABLE small_log AS small ENGINE = Log");
        List<String> engines = List.of("Distributed(c, default, small_log)", "Set", "Join(ANY, LEFT, k)",
                "EmbeddedRocksDB PRIMARY KEY k", "KeeperMap('/small') PRIMARY KEY k");
        for (int i = 0; i < engines.size(); i++) {
            sql.run("CREATE MATERIALIZED VIEW small" + i + " ENGINE = " + engines.get(i) + " AS SELECT * FROM small");
        }
        sql.run("CREATE MATERIALIZED VIEW small_mv TO small AS SELECT * FROM small_queue");
        try (Messages messages = new Messages(cluster.bootstrap(), "small")) {
            for (String row : List.of("1,1", "2,2", "1,1", "2,2", "1,10")) {
                messages.send(0, row);
            }
            messages.flush();
        }
        List<Integer> sums = List.of(16, 13, 3, 12, 12);
        for (int i = 0; i < engines.size(); i++) {
            int at = i;
            Await.until("the rows of " + engines.get(at), TIMEOUT,
                    () -> sql.number("SELECT sum(v) FROM small" + at) == sums.get(at));
        }
    }

    /** Here because this node ingests, and has nothing else to do. */
    @Test
    @Order(Integer.MAX_VALUE)
    @EnabledIf(value = "io.millrace.clustertests.monitoring.NodeMetrics#hasPromtool", disabledReason = "promtool is not installed; Debian has it in the package prometheus")
    void promtoolFindsNothingWrongWithItsMetrics() throws Exception {
        NodeMetrics.check(cluster.nodes().getFirst(), cluster.directory());
    }
}

package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** REPROCESS on two shards, and the jobs that read a topic. {@code JobCellsIT} kills their nodes. */
final class ReprocessIT {
    private static final String DAYS = "(day Date, n UInt64) ENGINE = MergeTree PARTITION BY toYYYYMM(day) ORDER BY (day, n)";
    private static final String ROWS = " VALUES ('2026-01-05', 1), ('2026-01-20', 2), ('2026-02-05', 3)";
    private static EmbeddedBroker broker;

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    private static TestNode one() {
        return cluster.node("s1r1");
    }

    private static TestNode two() {
        return cluster.node("s2r1");
    }

    /** Of both shards together. */
    private static String all(String columns, String table) {
        return "SELECT " + columns + " FROM cluster(default, default." + table.replaceFirst("( |$)", ")$1");
    }

    private static String job(String columns, String table) {
        return "SELECT " + columns + " FROM system.jobs WHERE table = '" + table
                + "' ORDER BY status = 'running' DESC, start_time DESC LIMIT 1";
    }

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        cluster = ShardedCluster.of(dir, "kafka: {heartbeat_interval_ms: 100}\ntest: {failpoints: true}\n", 2, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        broker.close();
    }

    @Test
    void aRepeatOfABlockFromBeforeTheViewDoesNotReachItAfterReprocess() throws Exception {
        String insert = "INSERT INTO early SETTINGS insert_deduplication_token = 't' VALUES (1)";
        one().run("CREATE TABLE early (n UInt8) ORDER BY n", insert,
                "CREATE MATERIALIZED VIEW later ORDER BY n AS SELECT n FROM early",
                "REPROCESS VIEW later PARTITION ALL SETTINGS compare_before_swap = 0", insert);

        assertThat(one().ask(all("count()", "later"))).isEqualTo("1");
    }

    private static void createQueue(String name, String settings) throws Exception {
        broker.createTopic(name, 4);
        one().run(
                "CREATE TABLE %s (k UInt32, v UInt32) ENGINE = Kafka('%s', '%s', '%s', 'CSV') SETTINGS kafka_flush_interval_ms = 100%s"
                        .formatted(name, broker.bootstrap(), name, name, settings));
    }

    /** Sends versions of 8 keys until it is told to stop, and returns how many. */
    private static FutureTask<Long> produce(String topic, BooleanSupplier isOver) {
        FutureTask<Long> task = new FutureTask<>(() -> {
            long version = 0;
            try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
                do {
                    for (int k = 0; k < 8; k++) {
                        var _ = producer.send(new ProducerRecord<>(topic, k % 4, null,
                                (k + "," + version).getBytes(StandardCharsets.UTF_8)));
                    }
                    version++;
                    Thread.sleep(10); // paces the producer; no check depends on it
                } while (!isOver.getAsBoolean());
            }
            return version;
        });
        Thread.ofVirtual().start(task);
        return task;
    }

    @Test
    void aViewWithAnErrorModeIsReprocessed() throws Exception {
        one().run("CREATE TABLE lenient ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(3)",
                "CREATE MATERIALIZED VIEW lenient_mv ENGINE = MergeTree ORDER BY n AS SELECT n FROM lenient "
                        + "SETTINGS materialized_view_error_mode = 'skip'",
                "REPROCESS VIEW lenient_mv PARTITION ALL");

        one().await("SELECT count() FROM lenient_mv", "3");
        one().await("SELECT status FROM system.jobs WHERE table = 'lenient_mv'", "done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ADD COLUMN more UInt8 DEFAULT 7", "DROP COLUMN unused", "MODIFY COLUMN unused UInt64"})
    void theNewPartsKeepTheirOrderAndIndexAfterAChangeOfTheTargetsColumns(String change) throws Exception {
        String unmerged = " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0";
        one().run("DROP TABLE IF EXISTS several_mv, several, several_to",
                "CREATE TABLE several ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(30000)",
                "CREATE TABLE several_to (unused UInt8, k UInt8, v UInt32, INDEX i v % 16384 TYPE minmax) ENGINE = ReplacingMergeTree ORDER BY k"
                        + unmerged,
                "INSERT INTO several_to (k, v) VALUES (0, 1)", "ALTER TABLE several_to " + change,
                "CREATE MATERIALIZED VIEW several_mv TO several_to AS SELECT n % 2 AS k, n AS v FROM several SETTINGS max_insert_block_size = 8192",
                "REPROCESS VIEW several_mv PARTITION ALL", "INSERT INTO several VALUES (3)");

        TestNode replica = cluster.node("s1r2");
        replica.await("SELECT k, v FROM several_to FINAL ORDER BY k", "0\t29998\n1\t3");
        assertThat(replica.ask("SELECT uniqExact(_part) FROM several_to")).isEqualTo("5");
        assertThat(replica.ask("max_rows_to_read=2", "SELECT v FROM several_to WHERE v % 16384 = 16383"))
                .isEqualTo("16383");
        one().run("OPTIMIZE TABLE several_to FINAL");
        replica.await("SELECT k, v FROM several_to ORDER BY k", "0\t29998\n1\t3");
    }

    @Test
    void aMendedViewAndItsRollUpsAreReplacedWhileAllNodesInsertAndRead() throws Exception {
        String view = "CREATE MATERIALIZED VIEW %s ENGINE = %s ORDER BY (writer, key) AS SELECT writer, key, %s";
        one().run("CREATE TABLE raw " + Traffic.COLUMNS + " ENGINE = MergeTree ORDER BY step",
                "CREATE TABLE clean (writer UInt8, key UInt8, step UInt32, worth UInt8) ENGINE = MergeTree PARTITION BY key % 3 ORDER BY (key, step)",
                "CREATE MATERIALIZED VIEW clean_mv TO clean AS SELECT *, 1 AS worth FROM raw",
                view.formatted("sums", "SummingMergeTree PARTITION BY key % 3",
                        "sum(worth) AS c FROM clean GROUP BY ALL"),
                view.formatted("states", "AggregatingMergeTree", "sumState(worth) AS s FROM clean GROUP BY ALL"),
                view.formatted("latest", "ReplacingMergeTree", "step FROM clean"),
                view.formatted("signed", "CollapsingMergeTree(sign)",
                        "toInt64(step + least(sign, 0)) AS s, sign FROM clean ARRAY JOIN [-1, 1]::Array(Int8) AS sign WHERE s >= 0"));
        List<Long> steps;
        try (Traffic traffic = new Traffic(cluster.nodes(), "raw", "clean")) {
            two().await("SELECT count() > 60 FROM clean", "1");
            one().run("ALTER TABLE clean_mv MODIFY QUERY SELECT *, 2 AS worth FROM raw");
            assertThat(two().send("", "REPROCESS VIEW clean_mv PARTITION 0").headers().allValues("X-Millrace-Notice"))
                    .anyMatch(notice -> notice.matches(".*default.sums.*CASCADE.*"));
            one().await(all("groupUniqArrayIf(worth, key % 3 = 0), min(worth)", "clean"), "[2]\t1");
            one().run("REPROCESS VIEW clean_mv PARTITION 0, PARTITION 1, PARTITION ID '2' CASCADE");
            steps = traffic.finish();
        }

        for (int writer = 0; writer < steps.size(); writer++) {
            long count = steps.get(writer);
            String own = " WHERE writer = " + writer;
            one().await(all("uniqExact(key, step), sum(worth)", "clean" + own), 6 * count + "\t" + 12 * count);
            one().await(all("sum(c)", "sums" + own), Long.toString(12 * count));
            one().await(all("sumMerge(s)", "states" + own), Long.toString(12 * count));
            one().await(all("count(), min(step)", "latest FINAL" + own), "6\t" + (count - 1));
            one().await(all("count(), min(s)", "signed FINAL" + own), "6\t" + (count - 1));
        }
    }

    @Test
    void rowsOfAPartitionThatWasEmptyRankBeforeTheLiveOnes() throws Exception {
        one().run("CREATE TABLE versions (k UInt8, v UInt32) ENGINE = MergeTree ORDER BY v",
                "INSERT INTO versions SELECT 1, number FROM numbers(9000)",
                "CREATE MATERIALIZED VIEW last ENGINE = ReplacingMergeTree ORDER BY k AS SELECT * FROM versions",
                "REPROCESS VIEW last PARTITION ALL SETTINGS wait_for_job = 0, max_job_rows_per_second = 5000");
        one().await(job("read_rows > 0", "last"), "1");
        one().run("INSERT INTO versions VALUES (1, 9000)");
        one().await(job("status", "last"), "done");

        for (String replica : List.of("s1r1", "s1r2")) {
            cluster.node(replica).await("SELECT v FROM last FINAL", "9000");
        }
        one().run("OPTIMIZE TABLE last FINAL");
        assertThat(one().ask("SELECT v FROM last")).isEqualTo("9000");
    }

    @Test
    void aNodeShowsAJobAsDoneOnlyOnceItTakesStatementsOnItsTables() throws Exception {
        TestNode late = cluster.node("s1r2");
        one().run("CREATE TABLE polled ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(3)",
                "CREATE MATERIALIZED VIEW polled_mv ENGINE = MergeTree ORDER BY n AS SELECT n FROM polled");
        // The first entry of the DDL log starts the job, and the second ends it.
        cluster.admin("s1r2", "failpoint", "arm", DdlFailpoints.BEFORE_STORE + "=pause:60000@2").expect(0);
        try {
            one().run("REPROCESS VIEW polled_mv PARTITION ALL SETTINGS wait_for_job = 0");
            one().await(job("status", "polled_mv"), "done");

            assertThat(late.ask("OPTIMIZE TABLE polled_mv")).contains("while a job uses it");
            assertThat(late.ask(job("status, stage, end_time", "polled_mv"))).isEqualTo("running\tending\t\\N");
        } finally {
            cluster.admin("s1r2", "failpoint", "disarm", DdlFailpoints.BEFORE_STORE).expect(0);
        }
        late.await(job("status", "polled_mv"), "done");
        late.run("OPTIMIZE TABLE polled_mv", "DROP VIEW polled_mv");
    }

    @Test
    void rowsThatWouldBeLostAreRefused() throws Exception {
        one().run("CREATE TABLE short " + DAYS, "CREATE TABLE long " + DAYS,
                "CREATE TABLE long_all AS long ENGINE = Distributed(default, default, long, n)",
                "CREATE MATERIALIZED VIEW long_mv TO long_all AS SELECT * FROM short", "INSERT INTO short" + ROWS,
                "DELETE FROM short WHERE n = 1");
        String rows = all("arraySort(groupArray(n))", "long");

        assertThat(one().ask("EXPLAIN REPROCESS VIEW long_mv PARTITION 202601"))
                .contains("Replaces: default.long, partitions 202601, now 2 rows");
        assertThat(one().ask("REPROCESS VIEW long_mv PARTITION 202601")).contains("Code: 117",
                "default.long_mv is not reprocessed",
                "the number of rows is 2, and would be 1",
                "the earliest day is 2026-01-05T00:00:00Z, and would be 2026-01-20T00:00:00Z");
        one().run("REPROCESS VIEW long_mv PARTITION 202602", "INSERT INTO long VALUES ('2026-03-01', 4)");
        assertThat(one().ask("REPROCESS VIEW long_mv PARTITION 202603"))
                .contains("partition 202603 of default.long would have no rows");
        one().await(rows, "[1,2,3,4]");

        one().run("CREATE TABLE side " + DAYS, "CREATE MATERIALIZED VIEW side_mv TO long AS SELECT * FROM side");
        assertThat(one().ask("REPROCESS VIEW long_mv PARTITION 202602")).contains("Code: 36",
                "another view has written would be lost: default.side_mv");
        assertThat(one().ask("REPROCESS VIEW long PARTITION ALL")).contains("is not a materialized view");
        one().run("CREATE USER bob", "GRANT SELECT, INSERT, ALTER VIEW ON default.* TO bob");
        assertThat(one().ask("user=bob", "REPROCESS VIEW long_mv PARTITION ALL")).contains("Code: 497",
                "ALTER DELETE ON default.long");
        one().run("REPROCESS VIEW long_mv PARTITION ALL SETTINGS compare_before_swap = 0");
        one().await(rows, "[2,3]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            SummingMergeTree;     sum(n / 2);                      the total of v
            SummingMergeTree;     toFloat32(sum(-n / 2));          the total of v
            AggregatingMergeTree; sumState(n / 2);                 the total of v
            AggregatingMergeTree; uniqState(n);                    the total of v
            AggregatingMergeTree; uniqExactIfState(n, n > 0);      the total of v
            AggregatingMergeTree; avgState(n);                     nothing tells whether lost rows are the reason
            AggregatingMergeTree; minSimpleState(n);               the values of v would change
            AggregatingMergeTree; quantilesExactState(0, 0.5)(n);  the values of v would change
            AggregatingMergeTree; sumMapState([1], [n]);           the values of v would change
            """)
    void aRollUpKeepsTheHistoryThatItsSourceHasLost(String engine, String value, String reason) throws Exception {
        one().run("DROP TABLE IF EXISTS lifetime, recent_mv, recent, inflow", "CREATE TABLE inflow " + DAYS,
                "CREATE TABLE recent " + DAYS, "CREATE MATERIALIZED VIEW recent_mv TO recent AS SELECT * FROM inflow",
                "CREATE MATERIALIZED VIEW lifetime ENGINE = %s ORDER BY k AS SELECT 1 AS k, %s AS v FROM recent"
                        .formatted(engine, value),
                "INSERT INTO inflow" + ROWS);
        String statement = "REPROCESS VIEW recent_mv PARTITION 202602 CASCADE";
        one().run(statement, "ALTER TABLE inflow DROP PARTITION 202601", "ALTER TABLE recent DROP PARTITION 202601");
        String history = "SELECT hex(toString(v)) FROM lifetime FINAL";
        String before = one().ask(history);

        assertThat(one().ask(statement)).contains("Code: 117", "default.lifetime", reason);
        assertThat(one().ask(history)).isEqualTo(before);
    }

    @Test
    void aRollUpWhoseRowsChangeTheirTablePartitionIsReplacedWhole() throws Exception {
        one().run("CREATE TABLE sold " + DAYS, "CREATE TABLE daily " + DAYS,
                "CREATE MATERIALIZED VIEW daily_mv TO daily AS SELECT * FROM sold",
                "CREATE TABLE weekly (day Date, n UInt64) ENGINE = SummingMergeTree PARTITION BY toYYYYMM(day) ORDER BY day",
                "CREATE MATERIALIZED VIEW weekly_mv TO weekly AS SELECT toMonday(daily.day) AS day, n FROM daily",
                "INSERT INTO sold VALUES ('2026-03-31', 1), ('2026-04-01', 2), ('2026-04-08', 3)",
                "ALTER TABLE daily_mv MODIFY QUERY SELECT day, if(toMonth(day) = 4, n * 10, n) AS n FROM sold");

        // The first day of April is in a week of March.
        assertThat(one().ask("EXPLAIN REPROCESS VIEW daily_mv PARTITION 202604 CASCADE"))
                .contains("Replaces: default.weekly, all partitions");
        assertThat(one().send("", "REPROCESS VIEW daily_mv PARTITION 202604 CASCADE")
                .headers()
                .allValues("X-Millrace-Notice"))
                .anyMatch(notice -> notice.contains("from the whole source with the present query: default.weekly."));
        one().await("SELECT day, sum(n) FROM weekly GROUP BY day ORDER BY day", "2026-03-30\t21\n2026-04-06\t30");
    }

    @Test
    void aQueryThatAddsRowsIsToldThatItCanHideALoss() throws Exception {
        one().run("CREATE TABLE few " + DAYS, "CREATE TABLE many " + DAYS,
                "CREATE MATERIALIZED VIEW many_mv TO many AS SELECT * FROM few", "INSERT INTO few" + ROWS);
        String statement = "REPROCESS VIEW many_mv PARTITION ALL";
        assertThat(one().send("", statement).headers().allValues("X-Millrace-Notice")).isEmpty();
        one().run("DELETE FROM few WHERE n = 2",
                "ALTER TABLE many_mv MODIFY QUERY SELECT day, n FROM few ARRAY JOIN [1, 2] AS copy");

        assertThat(one().send("", statement).headers().allValues("X-Millrace-Notice")).singleElement()
                .asString()
                .contains("cannot show whether the source has lost rows", "the number of rows was 3, and is 4");
    }

    @Test
    void aRunningJobKeepsItsTablesAndCanBeCancelled() throws Exception {
        one().run("CREATE TABLE from_t " + DAYS, "CREATE TABLE to_t " + DAYS,
                "CREATE MATERIALIZED VIEW held TO to_t AS SELECT * FROM from_t",
                "INSERT INTO from_t SELECT '2026-01-01', number FROM numbers(20000)",
                "ALTER TABLE held MODIFY QUERY SELECT day, 0 AS n FROM from_t",
                "REPROCESS VIEW held PARTITION ALL SETTINGS wait_for_job = 0, max_job_rows_per_second = 1");
        two().await(job("kind, read_rows", "held"), "reprocess\t8192");

        for (String statement : List.of("DROP VIEW held", "DROP TABLE from_t", "TRUNCATE TABLE to_t",
                "ALTER TABLE held MODIFY QUERY SELECT * FROM from_t",
                "REPROCESS VIEW held PARTITION 202601", "REBUILD TABLE from_t ORDER BY n",
                "ALTER TABLE from_t DROP PARTITION 202601")) {
            assertThat(two().ask(statement)).as(statement).contains("Code: 630", "while a job uses it");
        }
        two().run("CANCEL JOB '" + one().ask(job("id", "held")) + "'");
        assertThat(one().ask("SELECT uniqExact(n) FROM to_t")).isEqualTo("20000");
        one().run("TRUNCATE TABLE to_t");
    }

    @Test
    void eachMessageReachesAPopulatedAndAReprocessedViewOnce() throws Exception {
        createQueue("stream", "");
        one().run(
                "CREATE MATERIALIZED VIEW first ENGINE = MergeTree ORDER BY (k, v) AS SELECT k, v, 1 AS worth FROM stream");
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Long> producer = produce("stream", isOver::get);
        try {
            one().await(all("uniqExact(k) = 8 AND count() > 200", "first"), "1");
            one().run(
                    "CREATE MATERIALIZED VIEW counts ENGINE = SummingMergeTree ORDER BY k POPULATE AS SELECT k, count() AS c, sum(_offset) AS o FROM stream GROUP BY k");
            two().run(
                    "CREATE MATERIALIZED VIEW newest ENGINE = ReplacingMergeTree ORDER BY k POPULATE AS SELECT k, v FROM stream",
                    "ALTER TABLE first MODIFY QUERY SELECT k, v, 2 AS worth FROM stream",
                    "REPROCESS VIEW first PARTITION ALL", "REBUILD TABLE first ORDER BY (v, k)",
                    "REBUILD TABLE first COMMIT", "REBUILD TABLE first ORDER BY k", "REBUILD TABLE first ROLLBACK");
        } finally {
            isOver.set(true);
        }

        long count = 8 * producer.get();
        one().await(all("uniqExact(k, v), sum(worth)", "first"), count + "\t" + 2 * count);
        one().await(all("sum(c), sum(o)", "counts"), count + "\t" + count * (count / 4 - 1) / 2);
        one().await(all("count(), min(v)", "newest FINAL"), "8\t" + (count / 8 - 1));
        assertThat(one().ask(job("read_rows > 200", "counts"))).isEqualTo("1");
    }

    @Test
    void aTopicThatHasLostMessagesIsRefusedAndABrokenOneIsNamed() throws Exception {
        createQueue("worn", ", kafka_skip_broken_messages = 1");
        produce("worn", () -> true).get();
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            var _ = producer.send(new ProducerRecord<>("worn", 1, null, "x,y".getBytes(StandardCharsets.UTF_8)));
        }
        one().run(
                "CREATE MATERIALIZED VIEW worn_mv ENGINE = AggregatingMergeTree ORDER BY k POPULATE AS SELECT k, countState() AS c FROM worn GROUP BY k");
        one().await(all("countMerge(c)", "worn_mv") + " SETTINGS wait_for_kafka = 1", "8");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            admin.deleteRecords(Map.of(new TopicPartition("worn", 0), RecordsToDelete.beforeOffset(1))).all().get();
        }

        assertThat(one().ask("REPROCESS VIEW worn_mv PARTITION ALL")).contains("Code: 117",
                "the first offset of worn-0 is 0, and would be 1", "the total of c is 8, and would be 7");
        String populate = "CREATE MATERIALIZED VIEW worn_rest ENGINE = MergeTree ORDER BY k POPULATE AS SELECT k FROM worn";
        assertThat(one().ask("EXPLAIN " + populate)).contains("up to 8 messages in 4 topic partitions");
        one().run("ALTER TABLE worn MODIFY SETTING kafka_skip_broken_messages = 0");
        assertThat(one().ask(populate)).contains("Code: 117", "offset 2 of worn-1");
        one().run("ALTER TABLE worn MODIFY SETTING kafka_skip_broken_messages = 1", populate);
        one().await(all("count()", "worn_rest"), "7");
        assertThat(one().ask("SELECT warning FROM system.jobs WHERE table = 'worn_rest' AND status = 'done'"))
                .isEqualTo("Messages that could not be read are left out: 1.");
    }

    @Test
    void rowsThatATtlHasRolledUpAreCompared() throws Exception {
        one().run("CREATE TABLE detail " + DAYS,
                "CREATE MATERIALIZED VIEW rolled ENGINE = MergeTree ORDER BY day TTL day + INTERVAL 1 DAY GROUP BY day SET n = sum(n) AS SELECT * FROM detail",
                "INSERT INTO detail" + ROWS, "DELETE FROM detail WHERE n = 1");
        assertThat(one().ask("REPROCESS VIEW rolled PARTITION ALL")).contains("Code: 117",
                "the number of groups of its TTL is 3, and would be 2");
    }

    @Test
    void aJobIsRefusedWhileAReplayWouldStoreItsRowsAgain() throws Exception {
        createQueue("post", ", kafka_handle_error_mode = 'dead_letter_queue'");
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (String message : List.of("1,1", "2,0", "3,1.5", "x,y")) {
                var _ = producer.send(new ProducerRecord<>("post", message.getBytes(StandardCharsets.UTF_8)));
            }
        }
        one().run("CREATE TABLE posted (k UInt32) ENGINE = MergeTree ORDER BY k",
                "CREATE MATERIALIZED VIEW post_mv TO posted AS SELECT k FROM post WHERE NOT throwIf(v = 0)"
                        + " SETTINGS materialized_view_error_mode = 'dead_letter_queue'");
        one().await("SELECT count() FROM cluster(default, system.dead_letter_queue) WHERE table = 'post'", "3");
        String reprocess = "REPROCESS VIEW post_mv PARTITION ALL";
        String populate = "CREATE MATERIALIZED VIEW post_new ENGINE = MergeTree ORDER BY k POPULATE AS SELECT k FROM post";
        String replay = "SYSTEM REPLAY DEAD LETTERS ON CLUSTER default post";

        one().run("ALTER TABLE post_mv MODIFY QUERY SELECT k FROM post");
        for (TestNode node : cluster.nodes()) {
            assertThat(node.ask(reprocess)).contains("Code: 630", "SYSTEM REPLAY DEAD LETTERS");
        }
        assertThat(one().ask(replay)).doesNotStartWith("Code:");
        two().run(reprocess, "ALTER TABLE post MODIFY COLUMN v Float64");
        assertThat(two().ask(populate)).contains("Code: 630", "SYSTEM REPLAY DEAD LETTERS");
        assertThat(one().ask(replay)).doesNotStartWith("Code:");
        two().run(populate);
        for (String table : List.of("posted", "post_new")) {
            one().await(all("arraySort(groupArray(k))", table), "[1,2,3]");
        }
    }
}

package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.deadletter.ViewErrorMode;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.database.table.KeyExpiry;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.it.zkrecovery.FragileZooKeeper;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.replica.ReplicaContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kafka_deduplicate_by} on two shards, with a broker. {@code RepeatCellsIT} kills its nodes. */
final class DeduplicationIT {
    private static final String KEYS = """
            kafka: {heartbeat_interval_ms: 100}
            test: {failpoints: true}
            profiles: {default: {stream_flush_interval_ms: 50, stream_poll_timeout_ms: 20}}
            """;

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        cluster = ShardedCluster.of(dir, KEYS, 1);
        cluster.add("s2r1", "02", "kafka_key_index_size: 0\n"); // only its newest keys fit into an index
        node = cluster.node("s1r1");
    }

    @AfterAll
    static void stop() {
        cluster.close();
        broker.close();
    }

    /** The database has the topic's name, the Kafka table {@code q}, the view {@code v} and its target {@code t}. */
    private static RepeatedEvents pipeline(TestNode on, String database, String moreSettings) throws Exception {
        RepeatedEvents events = new RepeatedEvents(broker, database, database.hashCode());
        on.run("CREATE DATABASE " + database, events.table(database + ".q", moreSettings),
                "CREATE TABLE " + database + ".t (n UInt64) ORDER BY n", view(database, "q"));
        return events;
    }

    private static String view(String database, String source) {
        return "CREATE MATERIALIZED VIEW $.v TO $.t AS SELECT n FROM $.".replace("$", database) + source;
    }

    private static String whole(String table) {
        return "cluster(default, " + table + ")";
    }

    private static void sendAndAwait(RepeatedEvents events, int count, String database) throws Exception {
        events.send(count);
        events.awaitIn(node, whole(database + ".t"), 1);
    }

    @Test
    void repeatsAreDroppedWhicheverNodeReadsAndAreCounted() throws Exception {
        RepeatedEvents events = pipeline(node, "moving", ", kafka_max_block_size = 5000");
        sendAndAwait(events, 120_000, "moving");
        for (int round = 0; round < 2; round++) {
            for (String name : List.of("s1r1", "s2r1")) {
                var _ = cluster.admin(name, "drain"); // it warns that the shard has no other replica
                cluster.node(name).await("SELECT count() FROM system.kafka_consumers", "0");
                sendAndAwait(events, 1500, "moving");
                assertThat(cluster.admin(name, "drain", "--undo").status()).isZero();
                sendAndAwait(events, 500, "moving");
            }
            node.run("OPTIMIZE TABLE moving.`.inner_keys.q` FINAL");
        }
        for (String table : List.of("kafka_ledger", "kafka_pipelines")) {
            node.await(
                    "SELECT sum(consumed), sum(inserted), sum(repeated) FROM system." + table
                            + " WHERE database = 'moving'",
                    events.counters());
        }

        assertThat(node.ask("SYSTEM SEEK moving.q TO EARLIEST")).startsWith("moving\t0");
        events.awaitIn(node, whole("moving.t"), 2);
        node.run("DROP DATABASE moving");
    }

    @Test
    void jobsThatReadTheTopicDropTheSameRepeats() throws Exception {
        RepeatedEvents events = pipeline(node, "jobs", "");
        sendAndAwait(events, 3000, "jobs");

        String late = "CREATE MATERIALIZED VIEW jobs.late ORDER BY n POPULATE AS SELECT n FROM jobs.q";
        assertThat(node.ask("EXPLAIN " + late)).contains("Leaves out: the repeats");
        node.run(late, "REPROCESS VIEW jobs.v PARTITION ALL");

        events.awaitIn(node, whole("jobs.t"), 1);
        events.send(1000);
        events.awaitIn(node, whole("jobs.late"), 1);
        node.run("DROP DATABASE jobs");
    }

    @Test
    void aJobGetsTheRowsThatPassedWhenTheyWereLastRead() throws Exception {
        RepeatedEvents events = pipeline(node, "again", "");
        events.sendOne(0, System.currentTimeMillis(), "a");
        events.sendOne(0, System.currentTimeMillis(), "a");
        events.awaitIn(node, whole("again.t"), 1);
        int consumed = 2;
        for (String key : List.of("n", "id", "n")) {
            node.await("SELECT sum(consumed) FROM system.kafka_ledger WHERE database = 'again'",
                    Integer.toString(consumed));
            node.run("ALTER TABLE again.q MODIFY SETTING kafka_deduplicate_by = '" + key + "'");
            assertThat(node.ask("SYSTEM SEEK again.q TO EARLIEST")).startsWith("again\t0");
            consumed += 2;
            node.await("SELECT sum(consumed) FROM system.kafka_ledger WHERE database = 'again'",
                    Integer.toString(consumed));
            node.run("CREATE OR REPLACE MATERIALIZED VIEW again.late ORDER BY n POPULATE AS SELECT n FROM again.q");
            assertThat(node.ask("SELECT count() FROM " + whole("again.late"))).as(key)
                    .isEqualTo(key.equals("n") ? "2" : "1");
        }
        node.run("DROP DATABASE again");
    }

    @Test
    void theRepeatsCannotBeForgottenWhileAJobNeedsThem() throws Exception {
        sendAndAwait(pipeline(node, "needed", ""), 1000, "needed");
        for (String job : List.of("CREATE MATERIALIZED VIEW needed.late ORDER BY n POPULATE AS SELECT n FROM needed.q",
                "REPROCESS VIEW needed.v PARTITION ALL")) {
            node.run(job + " SETTINGS wait_for_job = 0, max_job_rows_per_second = 1");
            for (String statement : List.of("TRUNCATE needed.`.inner_keys.q`",
                    "ALTER TABLE needed.q RESET SETTING kafka_deduplicate_by, kafka_deduplicate_window_seconds")) {
                assertThat(node.ask(statement)).as(statement).contains("Code: 630.");
            }
            node.run("CANCEL JOB '"
                    + node.ask("SELECT id FROM system.jobs WHERE database = 'needed' AND status = 'running'") + "'");
        }
        node.run("DROP DATABASE needed");
    }

    /** A commit gives up waiting for its own replica after ten seconds. */
    @Test
    void keysCountAlthoughTheirOwnNodeAppliesThemLate(@TempDir Path own) throws Exception {
        try (TestNode alone = TestNode.alone(own.resolve("data"), KEYS)) {
            alone.await("SELECT 1", "1");
            RepeatedEvents events = pipeline(alone, "slow", "");
            String consumed = "SELECT sum(consumed) FROM system.kafka_ledger";
            for (int count = 1; count <= 3; count++) {
                if (count == 3) { // the index is in use from the second block on
                    alone.await("SELECT count() FROM slow.t", "2");
                    AdminRun.of(alone, "failpoint", "arm", "follow.2.before=pause:600000@every").expect(0);
                }
                events.sendOne(0, System.currentTimeMillis(), "k" + count);
                alone.await(consumed, Integer.toString(count));
            }
            events.sendOne(0, System.currentTimeMillis(), "k3");
            alone.await("SELECT (" + consumed + ") = 4 OR (SELECT count() FROM system.kafka_consumers"
                    + " WHERE toString(exceptions.text) LIKE '%has not applied the whole log%') > 0", "1");
            AdminRun.of(alone, "failpoint", "disarm", "follow.2.before").expect(0);
            alone.await(consumed, "4");
            assertThat(alone.ask("SELECT sum(repeated) FROM system.kafka_ledger")).isEqualTo("1");
        }
    }

    @Test
    void theKeysOutlastADropAndFollowARename() throws Exception {
        RepeatedEvents events = pipeline(node, "named", "");
        sendAndAwait(events, 1000, "named");

        node.run("DROP TABLE named.v", "DROP TABLE named.q", events.table("named.q", ""), view("named", "q"));
        sendAndAwait(events, 1000, "named");

        node.run("DROP TABLE named.v", "RENAME TABLE named.q TO named.r", view("named", "r"));
        sendAndAwait(events, 1000, "named");
        assertThat(node.ask("SHOW TABLES FROM named")).isEqualTo(".inner_keys.r\nr\nt\nv");
        node.run("DROP DATABASE named");
    }

    @Test
    void aBackupHasTheKeys() throws Exception {
        RepeatedEvents events = pipeline(node, "saved", "");
        sendAndAwait(events, 1000, "saved");
        assertThat(node.ask("BACKUP TABLE saved.q, TABLE saved.v, TABLE saved.t TO File('saved')"))
                .contains("BACKUP_CREATED");
        sendAndAwait(events, 1000, "saved");

        assertThat(node.ask("RESTORE DATABASE saved AS twin FROM File('saved')")).contains("RESTORED");
        events.awaitIn(node, whole("twin.t"), 1);

        String replacing = " FROM File('saved') SETTINGS replace_existing_tables = 1";
        assertThat(node.ask("RESTORE TABLE saved.t" + replacing + ", dry_run = 1"))
                .contains("The keys of saved.q are not restored");
        node.run("TRUNCATE saved.`.inner_keys.q`");
        assertThat(node.ask("RESTORE TABLE saved.q, TABLE saved.t" + replacing)).contains("RESTORED");
        sendAndAwait(events, 1000, "saved");

        node.run("DROP DATABASE saved SYNC");
        assertThat(node.ask("RESTORE TABLE saved.q, TABLE saved.v, TABLE saved.t FROM File('saved')"))
                .contains("RESTORED");
        sendAndAwait(events, 1000, "saved");
        node.run("DROP DATABASE saved", "DROP DATABASE twin");
    }

    @Test
    void blocksThatNoReplicaHasAreRepairedWithoutTheirRepeats(@TempDir Path own) throws Exception {
        loseReplica(own, "lost", false);
    }

    /** A merged part is left to the replica that made it for a minute. */
    @Test
    @Tag("slow")
    void soAreTheBlocksOfMergedParts(@TempDir Path own) throws Exception {
        loseReplica(own, "merged", true);
    }

    private static void loseReplica(Path own, String database, boolean merges) throws Exception {
        try (ShardedCluster pair = ShardedCluster.of(own, KEYS, 2)) {
            RepeatedEvents events = pipeline(pair.node("s1r1"), database, ", kafka_max_block_size = 500");
            events.send(500);
            events.awaitIn(pair.node("s1r2"), database + ".t", 1);
            assertThat(pair.admin("s1r2", "drain").status()).isZero();
            pair.stop("s1r2");
            pair.node("s1r1").run("SYSTEM STOP MERGES");
            events.send(1500);
            events.awaitIn(pair.node("s1r1"), database + ".t", 1);
            if (merges) {
                pair.node("s1r1")
                        .run("SYSTEM START MERGES", "OPTIMIZE TABLE " + database + ".`.inner_keys.q` FINAL",
                                "OPTIMIZE TABLE " + database + ".t FINAL");
            }
            pair.stop("s1r1");

            events.send(1000);
            TestNode left = pair.start("s1r2");
            left.run("SYSTEM DROP REPLICA 's1r1'");

            events.awaitIn(left, database + ".t", 1);
            assertThat(left.page("/metrics")).containsPattern("millrace_rebuilt_parts_total [1-9]");
        }
    }

    @Test
    void theKeysOutlastARecoveryOfZooKeeper(@TempDir Path own) throws Exception {
        try (FragileZooKeeper zooKeeper = new FragileZooKeeper(own.resolve("zookeeper"));
                TestNode alone = TestNode.named(own.resolve("a"), "a", zooKeeper.keys("/first") + KEYS)) {
            RepeatedEvents events = pipeline(alone, "rescued", "");
            events.send(1000);
            events.awaitIn(alone, "rescued.t", 1);
            zooKeeper.empty();
            alone.await("SELECT count() > 0 FROM system.warnings WHERE message LIKE '%rescue mode%'", "1");
            events.send(1000);

            AdminRun.of(alone, "recover", "--apply").expect(0, "ZooKeeper is rebuilt.");

            events.awaitIn(alone, "rescued.t", 1);
            alone.await("SELECT sum(consumed), sum(inserted), sum(repeated) FROM system.kafka_ledger",
                    events.counters());
        }
    }

    @Test
    void keysExpireOnlyWhenTheClockAndTheUnreadMessagesArePastThem(@TempDir Path own) throws Exception {
        try (TestNode alone = TestNode.alone(own.resolve("data"), KEYS)) {
            alone.await("SELECT 1", "1");
            KeyExpiry expiry = expiryOf(alone);
            String counts = "SELECT countIf(NOT is_repeat), countIf(is_repeat) FROM old.`.inner_keys.q`";
            RepeatedEvents events = pipeline(alone, "old", "");
            long thenMs = System.currentTimeMillis() - Duration.ofDays(2).toMillis();
            events.sendOne(0, thenMs, "a");
            events.sendOne(0, thenMs, "a");
            alone.await(counts, "1\t1");
            expiry.doWork(Instant.now());
            assertThat(alone.ask(counts)).as("just stored").isEqualTo("1\t1");

            alone.run("SYSTEM STOP old.q");
            events.sendOne(0, thenMs + Duration.ofDays(2).toMillis(), "far ahead");
            events.sendOne(0, thenMs + 1000, "a");
            Instant later = Instant.now().plus(Duration.ofDays(1));
            expiry.doWork(later);
            assertThat(alone.ask(counts)).as("a repeat is unread").isEqualTo("1\t1");

            alone.run("SYSTEM START old.q");
            alone.await(counts, "2\t2");
            events.awaitIn(alone, "old.t", 1);
            expiry.doWork(later);
            assertThat(alone.ask(counts)).as("the topic still has the repeats").isEqualTo("0\t2");

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
                admin.deleteRecords(Map.of(new TopicPartition("old", 0), RecordsToDelete.beforeOffset(4))).all().get();
            }
            expiry.doWork(later.plus(Duration.ofHours(1)));
            assertThat(alone.ask(counts)).isEqualTo("0\t0");

            alone.run("DROP TABLE old.v", "DROP TABLE old.q");
            expiry.doWork(later);
            assertThat(alone.ask("SHOW TABLES FROM old")).isEqualTo(".inner_keys.q\nt");
            expiry.doWork(later.plus(Duration.ofHours(2)));
            assertThat(alone.ask("SHOW TABLES FROM old")).isEqualTo("t");
        }
    }

    private static KeyExpiry expiryOf(TestNode on) {
        ReplicaContext context = on.inside().storage().context();
        return new KeyExpiry(on.inside().tables(),
                new CurrentCatalog(new DdlLog(context.znodes(), context.fence()), context.fence(),
                        on.inside().catalog()),
                drop -> assertThatCode(() -> on.run(SqlText.format(drop))).doesNotThrowAnyException());
    }

    @Test
    void aKeyMayBeMadeOfColumnsTheMessageKeyAndHeaders() throws Exception {
        broker.createTopic("kinds", 1);
        String uuid = "\"u\":\"61f0c404-5cb3-11e7-907b-a6006ad3dba0\"";
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            // Key, header and value.
            for (String line : List.of("x|h|{\"a\":\"p\",\"b\":\"qr\",\"i\":1," + uuid + "}",
                    "x|g|{\"a\":\"pq\",\"b\":\"r\",\"i\":2}",
                    "y|h|{\"a\":\"p\",\"b\":\"qr\"}", "||{\"a\":\"p\"," + uuid + "}", "||{\"a\":\"p\",\"i\":1}",
                    "x|h|broken",
                    "x|h|broken")) {
                String[] parts = line.split("\\|", -1);
                producer.send(new ProducerRecord<>("kinds", 0, parts[0], parts[2].getBytes(StandardCharsets.UTF_8),
                        List.of(new RecordHeader("event-id", parts[1].getBytes(StandardCharsets.UTF_8))))).get();
            }
        }
        Map<String, String> offsetsByKey = Map.of("_key", "[0,2,3,4,5,6]",
                "_headers.value[indexOf(_headers.name, 'event-id')]",
                "[0,1,3,4,5,6]", "(a, b)", "[0,1,3,4,5,6]", "u", "[0,1,2,4,5,6]", "i", "[0,1,2,5,6]", "nullIf(i, 0)",
                "[0,1,2,3,5,6]");
        List<String> keys = List.copyOf(offsetsByKey.keySet());
        node.run("CREATE DATABASE kinds");
        for (int i = 0; i < keys.size(); i++) {
            node.run(
                    "CREATE TABLE kinds.q" + i
                            + " (a LowCardinality(String), b String, i UInt8, u UUID) ENGINE = Kafka('"
                            + broker.bootstrap() + "', 'kinds', 'kinds" + i
                            + "', 'JSONEachRow') SETTINGS kafka_handle_error_mode = 'stream',"
                            + " kafka_deduplicate_by = " + SqlText.string(keys.get(i)),
                    "CREATE MATERIALIZED VIEW kinds.v" + i + " ORDER BY o AS SELECT _offset AS o FROM kinds.q" + i);
        }
        for (int i = 0; i < keys.size(); i++) {
            node.await("SELECT arraySort(groupArray(o)) /* " + keys.get(i) + " */ FROM " + whole("kinds.v" + i),
                    offsetsByKey.get(keys.get(i)));
        }
        node.run("DROP DATABASE kinds");
    }

    @Test
    void aMessageWhoseKeyFailsStopsItsPartitionAndOneThatAViewRejectsIsOneLetter() throws Exception {
        broker.createTopic("failing", 1);
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (String message : List.of("1,1", "1,1", "2,0", "2,0", "3,1", "x,1", "4,1")) {
                producer.send(new ProducerRecord<>("failing", message.getBytes(StandardCharsets.UTF_8))).get();
            }
        }
        node.run("CREATE DATABASE failing",
                "CREATE TABLE failing.q (id String, d UInt8) ENGINE = Kafka('" + broker.bootstrap()
                        + "', 'failing', 'failing', 'CSV') SETTINGS kafka_deduplicate_by = 'toUInt8(id)'",
                "CREATE MATERIALIZED VIEW failing.v ORDER BY id AS SELECT id, intDiv(1, d) AS r FROM failing.q SETTINGS "
                        + ViewErrorMode.SETTING + " = 'dead_letter_queue'");
        String balance = "SELECT consumed, inserted, repeated, dead_lettered FROM system.kafka_ledger WHERE database = 'failing'";

        node.await(balance, "5\t2\t2\t1");
        node.await("SELECT error LIKE '%while computing kafka_deduplicate_by%offset: 5%' FROM system.kafka_pipelines"
                + " WHERE database = 'failing'", "1");
        node.run("ALTER TABLE failing.q MODIFY SETTING kafka_deduplicate_by = 'toUInt8OrNull(id)'");

        node.await(balance, "7\t4\t2\t1");
        node.run("DROP DATABASE failing");
    }

    @Test
    void aUserNeedsNoGrantOnTheKeyTable() throws Exception {
        RepeatedEvents events = new RepeatedEvents(broker, "granted", 1);
        node.run("CREATE DATABASE granted", "CREATE USER ann", "GRANT ALL ON granted.q TO ann",
                "GRANT ALL ON granted.r TO ann",
                "GRANT KAFKA ON *.* TO ann");
        for (String statement : List.of(events.table("granted.q", ""), "RENAME TABLE granted.q TO granted.r",
                "DROP TABLE granted.r")) {
            assertThat(node.ask("user=ann", statement)).as(statement).isEmpty();
        }
        assertThat(node.ask("user=ann", "SELECT key FROM granted.`.inner_keys.r`")).startsWith("Code: 497.");
        node.run("DROP DATABASE granted", "DROP USER ann");
    }

    @Test
    void whatCannotWorkIsRefusedWithItsCause() throws Exception {
        String create = "CREATE TABLE refused.%s (id String, tags Array(String)%s) ENGINE = Kafka('"
                + broker.bootstrap()
                + "', 'refused', 'refused', 'CSV') SETTINGS %s";
        node.run("CREATE DATABASE refused");
        Map.of("kafka_deduplicate_by = 'di'", "Code: 47.", "kafka_deduplicate_by = 'id +'", "Code: 62.",
                "kafka_deduplicate_by = 'tags'", "toString", "kafka_deduplicate_by = 'rand()'", "deterministic",
                "kafka_deduplicate_by = '''id'''", "constant", "kafka_deduplicate_window_seconds = 5",
                "no effect without",
                "kafka_deduplicate_by = 'id', kafka_deduplicate_window_seconds = 0", "between 1 and")
                .forEach((settings,
                        error) -> assertThatCode(() -> assertThat(node.ask(create.formatted("q", "", settings)))
                                .contains(error, "kafka_deduplicate_")).doesNotThrowAnyException());
        String byId = "kafka_deduplicate_by = 'id'";
        assertThat(node.ask(create.formatted("q", ", _offset UInt8", byId)))
                .contains("needs the virtual column _offset");
        assertThat(node.ask("SHOW TABLES FROM refused")).isEmpty();

        node.run(create.formatted("q", "", "kafka_num_consumers = 1"), "ALTER TABLE refused.q MODIFY SETTING " + byId);
        assertThat(node.ask(create.formatted("r", "", "kafka_num_consumers = 1"))).contains("in the same group");
        assertThat(node.ask("ALTER TABLE refused.q DROP COLUMN id")).contains("kafka_deduplicate_by");
        for (String statement : List.of("DROP TABLE $", "DETACH TABLE $", "RENAME TABLE $ TO refused.x",
                "ALTER TABLE $ ADD COLUMN x UInt8", "REBUILD TABLE $ ORDER BY hash")) {
            assertThat(node.ask(statement.replace("$", "refused.`.inner_keys.q`"))).as(statement)
                    .contains("Code: 620.");
        }
        node.run("ALTER TABLE refused.q RESET SETTING kafka_deduplicate_by", "DROP TABLE refused.`.inner_keys.q`",
                "DROP DATABASE refused");
    }
}

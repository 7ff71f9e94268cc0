package io.millrace.clustertests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs by {@code cluster-tests/upgrade}, which builds the older release: {@code millrace.distribution} is that one, with which the cluster
 * begins, {@code upgrade.to} this one.
 */
@EnabledIfSystemProperty(named = "upgrade.to", matches = ".+")
class UpgradeIT {
    private static final long MESSAGES = Long.getLong("upgrade.messages", 60_000);
    private static final double RATE = Integer.getInteger("upgrade.rate", 1_000);
    private static final int PARTITIONS = 4;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(5);
    private static final int LEVEL_WITH_CODECS = 2;
    private static final int LEVEL_WITH_MERGES = 3;
    private static final int LEVEL_WITH_MUTATIONS = 4;
    private static final int LEVEL_WITH_JSON = 5;
    private static final Pattern LEVEL = Pattern.compile("format level (\\d+)\\)");
    private static final List<String> THIRD_LEVEL = List.of(
            "CREATE TABLE addresses (ip IPv4) ENGINE = MergeTree ORDER BY ip",
            "CREATE TABLE inferred ENGINE = Memory AS SELECT toIPv4('10.0.0.1') AS ip",
            "CREATE VIEW computed AS SELECT toString(toIPv4('10.0.0.1')) AS ip",
            "OPTIMIZE TABLE stored FINAL");
    private static final List<String> FOURTH_LEVEL = List.of(
            "CREATE TABLE journal (a UInt8) ENGINE = Log",
            "ALTER TABLE changed UPDATE b = b + 1 WHERE a = 1 SETTINGS mutations_sync = 2",
            "DELETE FROM changed WHERE a = 2",
            "ALTER TABLE changed DETACH PARTITION 3",
            "ALTER TABLE changed MODIFY COLUMN b UInt64",
            "INSERT INTO changed SETTINGS insert_quorum = 2 VALUES (4, 40)");
    private static final List<String> FIFTH_LEVEL = List.of(
            "CREATE TABLE documents (id UInt8, body JSON) ENGINE = MergeTree ORDER BY id",
            "CREATE VIEW running AS SELECT a, sum(b) OVER (ORDER BY a) AS total FROM changed");
    /** A computed name may be that of any type, so it always needs the newest level. */
    private static final List<String> NEWEST_LEVEL = List
            .of("CREATE VIEW any_type AS SELECT CAST(1, concat('UInt', '16')) AS a");
    /** So many that the upgraded node is the executor of some. */
    private static final int OLD_PARTITIONS = 12;
    /** Enough for a merge to be due at once. */
    private static final int OLD_INSERTS = 10;

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.started(new Cluster.Spec("upgrade", 2, 5_000, 6_000));

    private final Cluster cluster = FIXTURE.cluster();
    private final Distribution older = Distribution.find();
    private final Distribution newer = Distribution.at(Path.of(System.getProperty("upgrade.to", "")));

    private static void run(Node node, String statement) throws Exception {
        node.sql().run(statement);
    }

    private Node restart(int number, Distribution with, String what) throws Exception {
        Node before = cluster.nodes().get(number);
        if (before.process().isAlive()) {
            before.process().stop(STOP_TIMEOUT);
        }
        Node after = cluster.with(with, before);
        after.process().start();
        after.awaitReady(Cluster.START_TIMEOUT);
        System.out.println("upgrade: " + after + " " + what);
        return after;
    }

    /** Statements of either release reach the other. */
    private void makeTables(String suffix) throws Exception {
        List<Node> nodes = cluster.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            String table = "made_" + suffix + i;
            run(nodes.get(i), "CREATE TABLE " + table + " (a UInt64, b String) ENGINE = MergeTree ORDER BY a");
            run(nodes.get(i), "ALTER TABLE " + table + " ADD COLUMN c Array(String)");
            run(nodes.get(1 - i), "INSERT INTO " + table + " VALUES (1, 'x', ['y'])");
            for (Node node : nodes) {
                Await.until(node + " has the row of " + table, DRAIN_TIMEOUT,
                        () -> node.sql().number("SELECT count() FROM " + table + " WHERE has(c, 'y')") == 1);
            }
            run(nodes.get(i), "DROP TABLE " + table);
        }
    }

    /** Returns the error message. */
    private String refuse(String statement) {
        SqlException refusal = catchThrowableOfType(SqlException.class,
                () -> run(cluster.nodes().getFirst(), statement));
        assertThat(refusal).as(statement).isNotNull();
        assertThat(refusal.code()).as(refusal.getMessage()).isEqualTo(344);
        System.out.println("upgrade: refused with 344: " + statement);
        return refusal.getMessage();
    }

    /** The upgraded node tells it when it refuses a statement. */
    private int olderLevel() {
        String message = refuse(NEWEST_LEVEL.getFirst());
        Matcher level = LEVEL.matcher(message);
        assertThat(level.find()).as(message).isTrue();
        return Integer.parseInt(level.group(1));
    }

    private void accept(List<String> statements) throws Exception {
        for (String statement : statements) {
            run(cluster.nodes().getFirst(), statement);
            System.out.println("upgrade: accepted: " + statement);
        }
    }

    private void awaitRows(String query, List<List<String>> rows) throws Exception {
        for (Node node : cluster.nodes()) {
            Await.until(node + " answers " + query + " with " + rows, DRAIN_TIMEOUT,
                    () -> node.sql().rows(query).equals(rows));
        }
    }

    /** The older release ignores codecs, but must read the parts that the newer one writes with them. */
    private void shareCompressedParts(boolean canMerge) throws Exception {
        Node upgraded = cluster.nodes().getFirst();
        run(upgraded, "CREATE TABLE compressed (a UInt64 CODEC(DoubleDelta, ZSTD(3)), b String CODEC(LZ4HC),"
                + " c Float64 CODEC(Gorilla), d String CODEC(NONE)) ENGINE = MergeTree ORDER BY a");
        for (int i = 0; i < 2; i++) {
            run(upgraded,
                    "INSERT INTO compressed SELECT number * number AS a, toString(a), a, toString(a) FROM numbers(10000)");
        }
        if (canMerge) {
            run(upgraded, "OPTIMIZE TABLE compressed FINAL SETTINGS alter_sync = 2");
        }
        awaitRows("SELECT count() FROM compressed WHERE toString(a) = b AND a = c AND b = d",
                List.of(List.of("20000")));
    }

    private void refuseAbove(int level) {
        if (level < LEVEL_WITH_MUTATIONS) {
            FOURTH_LEVEL.forEach(this::refuse);
        }
        if (level < LEVEL_WITH_JSON) {
            FIFTH_LEVEL.forEach(this::refuse);
        }
        NEWEST_LEVEL.forEach(this::refuse);
    }

    private void useFifthLevel() throws Exception {
        accept(FIFTH_LEVEL);
        run(cluster.nodes().getLast(), "INSERT INTO documents VALUES (1, '{\"user\": {\"name\": \"Ann\"}}')");
        awaitRows("SELECT id, body.user.name FROM documents", List.of(List.of("1", "Ann")));
        awaitRows("SELECT a, total FROM running ORDER BY a", List.of(List.of("1", "11"), List.of("4", "51")));
    }

    private void useFourthLevel() throws Exception {
        accept(FOURTH_LEVEL);
        awaitRows("SELECT a, b FROM changed ORDER BY a", List.of(List.of("1", "11"), List.of("4", "40")));
    }

    private void useThirdLevel() throws Exception {
        accept(THIRD_LEVEL);
        run(cluster.nodes().getLast(), "INSERT INTO addresses SELECT ip FROM computed");
        awaitRows("SELECT ip FROM addresses", List.of(List.of("10.0.0.1")));
    }

    private void writeOldParts(Node node) throws Exception {
        run(node, "CREATE TABLE old_parts (a UInt64, b String) ENGINE = MergeTree PARTITION BY a % " + OLD_PARTITIONS
                + " ORDER BY b");
        for (int i = 0; i < OLD_INSERTS; i++) {
            run(node, "INSERT INTO old_parts VALUES " + IntStream.range(i * OLD_PARTITIONS, (i + 1) * OLD_PARTITIONS)
                    .mapToObj(a -> "(" + a + ", 'b" + a + "')")
                    .collect(Collectors.joining(", ")));
        }
    }

    private static void demandNoMerges(List<Node> nodes) throws Exception {
        // nothing to wait for: a merge that is due starts within a second
        Thread.sleep(3_000);
        for (Node node : nodes) {
            assertThat(node.sql().rows("SELECT table, name FROM system.parts WHERE level > 0"))
                    .as("merged parts on %s", node)
                    .isEmpty();
        }
        System.out.println("upgrade: nothing is merged on " + nodes);
    }

    private void awaitOldPartsMerged() throws Exception {
        for (Node node : cluster.nodes()) {
            Await.until(node + " has a merged part in each partition of old_parts", DRAIN_TIMEOUT, () -> node.sql()
                    .number("SELECT uniqExact(partition) FROM system.parts WHERE active AND table = 'old_parts' AND level > 0") == OLD_PARTITIONS);
            assertThat(node.sql().rows("SELECT a, b FROM old_parts ORDER BY a")).isEqualTo(
                    IntStream.range(0, OLD_INSERTS * OLD_PARTITIONS)
                            .mapToObj(a -> List.of(Integer.toString(a), "b" + a))
                            .toList());
        }
        System.out.println("upgrade: " + OLD_INSERTS * OLD_PARTITIONS + " parts of the older release are merged into "
                + IdenticalReplicas.check(cluster.nodes(), "default", "old_parts"));
    }

    private void awaitShare(ProducerRecordBook book, double share) throws InterruptedException {
        Await.until("part of the messages is sent", DRAIN_TIMEOUT, () -> book.count() >= MESSAGES * share);
    }

    @Test
    @Timeout(1_800)
    void nodesAreUpgradedOneByOneAndBackAgainWhileMessagesAreIngested() throws Exception {
        Topics.create(cluster.bootstrap(), "upgrade", PARTITIONS);
        Node first = cluster.nodes().getFirst();
        run(first,
                "CREATE TABLE stored (sequence UInt64, body String, partition UInt64, offset UInt64) ENGINE = MergeTree"
                        + " PARTITION BY sequence % 2 ORDER BY (partition, offset)");
        run(first, "CREATE TABLE queue (sequence UInt64, body String) ENGINE = Kafka SETTINGS kafka_broker_list = '"
                + cluster.bootstrap() + "', kafka_topic_list = 'upgrade', kafka_group_name = 'upgrade',"
                + " kafka_format = 'JSONEachRow', kafka_max_block_size = 1000, kafka_flush_interval_ms = 400");
        run(first, "CREATE MATERIALIZED VIEW mv TO stored AS"
                + " SELECT sequence, body, _partition AS partition, _offset AS offset FROM queue");
        writeOldParts(first);
        run(first, "CREATE TABLE changed (a UInt8, b UInt8) ENGINE = MergeTree PARTITION BY a ORDER BY a");
        run(first, "INSERT INTO changed VALUES (1, 10), (2, 20), (3, 30)");
        ProducerRecordBook book = new ProducerRecordBook(PARTITIONS);
        try (RecordingProducer producer = new RecordingProducer(cluster.bootstrap(), "upgrade", book, new Random(1),
                MESSAGES, RATE)) {
            producer.start();
            producer.allow(MESSAGES);
            awaitShare(book, 0.1);
            restart(0, newer, "is upgraded");
            makeTables("mixed");
            int olderLevel = olderLevel();
            boolean olderMerges = olderLevel >= LEVEL_WITH_MERGES;
            boolean olderMutates = olderLevel >= LEVEL_WITH_MUTATIONS;
            refuseAbove(olderLevel);
            if (olderMutates) {
                useFourthLevel();
            }
            if (olderLevel >= LEVEL_WITH_JSON) {
                useFifthLevel();
            }
            if (olderLevel >= LEVEL_WITH_CODECS) {
                shareCompressedParts(olderMerges);
            }
            awaitShare(book, 0.3);
            if (olderMerges) {
                useThirdLevel();
            } else {
                THIRD_LEVEL.forEach(this::refuse);
                demandNoMerges(cluster.nodes());
            }
            restart(0, older, "is back at the older release");
            awaitShare(book, 0.5);
            restart(0, newer, "is upgraded again");
            // a stopped node counts too: it may come back with the older release
            cluster.nodes().getLast().process().stop(STOP_TIMEOUT);
            refuseAbove(olderLevel);
            if (!olderMerges) {
                demandNoMerges(List.of(cluster.nodes().getFirst()));
            }
            restart(1, newer, "is upgraded");
            makeTables("upgraded");
            if (!olderMerges) {
                useThirdLevel();
            }
            if (!olderMutates) {
                useFourthLevel();
            }
            if (olderLevel < LEVEL_WITH_JSON) {
                useFifthLevel();
            }
            accept(NEWEST_LEVEL);
            awaitOldPartsMerged();
            awaitShare(book, 1);
            producer.check();
        }
        compare(book);
    }

    private void compare(ProducerRecordBook book) throws Exception {
        List<String> differences = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            Await.until(node + " has all rows", DRAIN_TIMEOUT,
                    () -> node.sql().number("SELECT count() FROM stored") >= MESSAGES);
            TableComparison comparison = TableComparison.of(node.sql().within(Duration.ofMinutes(5)), "stored",
                    new TableComparison.Columns("partition", "offset", "sequence", "body"), book);
            System.out.println("upgrade: " + node + " " + comparison);
            if (!comparison.isEqual()) {
                differences.add(node + ": " + comparison);
            }
        }
        assertThat(differences).isEmpty();
        assertThat(IdenticalReplicas.check(cluster.nodes(), "default", "stored")).isPositive();
    }
}

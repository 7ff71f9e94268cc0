package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What surrounds the verification of a mirror of PostgreSQL: lag, races, kills, grants and reports. An UNLOGGED table gives a difference at will. */
@Tag("slow")
@Timeout(600)
final class VerificationIT {

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture
            .laidOut(new Cluster.Spec("verification", 1, 4_000, 6_000,
                    new Cluster.Faulty(false, 1, 0, "test: {failpoints: true}")));

    private static Cluster cluster;
    private static ConnectWorker connect;
    private static PostgreSql source;
    private static VerifiedMirror mirror;
    private static SqlClient sql;

    @BeforeAll
    static void start() throws Exception {
        cluster = FIXTURE.cluster();
        connect = new ConnectWorker(cluster);
        cluster.startAll();
        source = new PostgreSql(cluster);
        source.run(
                """
                CREATE TABLE lagging (id int PRIMARY KEY, v int); INSERT INTO lagging SELECT i, 0 FROM generate_series(1, 10) i;
                CREATE TYPE mood AS ENUM ('a'); CREATE TABLE raced (id int PRIMARY KEY, m mood, v int); INSERT INTO raced SELECT i, 'a', 0 FROM generate_series(1, 10) i;
                CREATE UNLOGGED TABLE long (id int PRIMARY KEY, v int); INSERT INTO long SELECT i, 0 FROM generate_series(1, 2000) i;
                CREATE UNLOGGED TABLE grown (id int PRIMARY KEY, v text, secret text); INSERT INTO grown SELECT i, '', 'secret' FROM generate_series(1, 1000) i;
                CREATE TABLE eu_orders (id int PRIMARY KEY); CREATE TABLE us_orders (id int PRIMARY KEY); INSERT INTO eu_orders VALUES (1); INSERT INTO us_orders VALUES (2);
                CREATE TABLE heavy (id int PRIMARY KEY, v int, big text); INSERT INTO heavy SELECT 1, 0, string_agg(md5(i::text), '') FROM generate_series(1, 1000) i;
                CREATE TABLE quiet (id int PRIMARY KEY, card text); INSERT INTO quiet VALUES (1, 'card');
                CREATE UNLOGGED TABLE stale (id int PRIMARY KEY, v int, card text); INSERT INTO stale SELECT i, 0, 'card' FROM generate_series(1, 10) i;""");
        mirror = VerifiedMirror.create("shop", source, cluster, connect,
                Map.of("column.mask.with.4.chars", "public.stale.card,public.quiet.card", "column.exclude.list",
                        "public.grown.secret",
                        "transforms", "route", "transforms.route.type", "io.debezium.transforms.ByLogicalTableRouter",
                        "transforms.route.topic.regex", ".*_orders", "transforms.route.topic.replacement",
                        "shop.public.orders",
                        "transforms.route.key.enforce.uniqueness", "false"));
        sql = mirror.sql();
        mirror.awaitEqual(List.of("lagging", "raced", "long", "grown", "stale", "heavy"));
    }

    private static String counts(JsonNode row) {
        return Stream.of("verdict", "missing_rows", "extra_rows", "different_rows", "repaired_rows")
                .map(name -> row.path(name).asText())
                .collect(Collectors.joining(" "));
    }

    private static String failpoint(String... arguments) throws IOException, InterruptedException {
        return cluster
                .run(Programs.TIMEOUT,
                        Stream.concat(Stream.of("admin", "--port",
                                Integer.toString(cluster.nodes().getFirst().ports().rpc()), "failpoint"),
                                Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    void lagIsNoDifferenceAndIsNotRepaired() throws Exception {
        mirror.set("kafka_mirror_verify_timeout_seconds = 12");
        connect.pause();
        source.run(
                "UPDATE lagging SET v = 1 WHERE id = 1; DELETE FROM lagging WHERE id = 2; INSERT INTO lagging VALUES (11, 0)");
        JsonNode behindConnector = mirror.verify("lagging", " REPAIR");
        var _ = sql.run("SYSTEM PAUSE shop._lagging_queue");
        connect.resume();
        mirror.set("kafka_mirror_verify_timeout_seconds = 25");
        JsonNode behindKafka = mirror.verify("lagging", " REPAIR");
        mirror.set("kafka_mirror_verify_timeout_seconds = 150");

        assertThat(counts(behindConnector)).isEqualTo("undecided 0 0 0 0");
        assertThat(behindConnector.path("findings").asText()).contains("slot shop has not confirmed");
        assertThat(counts(behindKafka)).isEqualTo("undecided 0 0 0 0");
        assertThat(behindKafka.path("findings").asText()).contains("has not read all messages");
        assertThat(sql.value("SELECT sum(id + v) FROM shop.lagging")).isEqualTo("55");
        var _ = sql.run("SYSTEM START shop._lagging_queue");
        assertThat(counts(mirror.verify("lagging", ""))).isEqualTo("equal 0 0 0 0");
    }

    @Test
    void aRepairLeavesOutTheKeyThatHasChangedBeforeItsCommitAndViewsFollow() throws Exception {
        var _ = sql.run(
                "CREATE MATERIALIZED VIEW moods REFRESH EVERY 1 SECOND INCREMENTAL AS SELECT m, sum(v) AS v, count() AS n FROM shop.raced GROUP BY m");
        source.run("ALTER TYPE mood RENAME VALUE 'a' TO 'b'");
        var _ = failpoint("arm", "repair.3.before=pause:600000");
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<JsonNode> repair = threads.submit(() -> mirror.verify("raced", " REPAIR"));
            Await.until("the repair is about to commit", Programs.TIMEOUT,
                    () -> Pattern.compile("repair.3.before +\\d+ +\\d+ +1 ").matcher(failpoint("list")).find());
            source.run("UPDATE raced SET v = 7 WHERE id = 1; DELETE FROM raced WHERE id = 2");
            Await.until("the changes are committed", Programs.TIMEOUT,
                    () -> sql.value("SELECT sum(v) * count() FROM shop.raced").equals("63"));
            var _ = failpoint("disarm", "repair.3.before");

            assertThat(counts(repair.get())).isEqualTo("repaired 0 0 8 8");
        }
        source.run("UPDATE raced SET v = 1 WHERE id = 3");
        mirror.requireSameRows(List.of("raced"));
        assertThat(sql.rows("SELECT * FROM moods SETTINGS wait_for_kafka = 1")).containsExactly(List.of("b", "8", "9"));
    }

    @Test
    void aWrongLargeValueIsRepairedAlthoughAnUpdateCarriesItOn() throws Exception {
        var _ = sql.run("ALTER TABLE shop.heavy UPDATE big = 'wrong' WHERE 1 SETTINGS mutations_sync = 2");
        var _ = failpoint("arm", "repair.1.before=pause:600000");
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<JsonNode> repair = threads.submit(() -> mirror.verify("heavy", " REPAIR"));
            Await.until("the repair is about to write", Programs.TIMEOUT,
                    () -> Pattern.compile("repair.1.before +\\d+ +\\d+ +1 ").matcher(failpoint("list")).find());
            source.run("UPDATE heavy SET v = 7");
            Await.until("the change is committed", Programs.TIMEOUT, () -> sql.number("SELECT v FROM shop.heavy") == 7);
            var _ = failpoint("disarm", "repair.1.before");

            assertThat(counts(repair.get())).isEqualTo("repaired 0 0 1 1");
        }
        mirror.requireSameRows(List.of("heavy"));
    }

    @Test
    void tablesThatShareATopicAreNotRepairedEvenIfTheyAreCalledOne() throws Exception {
        String count = "SELECT count() FROM shop.orders";
        Await.until("both tables have arrived", Mirror.TIMEOUT,
                () -> sql.number("SELECT count() FROM shop._status WHERE table = 'orders'") == 1
                        && sql.number(count) == 2);
        var _ = sql.run("SYSTEM ANSWER MIRROR shop.orders 'treat the tables as one'");

        JsonNode report = mirror.verify("orders", " REPAIR");

        assertThat(counts(report)).isEqualTo("undecided 0 0 0 0");
        assertThat(report.path("findings").asText()).contains("several source tables");
        assertThat(sql.number(count)).isEqualTo(2);
    }

    @Test
    void noTextIsRepairedUntilAMessageShowsWhetherItIsMasked() throws Exception {
        Mirror.create(cluster, "shop.public.quie*", "--into", "later");
        String card = "SELECT max(card) FROM later.quiet";
        for (String table : List.of("shop", "later")) {
            Await.until("the row has arrived", Mirror.TIMEOUT,
                    () -> sql.number("SELECT count() FROM " + table
                            + "._status WHERE table = 'quiet' AND snapshot = 'complete'") == 1);
        }
        Topics.deleteBelow(cluster.bootstrap(), "shop.public.quiet", List.of(-1L, -1L, -1L)); // -1 is the end
        var _ = sql.run("ALTER TABLE later._topics MODIFY SETTING kafka_mirror_source = 'login'");
        VerifiedMirror later = new VerifiedMirror("later", source, sql);

        assertThat(later.verify("quiet", " REPAIR").path("findings").asText())
                .contains("which columns the connector masks");
        assertThat(sql.value(card)).isEqualTo("****");

        source.run("INSERT INTO quiet VALUES (2, 'card')");
        Await.until("the new row has arrived", Programs.TIMEOUT,
                () -> sql.number("SELECT count() FROM later.quiet") == 2);
        assertThat(counts(later.verify("quiet", " REPAIR"))).isEqualTo("equal 0 0 0 0");
    }

    @Test
    void itKeepsToItsRateAndGoesOnAfterAKill() throws Exception {
        source.run("UPDATE long SET v = 1 WHERE id = 1990");
        var _ = sql.run("ALTER TABLE shop._long_queue MODIFY SETTING kafka_mirror_verify_rows_per_second = 100");
        assertThatThrownBy(() -> sql.run("SYSTEM VERIFY MIRROR shop.long REPAIR SETTINGS max_execution_time = 1"))
                .hasMessageContaining("TIMEOUT_EXCEEDED");
        String progress = "SELECT ifNull(verifying_rows, 0) FROM shop._status WHERE table = 'long'";
        Await.until("some ranges are done", Programs.TIMEOUT, () -> sql.number(progress) > 0);
        assertThat(sql.number(progress)).isLessThan(1990);
        Node node = cluster.nodes().getFirst();
        node.process().kill();
        // A verification that began anew would find this too.
        source.run("UPDATE long SET v = 1 WHERE id = 1");
        node.process().start();
        node.awaitReady(Cluster.START_TIMEOUT);

        Await.until("the repair has ended", Mirror.TIMEOUT,
                () -> sql.value("SELECT verdict FROM shop._status WHERE table = 'long'").equals("repaired"));
        assertThat(sql.rows("SELECT id FROM shop.long WHERE v = 1")).containsExactly(List.of("1990"));
    }

    @Test
    void theScheduleReportsADifferenceEverywhereAndRepairsOnlyIfToldTo() throws Exception {
        source.run("UPDATE stale SET v = 1 WHERE id = 4");
        var _ = sql.run("ALTER TABLE shop._stale_queue MODIFY SETTING kafka_mirror_verify_interval_seconds = 1");
        String status = " FROM shop._status WHERE table = 'stale'";
        Await.until("the difference is found", Mirror.TIMEOUT,
                () -> sql.value("SELECT verdict" + status).equals("differs"));

        assertThat(sql.rows("SELECT problem, example_keys[1], answers[1]" + status))
                .containsExactly(List.of("The mirror differs from its source.", "id = 4",
                        "SYSTEM VERIFY MIRROR shop.stale REPAIR"));
        try (InputStream metrics = cluster.nodes().getFirst().http().resolve("/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .containsPattern("millrace_mirror_differs\\{.*table=\"stale\".*} 1");
        }
        ChildProcess doctor = cluster.tool("doctor", "--port",
                Integer.toString(cluster.nodes().getFirst().ports().http()));
        doctor.start();
        Await.until("the doctor has ended", Programs.TIMEOUT, () -> !doctor.isAlive());
        assertThat(doctor.tail(200)).contains("shop.stale differs from its source. It was last equal at",
                "For example: id = 4", "shop.lagging was equal");
        assertThat(sql.value("SELECT sum(v) FROM shop.stale")).isEqualTo("0");

        var _ = sql.run("ALTER TABLE shop._stale_queue MODIFY SETTING kafka_mirror_repair = 1");
        Await.until("it is repaired", Mirror.TIMEOUT,
                () -> sql.value("SELECT verdict || problem" + status).matches("equal|repaired"));
        var _ = sql.run("ALTER TABLE shop._stale_queue MODIFY SETTING kafka_mirror_verify_interval_seconds = 0");
        assertThat(sql.rows("SELECT sum(v), max(card) FROM shop.stale")).as("a masked column stays masked")
                .containsExactly(List.of("1", "****"));
    }

    @Test
    void rowsFarLargerThanThoseBeforeThemAreRepairedWithoutTheExcludedColumn() throws Exception {
        source.run("UPDATE grown SET v = repeat(md5(id::text), 32768) WHERE id BETWEEN 801 AND 860");

        assertThat(counts(mirror.verify("grown", " REPAIR"))).isEqualTo("repaired 0 0 60 60");

        assertThat(counts(mirror.verify("grown", ""))).isEqualTo("equal 0 0 0 0");
        assertThat(sql.value(
                "SELECT countIf(length(v) = 1048576 AND endsWith(v, lower(hex(MD5(toString(id)))))) FROM shop.grown"))
                .isEqualTo("60");
        assertThat(sql.value("SELECT count() FROM system.columns WHERE database = 'shop' AND name = 'secret'"))
                .isEqualTo("0");
    }

    @Test
    void aWrongPasswordIsAWarningThatShowsNoSecret() throws Exception {
        var _ = sql.run("ALTER NAMED COLLECTION login SET password = 'wrong-4712'");
        JsonNode refused = mirror.verify("lagging", "");
        source.run("INSERT INTO lagging VALUES (100, 0)");
        Await.until("the mirror goes on", Programs.TIMEOUT,
                () -> sql.number("SELECT max(id) FROM shop.lagging") == 100);
        List<List<String>> status = sql.rows("SELECT state, problem FROM shop._status WHERE table = 'lagging'");
        source.run("DELETE FROM lagging WHERE id = 100");
        var _ = sql.run("ALTER NAMED COLLECTION login SET password = '" + SourceDatabase.PASSWORD + "'");

        assertThat(refused.path("findings").asText()).contains("password authentication failed", "Code: 614")
                .doesNotContain("reader");
        assertThat(status)
                .containsExactly(List.of("running", "The mirror goes on, but cannot be compared with its source."));
        assertThat(counts(mirror.verify("lagging", ""))).isEqualTo("equal 0 0 0 0");
        assertThat(cluster.nodes().getFirst().logText() + sql.run("SELECT * FROM system.mirrors")
                + sql.run("SELECT create_table_query FROM system.tables"))
                .doesNotContain(SourceDatabase.PASSWORD, "wrong-4712");
    }

    @Test
    void theConnectionNeedsItsGrants() throws Exception {
        var _ = sql.run("CREATE USER ann IDENTIFIED BY 'ann'");
        var _ = sql.run("GRANT SELECT ON shop.* TO ann");
        SqlClient ann = sql.as("ann", "ann").within(Mirror.TIMEOUT);
        String verify = "SYSTEM VERIFY MIRROR shop.lagging";

        assertThatThrownBy(() -> ann.run(verify)).hasMessageContaining("NAMED COLLECTION ON login");
        var _ = sql.run("GRANT NAMED COLLECTION ON login TO ann");
        assertThatThrownBy(() -> ann.run(verify)).hasMessageContaining("POSTGRES");
        var _ = sql.run("GRANT READ ON POSTGRES TO ann");
        assertThat(ann.run(verify)).startsWith("lagging\tequal");
        assertThatThrownBy(() -> ann.run(verify + " REPAIR")).hasMessageContaining("INSERT ON shop.lagging");
    }
}

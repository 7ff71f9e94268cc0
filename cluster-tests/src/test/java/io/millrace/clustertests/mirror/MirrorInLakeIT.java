package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.mirror.LakeEngines.Engine;
import io.millrace.clustertests.mirror.SourceDatabase.SourceColumn;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.process.TwoShards;
import io.millrace.clustertests.report.Report;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A mirror of pgbench's tables in Iceberg, through faults, compactions and changes of the schema. The gate runs the short form, with one node, one
 * kill and pyiceberg. {@code cluster-tests/run mirrors --lake} sets {@code mirrors.whole}.
 */
@Tag("slow")
final class MirrorInLakeIT {
    private static final boolean IS_WHOLE = Boolean.getBoolean("mirrors.whole");
    private static final long SEED = Long.getLong("mirrors.seed", 1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DATABASE = "bank";
    private static final String ACCOUNTS = "pgbench_accounts";
    private static final String FAILPOINTS = "test: {failpoints: true}\n";
    private static final List<String> STEPS = IS_WHOLE
            ? List.of("upsert.1.before", "upsert.1.after", "upsert.2.after", "upsert.3.after", "upsert.4.after",
                    "upsert.5.after")
            : List.of("upsert.4.after");

    /** The history gets a key, without which it would have no table in the lake. */
    private static final String MORE_TABLES = """
            ALTER TABLE pgbench_history ADD COLUMN id bigserial PRIMARY KEY;
            CREATE TABLE cards (holder text, number int, active boolean, fee numeric(12, 2), rate float8, issued date, used timestamptz,
                token uuid, tags text[], PRIMARY KEY (holder, number));
            INSERT INTO cards SELECT 'Zoë ' || n % 7, n, n % 2 = 0, n / 8.0, n / 4.0, date '2026-01-01' + n,
                timestamptz '2026-01-01 00:00:00.123456+00' + n * interval '1 hour', md5(n::text)::uuid, ARRAY['a', '雪' || n]
            FROM generate_series(1, 500) AS n;
            INSERT INTO cards (holder, number) VALUES ('', 0);
            """;
    private static final String CHANGES_OF_CARDS = """
            UPDATE cards SET fee = fee + 1, used = used + interval '1 day' WHERE number % 100 = 1;
            UPDATE cards SET holder = holder || '!' WHERE number = 2;
            DELETE FROM cards WHERE number = (SELECT max(number) FROM cards);
            """;
    private static final String CHANGES_OF_SCHEMA = """
            ALTER TABLE pgbench_accounts ADD COLUMN note text;
            ALTER TABLE pgbench_accounts ALTER COLUMN abalance TYPE bigint;
            UPDATE pgbench_accounts SET note = 'rich', abalance = 5000000000 WHERE aid % 1000 = 0;
            ALTER TABLE pgbench_branches DROP COLUMN filler;
            ALTER TABLE pgbench_tellers RENAME COLUMN filler TO remark;
            ALTER TABLE cards ADD COLUMN level int NOT NULL DEFAULT 3;
            TRUNCATE pgbench_history;
            CREATE TABLE loans (id bigint PRIMARY KEY, amount numeric(20, 4) NOT NULL);
            INSERT INTO loans SELECT n, n * 1000.0001 FROM generate_series(1, 50) AS n;
            """;
    private static final Map<String, String> ANSWERS = Map.of("pgbench_tellers", "rename filler to remark",
            "pgbench_branches", "drop filler");

    @Test
    @Timeout(3_600)
    void otherEnginesReadWhatPostgreSqlHas() throws Exception {
        Report report = new Report("mirror-lake-seed-" + SEED);
        List<Setup> setups = Setup.ofRun(SEED, !IS_WHOLE, Setup.LEAN);
        if (IS_WHOLE) {
            run(2, setups.getLast(), report);
        }
        run(3, setups.getFirst(), report);
    }

    private static void run(int formatVersion, Setup setup, Report report) throws Exception {
        String name = "mirror-lake-v" + formatVersion;
        Cluster.Spec spec = IS_WHOLE ? TwoShards.spec(name, FAILPOINTS)
                : new Cluster.Spec(name, 1, 4_000, 6_000, new Cluster.Faulty(false, 1, 0, FAILPOINTS));
        ClusterFixture.run(spec.in(setup), cluster -> {
            try (RestLake lake = new RestLake(cluster)) {
                Run run = new Run(cluster, lake, formatVersion);
                run.allPhases();
                report.add(name, setup.toString(), run.faultCount, run.comparedCount, "passed");
            } catch (Exception | AssertionError failed) {
                report.add(name, setup.toString(), 0, 0, "FAILED: " + failed);
                throw failed;
            }
        });
    }

    /** One cluster with one format version. */
    private static final class Run {
        private final RestLake lake;
        private final LakeEngines engines;
        /** Trino 434 reads no deletion vectors, and DuckDB only with an extension. */
        private final List<Engine> readers;
        private final List<Node> nodes;
        private final SqlClient sql;
        private final PostgreSql source;
        private final Pgbench pgbench;
        private final Mirror mirror;
        private long faultCount;
        private long comparedCount;

        Run(Cluster cluster, RestLake lake, int formatVersion) throws IOException, InterruptedException {
            this.lake = lake;
            engines = new LakeEngines(cluster, lake, DATABASE);
            readers = !IS_WHOLE ? List.of(Engine.PYICEBERG)
                    : formatVersion == 2 ? List.of(Engine.values()) : List.of(Engine.PYICEBERG, Engine.SPARK);
            ConnectWorker connect = new ConnectWorker(cluster);
            if (IS_WHOLE) {
                nodes = TwoShards.start(cluster);
            } else {
                cluster.startAll();
                nodes = cluster.nodes();
            }
            sql = nodes.getFirst().sql();
            source = new PostgreSql(cluster);
            pgbench = new Pgbench(cluster, source, SEED);
            source.run(MORE_TABLES);
            connect.start(DATABASE, source, ConnectWorker.Encoding.JSON_WITH_SCHEMAS, Map.of());
            Mirror.create(cluster, DATABASE + ".public.*", Stream.concat(lake.awaitPipeOptions().stream(),
                    Stream.of("--set", "iceberg_format_version=" + formatVersion, "--set",
                            "kafka_mirror_lake_interval_seconds=3"))
                    .toArray(String[]::new));
            mirror = new Mirror(new MirrorComparison(source, sql, DATABASE, true), _ -> true);
        }

        /** Each phase ends with a comparison, because a later one may write all rows again and so hide a fault. */
        void allPhases() throws IOException, InterruptedException {
            awaitLake("after the snapshot");
            pgbench.start();
            for (String step : STEPS) {
                HeldSteps.hold(nodes, step);
                source.run(CHANGES_OF_CARDS);
                killHeld(step);
            }
            loseReplies();
            compareAtRest("after kills and lost replies", List.of(Engine.PYICEBERG));
            if (IS_WHOLE) {
                compact();
                compareAtRest("after the compactions", readers);
                pgbench.start();
                HeldSteps.hold(nodes, "lake.1.after");
                source.run(CHANGES_OF_SCHEMA);
                killHeld("lake.1.after");
            } else {
                pgbench.start();
                source.run(CHANGES_OF_SCHEMA);
            }
            source.run(CHANGES_OF_CARDS);
            awaitPayments();
            compareAtRest("after the changes of the schema", readers);
            for (Node node : nodes) {
                assertThat(node.logText())
                        .as("a wrong number of rows, which %s has mended by writing all of them", node)
                        .doesNotContain("the view no longer knows which rows it has deleted");
            }
        }

        private void killHeld(String step) throws IOException, InterruptedException {
            Node node = HeldSteps.awaitHeld(nodes, step);
            node.process().kill();
            HeldSteps.release(nodes, step);
            node.process().start();
            node.awaitReady(Cluster.START_TIMEOUT);
            faultCount++;
            System.out.println(node + " was killed at " + step);
        }

        private static boolean isCommit(S3Proxy.Request request) {
            return request.isPost() && request.target().endsWith("/tables/" + ACCOUNTS);
        }

        /** The catalog applies commits whose replies are lost. Then it is away, and gets a commit after the node has given that up. */
        private void loseReplies() throws IOException, InterruptedException {
            S3Proxy proxy = lake.proxy();
            proxy.treat(Run::isCommit, S3Proxy.Fate.LOSE_REPLY);
            Await.until("replies are lost", Mirror.TIMEOUT, () -> proxy.hits().size() >= 2);
            proxy.treat(Run::isCommit, S3Proxy.Fate.RESET);
            Await.until("the node tries again", Mirror.TIMEOUT, () -> proxy.hits().size() >= 2);
            S3Proxy.Request late = proxy.hits().getFirst();
            proxy.treat(_ -> true, S3Proxy.Fate.RESET);
            String history = "SELECT count() FROM " + DATABASE + ".pgbench_history";
            long before = sql.number(history);
            Await.until("the mirror goes on without its lake, and says that", Mirror.TIMEOUT,
                    () -> sql.number(history) > before
                            && sql.number("SELECT countIf(lake_error != '') FROM " + DATABASE + "._status") > 0);
            assertThat(proxy.deliver(late)).as("the status of the late commit").isEqualTo(200);
            proxy.heal();
            faultCount += 3;
        }

        /** A compaction beside pgbench may be refused, so each engine also compacts at rest. The next changes then meet its files. */
        private void compact() throws IOException, InterruptedException {
            if (readers.contains(Engine.TRINO)) {
                engines.compact(Engine.TRINO, List.of(ACCOUNTS));
                assertThat(engines.deleteFileCount(ACCOUNTS)).as("delete files after Trino's compaction").isZero();
                faultCount++;
            }
            pgbench.start();
            System.out.println("Spark's compactions beside pgbench: " + engines.compactBesideWriter(ACCOUNTS));
            pgbench.stop();
            awaitLake("after Spark has compacted beside pgbench");
            engines.compact(Engine.SPARK, List.of("cards", ACCOUNTS));
            faultCount += 2;
            source.run(CHANGES_OF_CARDS);
            pgbench.start();
            awaitPayments();
        }

        private void awaitPayments() throws IOException, InterruptedException {
            long before = paymentCount();
            Await.until("pgbench has changed all its tables", Mirror.TIMEOUT, () -> paymentCount() > before + 100);
        }

        private long paymentCount() throws IOException, InterruptedException {
            return Long.parseLong(source.ask("SELECT count(*) FROM pgbench_history").strip());
        }

        /** It asks for no round, so the lake must catch up by its schedule. */
        private void awaitLake(String when) throws IOException, InterruptedException {
            mirror.awaitEqual(when, ANSWERS);
            long now = sql.number("SELECT toUnixTimestamp(now())");
            Await.nothingWrong("the lake has all that the mirror has " + when, Mirror.TIMEOUT,
                    () -> Optional.of(sql.rows("SELECT table, lake_as_of, lake_error FROM " + DATABASE
                            + "._status WHERE lake_error != '' OR lake_as_of IS NULL OR lake_as_of <= " + now))
                            .filter(behind -> !behind.isEmpty())
                            .map(Object::toString));
        }

        /** Stops pgbench. A table that was just written whole has no deletes, and would prove little, so rows are changed until it has some. */
        private void compareAtRest(String when, List<Engine> by) throws IOException, InterruptedException {
            pgbench.stop();
            awaitLake(when);
            if (engines.deleteFileCount(ACCOUNTS) == 0) {
                source.run("UPDATE " + ACCOUNTS + " SET abalance = abalance + 1 WHERE aid % 500 = 0");
                awaitLake(when);
                assertThat(engines.deleteFileCount(ACCOUNTS)).as("delete files " + when).isPositive();
            }
            Map<String, List<SourceColumn>> tables = source.tables();
            Map<String, List<String>> expected = source.rows(tables);
            for (Engine engine : by) {
                Map<String, List<String>> found = engines.read(engine, tables.keySet());
                for (Map.Entry<String, List<SourceColumn>> table : tables.entrySet()) {
                    String what = table.getKey() + " in " + engine + " " + when;
                    List<String> rows = new ArrayList<>(found.get(table.getKey()));
                    assertThat(MirrorComparison.differenceOfNames(table.getValue(),
                            List.of(JSON.readValue(rows.removeFirst(), String[].class))))
                            .as(what)
                            .isEmpty();
                    assertThat(
                            mirror.comparison().differenceOfRows(table.getValue(), expected.get(table.getKey()), rows))
                            .as(what)
                            .isEmpty();
                    comparedCount += rows.size();
                }
                System.out.println(engine + " reads what PostgreSQL has " + when);
            }
        }
    }
}

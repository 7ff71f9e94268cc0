package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.mirror.ConnectWorker.Encoding;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.report.Report;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fixed workloads through real connectors. The gate runs the short form; {@code cluster-tests/run mirrors} sets {@code mirrors.whole}. */
@Tag("slow")
final class MirrorIT {
    private static final boolean IS_WHOLE = Boolean.getBoolean("mirrors.whole");
    private static final String SHORT_TABLES = "orders|blobs|trunc|nums|times|filled|renc|rekey";

    private static final long SEED = Long.getLong("mirrors.seed", 1);

    /** Each source has a cluster of its own, in the setup whose turn it is. */
    @Test
    @Timeout(3_600)
    void mirrorsEqualTheirSourcesAfterEachPhase() throws Exception {
        Report report = new Report("mirrors-seed-" + SEED);
        List<Setup> setups = Setup.ofRun(SEED, !IS_WHOLE);
        run("postgresql", setups.getFirst(), Run::mirrorPostgreSql, report);
        if (IS_WHOLE) {
            run("mysql", setups.getLast(), Run::mirrorMySql, report);
        }
    }

    private static void run(String source, Setup setup, SeriesCell.Fault<Run> phases, Report report) throws Exception {
        ClusterFixture.run(Cluster.Spec.of("mirrors-" + source, 1).in(setup), cluster -> {
            Run run = new Run(cluster, new ConnectWorker(cluster));
            run.connect().startRegistry();
            cluster.startAll();
            try {
                phases.fire(run);
                cluster.requirePool();
            } catch (Exception | AssertionError failed) {
                report.add(source, setup.toString(), 0, 0, "FAILED: " + failed);
                throw failed;
            }
            report.add(source, setup.toString(), 0, 0, "passed");
        });
    }

    private record Run(Cluster cluster, ConnectWorker connect) {

        void mirrorPostgreSql() throws Exception {
            PostgreSql source = new PostgreSql(cluster);
            Workload workload = Workload.read("postgresql.sql");
            source.run(workload.phase("snapshot"));
            // A table without a key is a log. Without an envelope there is no TRUNCATE, and without a schema no type and no default.
            Map<Encoding, String> compared = new EnumMap<>(
                    Map.of(Encoding.JSON_WITH_SCHEMAS, IS_WHOLE ? "(?!nokey).*" : SHORT_TABLES,
                            Encoding.AVRO, IS_WHOLE ? "(?!nokey).*" : "orders|blobs|nums|filled"));
            if (IS_WHOLE) {
                compared.put(Encoding.FLAT,
                        "orders|lines|users|docs|nums|times|things|addc|dropc|widen|unnull|rekey|renc");
                compared.put(Encoding.JSON_WITHOUT_SCHEMAS,
                        "orders|lines|users|docs|blobs|trunc|looks|clash|addc|dropc|widen|rekey|renc");
            }
            Map<Encoding, Mirror> mirrors = new EnumMap<>(Encoding.class);
            for (Map.Entry<Encoding, String> each : compared.entrySet()) {
                String tables = each.getValue().startsWith("(") ? ".*" : each.getValue();
                mirrors.put(each.getKey(), start("pg", source, each.getKey(),
                        Map.of("table.include.list", "public\\.(" + tables + ")"), each.getValue()));
            }
            awaitEqual(mirrors.values(), "after the snapshot", workload);
            for (String phase : List.of("stream", "ddl")) {
                source.run(workload.phase(phase));
                awaitEqual(mirrors.values(), "after the phase " + phase, workload);
            }
            if (!IS_WHOLE) {
                return;
            }
            assertThat(
                    sql().rows("SELECT _cdc_op, a, b FROM pg_avro.nokey WHERE a < 3 ORDER BY _cdc_version").toString())
                    .isEqualTo("[[r, 1, b1], [r, 2, b2], [d, 1, b1], [u, 2, new]]");
            source.run(workload.phase("crash"));
            connect.kill();
            connect.restart();
            source.run("UPDATE orders SET qty = 502 WHERE id = 20");
            awaitEqual(mirrors.values(), "after a kill of the worker", workload);

            connect.stopAndForgetOffsets();
            source.run(workload.phase("resnapshot"));
            Await.until("the slots are dropped", Programs.TIMEOUT,
                    () -> source.ask("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots").isEmpty());
            connect.resume();
            mirrors.remove(Encoding.FLAT); // it cannot tell where a snapshot ends
            awaitEqual(mirrors.values(), "after a new snapshot", workload);
            assertThat(sql().value("SELECT changes.text[-1] FROM pg_avro._status WHERE table = 'orders'"))
                    .isEqualTo("Removed the 1 rows that the snapshot lacks");
        }

        void mirrorMySql() throws Exception {
            MySql source = new MySql(cluster);
            Workload workload = Workload.read("mysql.sql");
            source.run(workload.phase("snapshot"));
            List<Mirror> mirrors = List.of(start("my", source, Encoding.JSON_WITH_SCHEMAS, Map.of(), ".*"),
                    start("my", source, Encoding.AVRO, Map.of(), ".*"));
            awaitEqual(mirrors, "after the snapshot", workload);
            for (String phase : List.of("stream", "ddl")) {
                source.run(workload.phase(phase));
                awaitEqual(mirrors, "after the phase " + phase, workload);
            }
        }

        Mirror start(String kind, SourceDatabase source, Encoding encoding, Map<String, String> settings,
                String compared)
                throws IOException, InterruptedException {
            String name = kind + "_" + encoding.name().toLowerCase(Locale.ROOT);
            connect.start(name, source, encoding, settings);
            Mirror.create(cluster, name + "." + source.schema() + ".*", "--registry", connect.registry());
            return new Mirror(new MirrorComparison(source, sql(), name, encoding != Encoding.JSON_WITHOUT_SCHEMAS),
                    table -> table.matches(compared));
        }

        void awaitEqual(Collection<Mirror> mirrors, String when, Workload workload)
                throws IOException, InterruptedException {
            for (Mirror mirror : mirrors) {
                mirror.awaitEqual(when, workload.answers());
                System.out.println(mirror.comparison().database() + " equals its source " + when);
                cluster.lookForPool();
            }
        }

        SqlClient sql() {
            return cluster.nodes().getFirst().sql();
        }
    }
}

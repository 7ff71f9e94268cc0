package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.TwoShards;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every change that Debezium's messages do not show, on real databases under load. Each must be found, and a repair must mend it. */
@Tag("slow")
final class UnseenChangesIT {

    @Test
    @Timeout(1_800)
    void thoseOfPostgreSqlAreFoundAndRepairedOnTwoShards() throws Exception {
        ClusterFixture.run(TwoShards.spec("unseen-postgresql"), cluster -> {
            ConnectWorker connect = new ConnectWorker(cluster);
            var _ = TwoShards.start(cluster);
            // The mirror's own comparison cannot judge a partial index, and the test's cannot judge what never arrives.
            run(cluster, connect, new PostgreSql(cluster), Workload.read("unseen-postgresql.sql"), Set.of("partial"),
                    Set.of("odd"));
        });
    }

    @Test
    @Timeout(1_800)
    void thoseOfMySqlAreFoundAndRepaired() throws Exception {
        ClusterFixture.run(Cluster.Spec.of("unseen-mysql", 1), cluster -> {
            ConnectWorker connect = new ConnectWorker(cluster);
            cluster.startAll();
            // With this option, cascades stay out of the binary log as before MySQL 9.6.
            run(cluster, connect, new MySql(cluster, "--innodb-native-foreign-keys=ON"),
                    Workload.read("unseen-mysql.sql"), Set.of(), Set.of("odd", "unlogged"));
        });
    }

    private static void run(Cluster cluster, ConnectWorker connect, SourceDatabase source, Workload workload,
            Set<String> undecided, Set<String> odd) throws Exception {
        source.run(workload.phase("snapshot"));
        VerifiedMirror mirror = VerifiedMirror.create("shop", source, cluster, connect, Map.of());
        Set<String> tables = new TreeSet<>(source.tables().keySet());
        tables.removeIf(table -> undecided.contains(table) || table.startsWith("parted_"));
        mirror.awaitEqual(tables);
        Set<String> differing = words(workload, "differs");
        Set<String> gone = words(workload, "gone");
        AtomicBoolean isLoaded = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<?> load = threads.submit(() -> {
                for (int round = 0; isLoaded.get(); round++) {
                    source.run("UPDATE calm SET a = a + 1 WHERE id % 7 = " + round % 7
                            + "; DELETE FROM calm WHERE id = " + (1000 + round % 5)
                            + "; INSERT INTO calm VALUES (" + (1000 + round % 5) + ", " + round
                            + ", 0); DELETE FROM calm WHERE id = " + (1000 + (round + 2) % 5));
                    Thread.sleep(200);
                }
                return null;
            });
            try {
                source.run(workload.phase("migrate"));
                Map<String, JsonNode> found = mirror.verify("");
                assertThat(without(gone, VerifiedMirror.having("differs", found))).as("%s", found.values())
                        .isEqualTo(differing);
                assertThat(VerifiedMirror.having("differs", found)).containsAll(without(Set.of("_swapped_new"), gone));
                assertThat(VerifiedMirror.having("undecided", found)).as("%s", found.values()).isEqualTo(undecided);
                for (String note : workload.marked("note")) {
                    String[] words = note.split(" ", 2);
                    assertThat(found.get(words[0]).path("notes").toString()).contains(words[1]);
                }
                assertThat(VerifiedMirror.having("repaired", mirror.verify(" REPAIR"))).isEqualTo(differing);
            } finally {
                isLoaded.set(false);
            }
            load.get();
        }
        tables.removeAll(gone);
        mirror.requireSameRows(without(odd, tables));

        source.run(workload.phase("later"));
        mirror.requireSameRows(without(odd, tables));
        assertThat(VerifiedMirror.having("equal", mirror.verify(""))).isEqualTo(tables);
    }

    private static Set<String> words(Workload workload, String mark) {
        return workload.marked(mark)
                .stream()
                .flatMap(line -> Stream.of(line.split(" ", -1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> without(Set<String> others, Set<String> all) {
        return all.stream().filter(each -> !others.contains(each)).collect(Collectors.toCollection(TreeSet::new));
    }
}

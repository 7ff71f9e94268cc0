package io.millrace.server.it.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random queries under random changes. After each round, every view equals its whole query. Set {@code views.seed} and {@code views.seeds} for others. */
final class RandomViewsIT {

    private static final int VIEWS = 10;
    private static final int STEPS = 8;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachViewEqualsItsQueryAfterEachRound(int shardCount, @TempDir Path dir) throws Exception {
        long first = Long.getLong("views.seed", shardCount * 1000L);
        try (ShardedCluster cluster = shardCount == 1 ? ShardedCluster.of(dir, "", 1)
                : ShardedCluster.of(dir, "", 2, 1)) {
            for (long seed = first; seed < first + Long.getLong("views.seeds", 3 - shardCount); seed++) {
                run(seed, cluster.nodes());
            }
        }
    }

    private static void run(long seed, List<TestNode> nodes) throws Exception {
        RandomShop shop = new RandomShop(seed);
        TestNode node = nodes.getFirst();
        for (int i = 0; i < RandomShop.TABLES.size(); i++) {
            String table = RandomShop.TABLES.get(i);
            node.run(RandomShop.DEFINITIONS.get(i), "CREATE TABLE " + table + "_all AS " + table
                    + " ENGINE = Distributed(default, default, " + table + ", id)");
        }
        for (int i = 0; i < 8; i++) {
            node.run(shop.insert());
        }
        List<String> queries = Stream.generate(shop::query).limit(VIEWS).toList();
        for (int view = 0; view < VIEWS; view++) {
            node.run("CREATE MATERIALIZED VIEW v" + view + " REFRESH EVERY 1 YEAR INCREMENTAL AS "
                    + queries.get(view).replace("$", shop.oneIn(2) ? "" : "_all"));
        }
        for (int step = 0; step < STEPS; step++) {
            TestNode asked = nodes.get(step % nodes.size());
            boolean onlyInserts = step > 0 && !shop.oneIn(5);
            if (!onlyInserts) {
                assertThat(asked.ask(shop.otherChange())).doesNotContain("Code:");
                asked.await("SELECT count() FROM clusterAllReplicas(default, system.mutations) WHERE NOT is_done", "0");
            }
            do {
                asked.run(shop.insert());
            } while (!shop.oneIn(3));
            Map<String, String> fullBefore = fullComputations(asked);
            for (int view = 0; view < VIEWS; view++) {
                asked.run("SYSTEM WAIT VIEW v" + view);
                String whole = asked.ask("final=1&distributed_product_mode=global",
                        "SELECT * FROM (" + queries.get(view).replace("$", "_all") + ") ORDER BY ALL");
                assertThat(whole).as(queries.get(view)).doesNotContain("Code:");
                assertThat(asked.ask("SELECT * FROM v" + view + " ORDER BY ALL"))
                        .as("seed %s, step %s: %s", seed, step, queries.get(view))
                        .isEqualTo(whole);
            }
            if (onlyInserts) {
                // Some of the joins cannot tell which rows a changed row concerns, and their reason begins so.
                assertThat(fullComputations(asked).values()).as("seed %s: full computations after inserts", seed)
                        .allMatch(line -> fullBefore.containsValue(line) || line.contains("\ta row of "));
            }
        }
        for (String table : node.ask(
                "SELECT name FROM system.tables WHERE database = 'default' AND name NOT LIKE '.%' ORDER BY name DESC")
                .lines()
                .toList()) {
            node.run("DROP TABLE " + table + " SYNC");
        }
    }

    private static Map<String, String> fullComputations(TestNode node) throws Exception {
        return node.ask("SELECT view, full_computations, full_computation_reasons[-1] FROM system.view_refreshes")
                .lines()
                .collect(Collectors.toMap(line -> line.substring(0, line.indexOf('\t')), line -> line));
    }
}

package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.NoticeHeader;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same rows in one shard and in three give the same answers. The database {@code whole} has all rows in the first shard.
 * {@code own} has a third of them in each, and {@code default} has Distributed tables over those.
 */
class SpreadAnswersIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 20);
    private static final int LARGE_ROWS = Math.clamp(ROUNDS * 200L, 20_000, 300_000);
    private static final List<String> CLAUSES = List.of(" FINAL", " JOIN (", " OVER ", " WITH TOTALS", " WITH ROLLUP",
            "LIMIT 2 BY", " IN (SELECT");
    private static final List<String> STEPS_ON_SHARDS = List.of("Filter", "Expression", "ArrayJoin", "Aggregating",
            "Sorting", "Limit", "LimitBy");

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "", 1, 1, 1);
        node = cluster.node("s1r1");
        node.run("CREATE DATABASE whole", "CREATE DATABASE own");
        List<String> statements = new ArrayList<>(RandomQueries.tables(LARGE_ROWS));
        String small = statements.stream()
                .filter(each -> each.startsWith("INSERT INTO small"))
                .findFirst()
                .orElseThrow();
        statements.addAll(List.of(
                "CREATE TABLE versions (id Int64, a Int8, n Nullable(Int32), w UInt64, f Float64, d Date, s String, "
                        + "l LowCardinality(String), j JSON MATERIALIZED '{\"x\":1}') ENGINE = ReplacingMergeTree ORDER BY (intHash32(id), id) SAMPLE BY intHash32(id)",
                "SYSTEM STOP MERGES versions", small.replace("small", "versions").replace("intHash32", "intHash64"),
                small.replace("small", "versions").replace("numbers(900)", "numbers(600)")));
        for (String statement : statements) {
            run(node, "whole", statement);
            if (statement.startsWith("CREATE")) {
                run(node, "own", statement);
                node.run("CREATE TABLE $ AS own.$ ENGINE = Distributed(default, own, $, id)".replace("$",
                        statement.split(" ")[2]));
            } else {
                for (int shard = 0; shard < 3; shard++) {
                    run(cluster.nodes().get(shard), "own",
                            statement + (statement.startsWith("INSERT") ? " WHERE (number + 1) % 3 = " + shard : ""));
                }
            }
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static HttpResponse<String> run(TestNode on, String database, String statement) throws Exception {
        HttpResponse<String> response = on.send("wait_end_of_query=1&database=" + database, statement);
        assertThat(response.statusCode()).as("%s: %s", statement, response.body()).isEqualTo(200);
        return response;
    }

    /** Checks the answer, and returns how many rows or bytes the shards have read for it. */
    private static long read(String what, String query) throws Exception {
        HttpResponse<String> response = run(node, "default", query);
        assertThat(response.body()).as(query).isNotEmpty().isEqualTo(run(node, "whole", query).body());
        return Long.parseLong(response.headers()
                .firstValue("X-ClickHouse-Summary")
                .orElseThrow()
                .replaceAll(".*\"read_" + what + "\":\"(\\d+).*", "$1"));
    }

    /** For a longer run: {@code -Drounds=4000 -Dseed=2}. */
    @Test
    void randomQueriesGiveTheAnswersOfOneShard() throws Exception {
        RandomQueries queries = new RandomQueries(SEED);
        EqualAnswers answers = new EqualAnswers(node, SEED);
        Set<String> unseen = new TreeSet<>(CLAUSES);
        unseen.addAll(STEPS_ON_SHARDS);
        for (int round = 0; round < ROUNDS || (round < 1000 && !unseen.isEmpty()); round++) {
            RandomQueries.Query query = round % 3 == 0 ? withFinal(queries.next()) : queries.next();
            boolean isNew = unseen.removeIf(each -> CLAUSES.contains(each) && query.text().contains(each));
            isNew |= unseen.stream().anyMatch(STEPS_ON_SHARDS::contains)
                    && unseen.removeAll(stepsOnShards(query.text()));
            if (round < ROUNDS || isNew) {
                answers.checkAgainst(query, "whole", "default");
            }
        }
        assertThat(unseen).as("never came into play with seed %d", SEED).isEmpty();
    }

    private static RandomQueries.Query withFinal(RandomQueries.Query query) {
        return new RandomQueries.Query(query.text().replaceAll("\\bsmall( AS [xy])?", "versions$1 FINAL"),
                query.isOrdered(), query.isLarge());
    }

    private static Set<String> stepsOnShards(String query) throws Exception {
        Set<String> steps = new TreeSet<>();
        int exchangeDepth = Integer.MAX_VALUE;
        for (String line : run(node, "default", "EXPLAIN actions = 0, description = 0 " + query).body()
                .lines()
                .toList()) {
            int depth = line.length() - line.stripLeading().length();
            if (depth > exchangeDepth) {
                steps.add(line.strip());
            } else {
                exchangeDepth = line.endsWith("ReadFromRemote") ? depth : Integer.MAX_VALUE;
            }
        }
        return steps;
    }

    @Test
    void shardsUseTheirKeysStatisticsAndProjections() throws Exception {
        assertThat(read("rows", "SELECT sum(w) FROM large WHERE id IN (SELECT 7 + number FROM numbers(3))"))
                .isLessThan(LARGE_ROWS / 2);
        assertThat(read("rows", "SELECT count() FROM large WHERE s = 'absent'")).isLessThan(LARGE_ROWS / 2);
        assertThat(read("rows", "SELECT count() FROM large")).isLessThan(100);
        assertThat(read("rows", "SELECT min(id), max(d) FROM large")).isLessThan(100);
        assertThat(read("rows", "SELECT l, count(), min(s) FROM large GROUP BY l ORDER BY l")).isLessThan(1000);
        assertThat(read("rows",
                "SELECT a, uniqExact(s) FROM large GROUP BY a ORDER BY a SETTINGS force_optimize_projection = 1"))
                .isLessThan(1000);
        String path = "SELECT sum(j.x::Int64) FROM large";
        assertThat(read("bytes", path))
                .isLessThan(read("bytes", path + " SETTINGS optimize_functions_to_subcolumns = 0"));
    }

    @Test
    void samplesTotalsAndExtremesAreThoseOfAllRows() throws Exception {
        read("rows", "SELECT count(), sum(id), any(_sample_factor) FROM versions FINAL SAMPLE 1/4 OFFSET 1/2");
        read("rows", "SELECT count(), any(_sample_factor) FROM versions SAMPLE 500");
        read("rows", "SELECT l, avg(w), uniq(n) FROM small GROUP BY l WITH TOTALS ORDER BY l SETTINGS extremes = 1");
        assertThat(node.ask("SELECT id FROM small WHERE id % 2 ORDER BY id DESC LIMIT 1 FORMAT JSON"))
                .contains("at_least\": 450");
        assertThat(node.ask("SELECT uniq(_shard_num), uniq(getMacro('shard')) FROM small").strip())
                .isEqualTo("3\t3");
        read("rows", "SELECT _partition_id, count() FROM large GROUP BY 1 ORDER BY 1");
        assertThat(node.ask("SELECT uniq(_shard_num, _part) FROM large").strip()).as("4 partitions on 3 shards")
                .isEqualTo("12");
    }

    @Test
    void tablesWithTheSameKeyAreJoinedOnTheShards() throws Exception {
        String query = "SELECT count(), sum(y.w) FROM small AS x JOIN tiny AS y USING (id) WHERE id IN (SELECT id FROM versions FINAL WHERE a != 0)";
        String colocated = query.replace("tiny", "own.tiny").replace("versions", "own.versions");
        String expected = run(node, "whole", query).body();
        assertThat(run(node, "default", colocated).body()).isEqualTo(expected);
        assertThat(run(node, "default", query + " SETTINGS distributed_product_mode = 'local'").body())
                .isEqualTo(expected);
        assertThat(stepsOnShards(colocated)).contains("Join", "Aggregating");
        assertThat(run(node, "default", colocated + " SETTINGS prefer_global_in_and_join = 1").body())
                .isNotEqualTo(expected);
    }

    @Test
    void groupsOfTheShardingKeyEndOnTheShardsWhileAllRowsAreInTheirPlaces() throws Exception {
        node.run("CREATE TABLE own.placed (id Int64) ENGINE = MergeTree ORDER BY id",
                "CREATE TABLE placed AS own.placed ENGINE = Distributed(default, own, placed, id)",
                "INSERT INTO placed SELECT number % 6 FROM numbers(13)");
        String query = "SELECT id, count() AS c FROM placed GROUP BY id ORDER BY c DESC LIMIT 1 SETTINGS optimize_skip_unused_shards = 1";
        assertThat(stepsOnShards(query)).contains("Sorting");
        assertThat(node.ask(query).strip()).isEqualTo("0\t3");

        node.run("INSERT INTO own.placed VALUES (4), (4)");
        assertThat(stepsOnShards(query)).contains("Aggregating").doesNotContain("Sorting");
        assertThat(node.ask(query).strip()).isEqualTo("4\t4");
    }

    @Test
    void aJoinOnTheShardsTellsWhenItsTablesArePlacedDifferently() throws Exception {
        for (String table : List.of("spread", "alike", "gathered")) {
            node.run("CREATE TABLE own.$ (id Int64) ENGINE = MergeTree ORDER BY id".replace("$", table),
                    "CREATE TABLE $ AS own.$ ENGINE = Distributed(default, own, $, id)".replace("$", table));
        }
        node.run("INSERT INTO own.gathered VALUES (0)", "INSERT INTO gathered VALUES (1), (2)",
                "INSERT INTO spread VALUES (0), (1), (2)", "INSERT INTO alike VALUES (0), (1), (2)");
        for (String query : List.of("SELECT count() FROM spread JOIN own.$ USING (id)",
                "SELECT count() FROM spread WHERE id IN (SELECT id FROM own.$)")) {
            assertThat(run(node, "default", query.replace("$", "alike")).headers().allValues(NoticeHeader.NAME))
                    .isEmpty();
            assertThat(run(node, "default", query.replace("$", "gathered")).headers().allValues(NoticeHeader.NAME))
                    .singleElement()
                    .asString()
                    .contains("may miss matches");
            assertThat(node.ask("INSERT INTO alike " + query.replace("$", "gathered"))).contains("Code: 369",
                    "may miss matches");
        }
    }

    @Test
    void partsAndTheSortingKeyAreThoseOfTheShardsTables() throws Exception {
        read("rows", "SELECT _partition_id, count(), min(_part != '') FROM small GROUP BY 1 ORDER BY 1");
        read("rows", "SELECT count() FROM versions FINAL PREWHERE id < 50");
        assertThat(node.ask("SELECT count() FROM cluster(default, own.versions) FINAL PREWHERE id < 50"))
                .isEqualTo(node.ask("SELECT count() FROM whole.versions FINAL WHERE id < 50"));
        node.run("CREATE TABLE wider (id String) ENGINE = Distributed(default, own, tiny)");
        assertThat(node.ask("SELECT count() FROM wider WHERE _part != ''"))
                .isEqualTo(node.ask("SELECT count() FROM tiny"));
    }

    @Test
    void subqueriesOfViewsAndMutationsReadAllShards() throws Exception {
        node.run("CREATE TABLE source (id Int64) ENGINE = Null",
                "CREATE TABLE known (id Int64) ENGINE = MergeTree ORDER BY id",
                "CREATE MATERIALIZED VIEW keeping TO known AS SELECT id FROM source WHERE id IN (SELECT id FROM small)",
                "INSERT INTO source SELECT number FROM numbers(1000)",
                "DELETE FROM known WHERE id IN (SELECT id FROM tiny)");
        assertThat(node.ask("SELECT min(id), max(id), count() FROM known").strip()).isEqualTo("13\t900\t888");
    }
}

package io.millrace.database.table.distributed;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

final class KeyedTablesTest {
    private static final String COLUMNS = " (n UInt8, s Int8) ENGINE = ";
    private static final String KAFKA = COLUMNS + "Kafka('b:1', 't', 'g', 'CSV')";

    @Test
    void followsViewsAndBuffersButNeitherDistributedNorKafkaTables() {
        Catalog catalog = Catalogs.after("CREATE TABLE k" + KAFKA, "CREATE TABLE out" + KAFKA,
                "CREATE TABLE plain" + COLUMNS + "SummingMergeTree ORDER BY n",
                "CREATE TABLE spread" + COLUMNS + "ReplacingMergeTree ORDER BY n",
                "CREATE TABLE d" + COLUMNS + "Distributed('default', 'default', 'spread', n)",
                "CREATE TABLE chained" + COLUMNS + "CoalescingMergeTree ORDER BY n",
                "CREATE TABLE latest" + COLUMNS + "EmbeddedRocksDB PRIMARY KEY n",
                "CREATE TABLE buffered" + COLUMNS + "VersionedCollapsingMergeTree(s, n) ORDER BY n",
                "CREATE TABLE buffer" + COLUMNS + "Buffer('default', 'buffered', 1, 1, 1, 1, 1, 1, 1)",
                "CREATE MATERIALIZED VIEW v1 TO plain AS SELECT n, s FROM k",
                "CREATE MATERIALIZED VIEW v2 TO chained AS SELECT n, s FROM plain",
                "CREATE MATERIALIZED VIEW v3 TO buffer AS SELECT n, s FROM k",
                "CREATE MATERIALIZED VIEW v4 TO d AS SELECT n, s FROM k",
                "CREATE MATERIALIZED VIEW v5 TO out AS SELECT n, s FROM k",
                "CREATE MATERIALIZED VIEW v6 TO spread AS SELECT n, s FROM out",
                "CREATE MATERIALIZED VIEW v7 TO latest AS SELECT n, s FROM k");

        assertThat(names(catalog, "k", KeyedTables::keyedFrom)).containsExactlyInAnyOrder("chained", "buffered",
                "latest");
        assertThat(names(catalog, "spread", KeyedTables::keyedFrom)).containsExactly("spread");
        assertThat(names(catalog, "k", KeyedTables::readFrom)).isEmpty();
    }

    @Test
    void findsWhatViewsReadInTheOwnShard() {
        String stored = COLUMNS + "MergeTree ORDER BY n";
        Catalog catalog = Catalogs.after("CREATE TABLE k" + KAFKA, "CREATE TABLE target" + stored,
                "CREATE TABLE joined" + stored, "CREATE TABLE viewed" + stored, "CREATE TABLE spread" + stored,
                "CREATE TABLE listed (n UInt8) ENGINE = Set", "CREATE TABLE got" + COLUMNS + "Join(ANY, LEFT, n)",
                "CREATE TABLE d" + COLUMNS + "Distributed('default', 'default', 'spread', n)",
                "CREATE VIEW plain AS SELECT n FROM viewed",
                "CREATE MATERIALIZED VIEW v TO target AS SELECT n, joinGet('got', 's', n) AS s FROM k JOIN joined USING n"
                        + " WHERE n IN listed AND n IN (SELECT n FROM plain) AND n IN (SELECT n FROM d)");

        assertThat(names(catalog, "k", KeyedTables::readFrom)).containsExactlyInAnyOrder("joined", "viewed", "listed",
                "got");
    }

    @Test
    void aViewIntoAnOutboxWritesTheOwnShardEvenBehindADistributedTable() {
        List<String> statements = new ArrayList<>(List.of("CREATE TABLE k" + KAFKA, "CREATE TABLE out" + KAFKA,
                "CREATE TABLE spread" + COLUMNS + "MergeTree ORDER BY n",
                "CREATE TABLE d" + COLUMNS + "Distributed('default', 'default', 'spread', n)",
                "CREATE MATERIALIZED VIEW v TO d AS SELECT n, s FROM k"));
        assertThat(writesOwn(statements)).isFalse();

        statements.add("CREATE MATERIALIZED VIEW sender TO out AS SELECT n, s FROM spread");
        assertThat(writesOwn(statements)).isTrue();
    }

    private static boolean writesOwn(List<String> statements) {
        Catalog catalog = Catalogs.after(statements.toArray(String[]::new));
        return ShardNeeds.of(catalog.require(QualifiedName.of("default", "k")), new KeyedTables(catalog)).writesOwn();
    }

    private static List<String> names(Catalog catalog, String table,
            BiFunction<KeyedTables, TableEntry, List<TableEntry>> question) {
        return question.apply(new KeyedTables(catalog), catalog.require(QualifiedName.of("default", table)))
                .stream()
                .map(found -> found.name().name())
                .toList();
    }
}

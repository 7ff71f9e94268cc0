package io.millrace.rebalance.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.shard.Placement;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MoveRulesTest {
    private static final String COLUMNS = " (id UInt64, v UInt32) ENGINE = ";
    private static final String KEYED = "CREATE TABLE t" + COLUMNS + "ReplacingMergeTree ORDER BY id";
    private static final String PLAIN = "CREATE TABLE raw" + COLUMNS + "MergeTree ORDER BY id";
    private static final String KAFKA = "CREATE TABLE q" + COLUMNS + "Kafka('b:1', 't', 'g', 'CSV')";

    private final List<String> statements = new ArrayList<>();

    private static String over(String name, String table, String key) {
        return "CREATE TABLE " + name + COLUMNS + "Distributed('default', 'default', '" + table + "', " + key + ")";
    }

    private void run(String... more) {
        statements.addAll(List.of(more));
    }

    private Catalog catalog() {
        return Catalogs.after(statements.toArray(String[]::new));
    }

    private static MoveRules rules(Catalog catalog) {
        return new MoveRules(catalog, TableFixture.CONTEXTS);
    }

    private Optional<RefusedTable> obstacle(String name) {
        Catalog catalog = catalog();
        MoveRules rules = rules(catalog);
        TableEntry table = Catalogs.table(catalog, name);
        return rules.obstacle(table, rules.newKeyOf(table).map(key -> Placement.allOn(key.text(), "1")));
    }

    private void assertRefused(String table, String reason, String... remedy) {
        RefusedTable refusal = obstacle(table).orElseThrow();
        assertThat(refusal.reason()).contains(reason);
        assertThat(refusal.statements()).map(text -> text.replaceAll("\\s+", " ")).containsExactly(remedy);
    }

    @Test
    void aKeyedTableNeedsADeterministicKeyAndViewsThatUseIt() {
        run(KEYED, KAFKA, "CREATE MATERIALIZED VIEW mv TO t AS SELECT id, v FROM q");
        String view = "CREATE OR REPLACE MATERIALIZED VIEW default.mv TO default.t_all AS SELECT id, v FROM default.q";
        assertRefused("t", "no Distributed table over it names",
                "CREATE TABLE default.t_all AS default.t ENGINE = Distributed(default, 'default', 't', cityHash64(id))",
                view);
        run(over("t_all", "t", "id"));
        assertRefused("t", "The view default.mv would put new rows of default.t", view);
        run("DROP TABLE mv", "CREATE MATERIALIZED VIEW mv TO t_all AS SELECT id, v FROM q");
        assertThat(obstacle("t")).isEmpty();
    }

    @Test
    void theSourceOfADirectViewStaysToo() {
        run(KEYED, PLAIN, over("t_all", "t", "id"), "CREATE MATERIALIZED VIEW mv TO t AS SELECT id, v FROM raw");
        assertRefused("raw", "default.mv",
                "CREATE OR REPLACE MATERIALIZED VIEW default.mv TO default.t_all AS SELECT id, v FROM default.raw");
    }

    @Test
    void aViewWithItsOwnEngineIsNotToBeReplaced() {
        run(PLAIN, "CREATE MATERIALIZED VIEW mv" + COLUMNS + "ReplacingMergeTree ORDER BY id AS SELECT id, v FROM raw");
        assertRefused("raw", "Copy the rows of a view with its own engine");
    }

    @Test
    void theKeyMustFollowFromTheSortingKey() {
        run(KEYED, over("d", "t", "cityHash64(id, v)"));
        assertRefused("t", "outside the sorting key",
                "CREATE OR REPLACE TABLE default.d AS default.t ENGINE = Distributed(default, 'default', 't', cityHash64(id))");
        run("CREATE TABLE coarse" + COLUMNS + "ReplacingMergeTree ORDER BY intDiv(id, 10)",
                over("by_id", "coarse", "id"));
        assertThat(obstacle("coarse")).isPresent();
        run("DROP TABLE by_id", over("by_ten", "coarse", "intDiv(id, 10) + 1"));
        assertThat(obstacle("coarse")).isEmpty();
    }

    @Test
    void twoKeysAreRefusedButRandomInsertsIntoAPlainTableAreNot() {
        run(PLAIN, over("a", "raw", "id"), over("r", "raw", "rand()"));
        assertThat(obstacle("raw")).isEmpty();
        run(over("b", "raw", "v"));
        assertRefused("raw", "different sharding keys: id and v",
                "CREATE OR REPLACE TABLE default.b AS default.raw ENGINE = Distributed(default, 'default', 'raw', id)");
    }

    @Test
    void aNewKeyKeepsTheEnforcementOnlyIfOneShardHasAllSlots() {
        run(KEYED, over("d", "t", "id"));
        Catalog catalog = catalog();
        Placement whole = Placement.allOn("v", "1").withMoves(3);
        assertThat(rules(catalog).withNamedKey(Catalogs.table(catalog, "t"), whole))
                .isEqualTo(Placement.allOn("id", "1").withMoves(3));
        assertThat(rules(catalog).withNamedKey(Catalogs.table(catalog, "t"), whole.withSlots(List.of(0), "2"))
                .isEnforced()).isFalse();
    }

    @Test
    void aTableThatViewsFillTooFollowsANewKey() {
        run(PLAIN, KAFKA, over("d", "raw", "id"), "CREATE MATERIALIZED VIEW mv TO raw AS SELECT id, v FROM q");
        Catalog catalog = catalog();
        assertThat(rules(catalog).withNamedKey(Catalogs.table(catalog, "raw"), Placement.allOn("v", "1")).key())
                .isEqualTo("id");
    }

    @Test
    void aDistributedTableThatHasMissedAnAlterIsToBeReplaced() {
        run(PLAIN, over("d", "raw", "v"), "ALTER TABLE raw MODIFY COLUMN v UInt64");
        Catalog catalog = catalog();
        assertThat(rules(catalog).obstacle(Catalogs.table(catalog, "raw"), Optional.of(Placement.allOn("v", "1")))
                .orElseThrow()
                .statements())
                .containsExactly(
                        "CREATE OR REPLACE TABLE default.d AS default.raw ENGINE = Distributed(default, 'default', 'raw', v)");
    }

    @Test
    void aTableThatViewsJoinStays() {
        run(PLAIN, KAFKA, "CREATE TABLE names" + COLUMNS + "MergeTree ORDER BY id", over("raw_all", "raw", "id"),
                "CREATE MATERIALIZED VIEW mv TO raw AS SELECT id, v FROM q WHERE id IN (SELECT id FROM names)");
        assertRefused("names", "The view default.mv");
        assertThat(obstacle("raw")).isEmpty();
    }

    @Test
    void straysNeedAVersionIfRowsReplaceEachOther() {
        run(KEYED, PLAIN, "CREATE TABLE versioned" + COLUMNS + "ReplacingMergeTree(v) ORDER BY id");
        assertThat(List.of("t", "raw", "versioned"))
                .filteredOn(name -> rules(catalog()).strayObstacle(Catalogs.table(catalog(), name)).isPresent())
                .containsExactly("t");
    }

    @Test
    void aMirrorThatChangesItsTableKeepsItsRowsWhereTheyAre() {
        SourceHistory history = SourceHistory.of(new SourceLayout(List.of(), List.of("id"), true, false));
        run(KEYED, KAFKA.replace("CSV", "Debezium"), over("t_all", "t", "id"),
                "CREATE MATERIALIZED VIEW mv TO t_all AS SELECT id, v FROM q");
        for (boolean isHeld : List.of(true, false)) {
            run("ALTER TABLE q MODIFY SETTING kafka_mirror_view = 'mv', kafka_mirror_history = '"
                    + SettingJson.text(history.held(isHeld)) + "'");
            assertThat(rules(catalog()).jobOn(Catalogs.table(catalog(), "t")).isPresent()).isEqualTo(isHeld);
        }
    }
}

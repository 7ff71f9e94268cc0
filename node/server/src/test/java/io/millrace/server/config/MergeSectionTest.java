package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mergetree.MergeTreeRecipe;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.MergeLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class MergeSectionTest {
    private static ConfigNode leaf(String name, String text) {
        return new ConfigNode(name, text, List.of());
    }

    private static ConfigNode root(String poolSize, ConfigNode... settings) {
        return new ConfigNode("clickhouse", "", List.of(leaf("display_name", "n1"),
                leaf("background_pool_size", poolSize), new ConfigNode("merge_tree", "", List.of(settings))));
    }

    @Test
    void aTablesOwnSettingsComeFirst() {
        ConfigNode root = root("11", leaf("parts_to_throw_insert", "600"), leaf("parts_to_delay_insert", "300"));
        MergeSection merges = NodeConfigParser.parse(root).merges();
        assertThat(merges.limits().threadCount()).isEqualTo(11);
        assertThat(ConfigKeys.withoutEffect(root)).isEmpty();
        TableEntry table = Catalogs.table(Catalogs.after(
                "CREATE TABLE default.a (x UInt64) ENGINE = MergeTree ORDER BY x SETTINGS parts_to_delay_insert = 7"),
                "a");
        MergeSettings settings = MergeTreeRecipe.settingsOf(table, merges.tableDefaults());
        assertThat(settings.partsToDelayInsert()).isEqualTo(7);
        assertThat(settings.partsToThrowInsert()).isEqualTo(600);
    }

    @Test
    void whatHasNoEffectIsReportedAndDoesNotStopTheNode() {
        ConfigNode root = root("0", leaf("max_suspicious_broken_parts", "5"), leaf("parts_to_delay_insert", "1k"));
        assertThat(NodeConfigParser.parse(root).merges().limits()).isEqualTo(MergeLimits.ofMachine());
        assertThat(ConfigKeys.withoutEffect(root)).containsExactly("background_pool_size ('0' is not from 1 to 999)",
                "merge_tree.max_suspicious_broken_parts",
                "merge_tree.parts_to_delay_insert ('1k' is not a whole number)");
    }
}

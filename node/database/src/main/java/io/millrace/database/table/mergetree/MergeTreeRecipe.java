package io.millrace.database.table.mergetree;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.sql.settings.Settings;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.ContentCheck;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Block;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * How the parts of a MergeTree table are merged, under one entry of the catalog. Any thread.
 *
 * @param keys  asked only when a part is read, so that a table whose keys do not compile still opens
 * @param rules asked once for each merge
 */
public record MergeTreeRecipe(TableLayout layout, AddedColumns added, Supplier<MergeTreeRows> keys,
        Supplier<MergeRule> rules, MergeRule settledRule, MergeSettings settings,
        Mutator mutator) implements MergeRecipe {
    @Override
    public SortedRows read(VisiblePart part) {
        ReadRequest request = new ReadRequest(layout.columns(), GranulePruner.NONE, added.constants());
        Iterator<Integer> granules = IntStream.range(0, part.manifest().granuleCount()).iterator();
        List<String> names = layout.columns().stream().map(TableColumn::name).toList();
        MergeTreeRows compiled = keys.get();
        ContentCheck check = new ContentCheck();
        return () -> {
            if (!granules.hasNext()) {
                return null;
            }
            Block stored = TableScan.readGranuleOnce(request, part, granules.next(), check);
            Block complete = added.complete(stored, part.manifest(), names);
            return new KeyedBlock(complete, compiled.sortKey(complete));
        };
    }

    @Override
    public MergeRule rule() {
        return rules.get();
    }

    /** What the table's SETTINGS say about merges, or else the configuration. */
    public static MergeSettings settingsOf(TableEntry table, Map<String, String> configured) {
        Map<String, String> texts = new HashMap<>(configured);
        texts.putAll(Settings.texts(table.storage().settings()));
        int sourceCount = count(texts, TableSetting.MAX_PARTS_TO_MERGE_AT_ONCE);
        return new MergeSettings(sourceCount == 0 ? Integer.MAX_VALUE : sourceCount,
                number(texts, TableSetting.MAX_BYTES_TO_MERGE_AT_MAX_SPACE_IN_POOL),
                count(texts, TableSetting.MIN_AGE_TO_FORCE_MERGE_SECONDS) * 1000L,
                count(texts, TableSetting.PARTS_TO_DELAY_INSERT),
                count(texts, TableSetting.PARTS_TO_THROW_INSERT));
    }

    private static int count(Map<String, String> texts, TableSetting setting) {
        return Math.clamp(number(texts, setting), 0, Integer.MAX_VALUE);
    }

    /** CREATE refuses what is no number, but a table that was stored without that check must still open. */
    private static long number(Map<String, String> texts, TableSetting setting) {
        String text = texts.getOrDefault(setting.settingName(), "");
        return text.matches("\\d+") ? new BigInteger(text).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue()
                : Long.parseLong(setting.defaultText());
    }
}

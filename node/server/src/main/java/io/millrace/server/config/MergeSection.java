package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.storage.mergescheduler.MergeLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The keys {@code background_pool_size} and {@code merge_tree}. What cannot take effect is reported and not refused, because earlier
 * releases started with anything in these keys.
 *
 * @param tableDefaults settings of MergeTree tables that do not have their own
 * @param withoutEffect keys that were ignored
 */
public record MergeSection(Optional<Integer> threadCount, Map<String, String> tableDefaults,
        List<String> withoutEffect) {
    static final String POLICY = "storage_policy";
    private static final String POOL = "background_pool_size";
    /** Only what may differ between replicas: these do not change the rows of a table. */
    private static final Set<String> SETTINGS = Set.of("max_bytes_to_merge_at_max_space_in_pool",
            "max_parts_to_merge_at_once", "min_age_to_force_merge_seconds", "parts_to_delay_insert",
            "parts_to_throw_insert");

    public MergeSection {
        tableDefaults = Map.copyOf(tableDefaults);
        withoutEffect = List.copyOf(withoutEffect);
    }

    static MergeSection parse(ConfigNode root) {
        List<String> passedOver = new ArrayList<>();
        Optional<Integer> threadCount = root.value(POOL)
                .map(String::strip)
                .filter(text -> text.matches("[1-9]\\d{0,2}"))
                .map(Integer::valueOf);
        if (threadCount.isEmpty()) {
            root.value(POOL).ifPresent(text -> passedOver.add(POOL + " ('" + text + "' is not from 1 to 999)"));
        }
        Map<String, String> defaults = new HashMap<>();
        for (ConfigNode setting : root.section("merge_tree").children()) {
            String text = setting.text().strip();
            if (setting.name().equals(POLICY) && !text.isEmpty()) {
                defaults.put(POLICY, text);
            } else if (!SETTINGS.contains(setting.name())) {
                passedOver.add("merge_tree." + setting.name());
            } else if (text.matches("\\d+")) {
                defaults.put(setting.name(), text);
            } else {
                passedOver.add("merge_tree." + setting.name() + " ('" + text + "' is not a whole number)");
            }
        }
        return new MergeSection(threadCount, defaults, passedOver);
    }

    public MergeLimits limits() {
        MergeLimits usual = MergeLimits.ofMachine();
        return threadCount.map(usual::withThreadCount).orElse(usual);
    }
}

package io.millrace.database.table.insert;

import io.millrace.sql.function.ValueSettings;
import io.millrace.sql.settings.KnownSetting;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the settings of an INSERT that also apply in its materialized views: the settings that change the meaning of a query. Limits,
 * filters and settings that allow a partial answer are not inherited, because a view must see all rows. Neither is the time zone, or else
 * two clients would count the same moment for different days.
 */
public final class InheritedSettings {
    private static final Set<String> OF_QUERIES = Stream
            .of(QuerySettings.FINAL, QuerySettings.DO_NOT_MERGE_ACROSS_PARTITIONS_SELECT_FINAL,
                    QuerySettings.APPLY_PREWHERE_AFTER_FINAL, QuerySettings.APPLY_MUTATIONS_ON_FLY,
                    QuerySettings.JOIN_USE_NULLS, QuerySettings.JOIN_DEFAULT_STRICTNESS,
                    QuerySettings.GROUP_BY_USE_NULLS, QuerySettings.UNION_DEFAULT_MODE,
                    QuerySettings.EXCEPT_DEFAULT_MODE, QuerySettings.INTERSECT_DEFAULT_MODE,
                    QuerySettings.USE_WITH_FILL_BY_SORTING_PREFIX, QuerySettings.OPTIMIZE_ON_INSERT)
            .map(SettingKey::name)
            .collect(Collectors.toUnmodifiableSet());

    private InheritedSettings() {}

    /**
     * Returns the statement's settings that its views inherit. Values that equal the node's own are left out, so that most statements can
     * share one plan.
     */
    public static SettingValues of(SettingValues statement, SettingValues node) {
        return statement.without(name -> {
            if (!OF_QUERIES.contains(name) && !ValueSettings.has(name)) {
                return true;
            }
            KnownSetting setting = KnownSettings.get().find(name);
            return statement.text(setting).equals(node.text(setting));
        });
    }
}

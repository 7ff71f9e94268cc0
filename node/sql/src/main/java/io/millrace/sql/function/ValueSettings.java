package io.millrace.sql.function;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.dynamic.DynamicCasts;
import java.util.List;
import java.util.stream.Stream;

/** What the value of a deterministic function depends on besides its arguments. */
public final class ValueSettings {

    private static final List<SettingKey<?>> OF_QUERIES = List.of(
            QuerySettings.CAST_IPV4_IPV6_DEFAULT_ON_CONVERSION_ERROR, QuerySettings.DYNAMIC_THROW_ON_TYPE_MISMATCH,
            QuerySettings.VARIANT_THROW_ON_TYPE_MISMATCH, QuerySettings.EXTRACT_KEY_VALUE_PAIRS_MAX_PAIRS_PER_ROW,
            QuerySettings.FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_COMPLEX,
            QuerySettings.FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_NULLABLE, QuerySettings.PRINT_PRETTY_TYPE_NAMES);
    private static final List<FormatSetting> OF_FORMATS = Stream
            .concat(Stream.of(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR), DynamicCasts.TEXT_SETTINGS.stream())
            .toList();

    /** These act only while a call is bound: they change its type, or allow it. */
    private static final List<SettingKey<?>> OF_BINDING = List.of(QuerySettings.CAST_KEEP_NULLABLE,
            QuerySettings.USE_VARIANT_AS_COMMON_TYPE, QuerySettings.ENABLE_NAMED_COLUMNS_IN_FUNCTION_TUPLE,
            QuerySettings.ALLOW_DEPRECATED_ERROR_PRONE_WINDOW_FUNCTIONS);

    private ValueSettings() {}

    /** Whether functions read the setting when they are bound. */
    public static boolean has(String name) {
        return CallFormats.has(name) || OF_FORMATS.stream().anyMatch(key -> key.settingName().equals(name))
                || Stream.concat(OF_QUERIES.stream(), OF_BINDING.stream()).anyMatch(key -> key.name().equals(name));
    }

    /** Whether keys, indexes and projections ignore the setting even in the node's profile, as they did when older parts were written. */
    public static boolean isIgnoredInParts(String name) {
        return CallFormats.has(name) || name.equals(QuerySettings.CAST_KEEP_NULLABLE.name());
    }

    /**
     * The settings of this SELECT's own clause that a node before format level 9 would ignore there. Such a node gives the clause
     * neither to functions, except JSON_VALUE, nor to the scans of scalar and IN subqueries.
     */
    public static Stream<String> ignoredBeforeLevel9(Query.Select select) {
        boolean readsAny = SyntaxTrees.any(select,
                node -> node instanceof Expression.FunctionCall call && call.name().startsWith("getSetting"));
        boolean hasSubquery = SyntaxTrees.any(select, Expression.Subquery.class::isInstance);
        return select.settings()
                .stream()
                .map(Setting::name)
                .filter(name -> readsAny || has(name) && !name.startsWith("function_json_value_")
                        || name.equals(QuerySettings.FLATTEN_NESTED.name()) || hasSubquery && changesScans(name));
    }

    private static boolean changesScans(String name) {
        return name.contains("overflow_mode") || Stream
                .of(QuerySettings.APPLY_MUTATIONS_ON_FLY, QuerySettings.DO_NOT_MERGE_ACROSS_PARTITIONS_SELECT_FINAL)
                .anyMatch(key -> key.name().equals(name));
    }

    /** The time zone, and those of the settings that are not at their defaults. */
    public static String of(FunctionContext context) {
        SettingValues settings = context.settings();
        StringBuilder text = new StringBuilder(context.serverZone().normalized().getId());
        OF_QUERIES.stream()
                .filter(key -> !settings.get(key).equals(SettingValues.DEFAULTS.get(key)))
                .forEach(key -> text.append(' ').append(key.name()).append('=').append(settings.get(key)));
        OF_FORMATS.stream()
                .filter(key -> !settings.text(key).equals(key.defaultText()))
                .forEach(key -> text.append(' ').append(key.settingName()).append('=').append(settings.text(key)));
        return text.toString();
    }
}

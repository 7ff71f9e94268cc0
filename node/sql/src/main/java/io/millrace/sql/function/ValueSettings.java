package io.millrace.sql.function;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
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

    private ValueSettings() {}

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

package io.millrace.sql.function;

import io.millrace.values.cast.Casts;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.CastContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings of a query that change how a cast reads text. */
public final class CastSettings {
    private static final List<FormatSetting> OF_JSON = List.of(FormatSetting.CAST_STRING_TO_DYNAMIC_USE_INFERENCE,
            FormatSetting.INPUT_FORMAT_TRY_INFER_DATES, FormatSetting.INPUT_FORMAT_TRY_INFER_DATETIMES,
            FormatSetting.INPUT_FORMAT_TRY_INFER_DATETIMES_ONLY_DATETIME64,
            FormatSetting.TYPE_JSON_SKIP_DUPLICATED_PATHS, FormatSetting.TYPE_JSON_SKIP_INVALID_TYPED_PATHS);

    private CastSettings() {}

    /** Whether a text that is not an IP address becomes the zero address. */
    public static boolean forgivesAddresses(FunctionContext context) {
        return context.setting("cast_ipv4_ipv6_default_on_conversion_error").orElse("0").equals("1");
    }

    /** Casts as the query wants them. */
    public static CastContext of(FunctionContext context) {
        Map<String, String> changed = new HashMap<>();
        if (forgivesAddresses(context)) {
            changed.put(FormatSetting.INPUT_FORMAT_IPV4_DEFAULT_ON_CONVERSION_ERROR.settingName(), "1");
            changed.put(FormatSetting.INPUT_FORMAT_IPV6_DEFAULT_ON_CONVERSION_ERROR.settingName(), "1");
        }
        for (FormatSetting setting : OF_JSON) {
            context.setting(setting.settingName())
                    .filter(value -> !value.equals(setting.defaultText()))
                    .ifPresent(value -> changed.put(setting.settingName(), value));
        }
        return Casts.context(context.serverZone(), changed);
    }
}

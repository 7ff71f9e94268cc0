package io.millrace.sql.function;

import io.millrace.values.cast.Casts;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.CastContext;
import java.util.Map;

/** The settings of a query that change how a cast reads text. */
public final class CastSettings {
    private CastSettings() {}

    /** Whether a text that is not an IP address becomes the zero address. */
    public static boolean forgivesAddresses(FunctionContext context) {
        return context.setting("cast_ipv4_ipv6_default_on_conversion_error").orElse("0").equals("1");
    }

    /** Casts as the query wants them. */
    public static CastContext of(FunctionContext context) {
        return Casts.context(context.serverZone(), !forgivesAddresses(context) ? Map.of()
                : Map.of(FormatSetting.INPUT_FORMAT_IPV4_DEFAULT_ON_CONVERSION_ERROR.settingName(), "1",
                        FormatSetting.INPUT_FORMAT_IPV6_DEFAULT_ON_CONVERSION_ERROR.settingName(), "1"));
    }
}

package io.millrace.sql.function;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.state.StateType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings of a query that change what a cast does. */
public final class CastSettings {
    private CastSettings() {}

    /** Whether a text that is not an IP address becomes the zero address. */
    public static boolean forgivesAddresses(FunctionContext context) {
        return context.settings().get(QuerySettings.CAST_IPV4_IPV6_DEFAULT_ON_CONVERSION_ERROR);
    }

    /** The type of a choice among values. If they have no common type it is a Variant, unless the query turns that off. */
    public static DataType commonOrVariant(List<DataType> types, FunctionContext context) {
        try {
            return Supertype.of(types);
        } catch (UserException e) {
            if (e.code() != ErrorCode.NO_COMMON_TYPE
                    || !context.settings().get(QuerySettings.USE_VARIANT_AS_COMMON_TYPE)
                    || types.stream().anyMatch(StateType::isIn)) {
                throw e;
            }
            return VariantType.holding(types);
        }
    }

    /** The type that a cast gives. With {@code cast_keep_nullable} it can hold NULL if the value can, and if there is such a type. */
    public static DataType keepingNullable(DataType from, DataType to, FunctionContext context) {
        boolean keeps = keepsNullable(context) && (from.isNullable() || from instanceof MixedType);
        return keeps && to.valueType().canBeNullable() && !to.isNullable() ? new NullableType(to.valueType()) : to;
    }

    static boolean keepsNullable(FunctionContext context) {
        return context.settings().get(QuerySettings.CAST_KEEP_NULLABLE);
    }

    /** The conversion of a function that has {@link Trait#CONVERTS}. */
    public static Conversion between(DataType from, DataType to, FunctionContext context) {
        return of(context, CallFormats.ofConversion(from, to, context.settings())).between(from, to);
    }

    /** Casts as the query wants them. */
    public static CastContext of(FunctionContext context) {
        return of(context, Map.of());
    }

    private static CastContext of(FunctionContext context, Map<String, String> formats) {
        Map<String, String> changed = new HashMap<>(formats);
        if (forgivesAddresses(context)) {
            changed.put(FormatSetting.INPUT_FORMAT_IPV4_DEFAULT_ON_CONVERSION_ERROR.settingName(), "1");
            changed.put(FormatSetting.INPUT_FORMAT_IPV6_DEFAULT_ON_CONVERSION_ERROR.settingName(), "1");
        }
        if (context.settings().text(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR).equals("throw")) {
            changed.put(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR.settingName(), "throw");
        }
        for (FormatSetting setting : DynamicCasts.TEXT_SETTINGS) {
            String value = context.settings().text(setting);
            // A cast that is told nothing about inference for Variant has a rule of its own, which is not the default.
            if (!value.equals(setting.defaultText()) || setting == FormatSetting.CAST_STRING_TO_VARIANT_USE_INFERENCE) {
                changed.put(setting.settingName(), value);
            }
        }
        return Casts.context(context.serverZone(), changed);
    }
}

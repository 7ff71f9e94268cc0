package io.millrace.sql.function;

import io.millrace.sql.settings.SettingValues;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.string.StringType;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Which settings of formats a function obeys when it writes a value as text, or reads text as JSON, Dynamic or Variant. */
public final class CallFormats {
    /** For a value with parts, such as an array or an object. */
    private static final Set<FormatSetting> OF_WRITING = EnumSet.of(FormatSetting.DATE_TIME_OUTPUT_FORMAT,
            FormatSetting.JSON_TYPE_ESCAPE_DOTS_IN_KEYS, FormatSetting.OUTPUT_FORMAT_DECIMAL_TRAILING_ZEROS,
            FormatSetting.OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES,
            FormatSetting.OUTPUT_FORMAT_JSON_MAP_AS_ARRAY_OF_TUPLES,
            FormatSetting.OUTPUT_FORMAT_JSON_NAMED_TUPLES_AS_OBJECTS,
            FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_64BIT_FLOATS, FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_64BIT_INTEGERS,
            FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_DECIMALS, FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_DENORMALS,
            FormatSetting.OUTPUT_FORMAT_JSON_SKIP_NULL_VALUE_IN_NAMED_TUPLES);
    /** Besides {@link DynamicCasts#TEXT_SETTINGS}, which every cast gets. */
    private static final Set<FormatSetting> OF_READING = EnumSet.of(FormatSetting.DATE_TIME_INPUT_FORMAT,
            FormatSetting.INPUT_FORMAT_JSON_TRY_INFER_NUMBERS_FROM_STRINGS);

    private CallFormats() {}

    /** Whether one of the two lists above has the setting. */
    static boolean has(String name) {
        FormatSetting setting = FormatSetting.byName(name);
        return OF_WRITING.contains(setting) || OF_READING.contains(setting);
    }

    /** The values that are not defaults, by name. Two calls have the same value only if these are the same. */
    public static SortedMap<String, String> of(FunctionDefinition function, List<Argument> arguments, DataType result,
            SettingValues settings) {
        if (function.has(Trait.WRITES_JSON)) {
            return ofWriting(settings);
        }
        return function.has(Trait.CONVERTS) ? ofConversion(arguments.getFirst().type(), result, settings)
                : Collections.emptySortedMap();
    }

    public static SortedMap<String, String> ofWriting(SettingValues settings) {
        return changed(OF_WRITING.stream(), settings);
    }

    /** As in ClickHouse, a single number or time is written in the same way under all settings. */
    public static SortedMap<String, String> ofConversion(DataType from, DataType to, SettingValues settings) {
        if (SchemalessType.isIn(to)) {
            return changed(Stream.concat(OF_READING.stream(), DynamicCasts.TEXT_SETTINGS.stream()), settings);
        }
        DataType source = TypeTraits.plain(from);
        boolean mayHaveParts = source instanceof SchemalessType || !source.innerTypes().isEmpty();
        return mayHaveParts && TypeTraits.plain(to) == StringType.STRING ? ofWriting(settings)
                : Collections.emptySortedMap();
    }

    private static SortedMap<String, String> changed(Stream<FormatSetting> wanted, SettingValues settings) {
        SortedMap<String, String> texts = new TreeMap<>();
        wanted.filter(setting -> !settings.text(setting).equals(setting.defaultText()))
                .forEach(setting -> texts.put(setting.settingName(), settings.text(setting)));
        return texts;
    }
}

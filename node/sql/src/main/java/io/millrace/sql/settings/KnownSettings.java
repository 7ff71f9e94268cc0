package io.millrace.sql.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.Utf8;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All settings by name, read once: the {@link QuerySettings}, the {@link FormatSetting}s, and from {@code clickhouse.tsv} those
 * that no code reads. Immutable.
 */
public final class KnownSettings {
    private static final KnownSettings INSTANCE = load();
    /** Views of format level 4 may have any text for these. They must keep working. */
    private static final Set<String> ONCE_ANY_TEXT = Set.of("totals_mode", "join_default_strictness",
            "except_default_mode", "intersect_default_mode");
    /** Release 0.4 took any value for these, so a configuration file may have one. The node must still start. */
    private static final Set<String> ONCE_HINTS = Set.of("aggregate_function_input_format",
            "allow_nullable_tuple_in_extracted_subcolumns", "allow_special_bool_values_inside_variant",
            "apply_row_policy_after_final", "default_temporary_table_engine", "enable_global_with_statement",
            "enable_positional_arguments_for_projections", "enable_scopes_for_with_statement", "iceberg_snapshot_id",
            "iceberg_timestamp_ms", "input_format_parquet_local_time_as_utc",
            "merge_table_max_tables_to_look_for_schema_inference", "output_format_arrow_uuid_as_fixed_byte_array",
            "output_format_arrow_variant_as_string", "output_format_schema", "parallel_replica_offset",
            "parallel_replicas_count", "precise_float_parsing", "recursive_cte_max_steps_in_type_inference",
            "restore_replace_external_dictionary_source_to_null", "restore_replace_external_engines_to_null",
            "restore_replace_external_table_functions_to_null", "schema_inference_make_json_columns_nullable",
            "skip_unavailable_shards_mode", "snappy_mode",
            "type_json_allow_duplicated_key_with_literal_and_nested_object",
            "type_json_use_partial_match_to_skip_paths_by_regexp",
            "use_variant_default_implementation_for_comparisons");

    private final Map<String, KnownSetting> byName;

    private KnownSettings(Map<String, KnownSetting> byName) {
        this.byName = Collections.unmodifiableMap(byName);

    }

    public static KnownSettings get() {
        return INSTANCE;
    }

    /** In order of name. */
    public Collection<KnownSetting> all() {
        return byName.values();
    }

    public boolean isKnown(String name) {
        return byName.containsKey(name);
    }

    /** False for an unknown name. */
    public boolean isDefaultOnly(String name) {
        return isKnown(name) && find(name).effect() == KnownSetting.Effect.DEFAULT;
    }

    /** Whether a setting is default only now, but was a hint in an earlier release. */
    public static boolean wasHint(String name) {
        return ONCE_HINTS.contains(name);
    }

    /**
     * Checks one assignment.
     *
     * @return the value in its one spelling
     * @throws UserException UNKNOWN_SETTING (115) with the nearest names; NOT_IMPLEMENTED (48) for a known setting whose other
     *         values mean something this version does not do; the type's own codes for a malformed value
     */
    public String check(String name, String value) {
        KnownSetting setting = find(name);
        String canonical = setting.type().canonical(name, value);
        if (setting.effect() == KnownSetting.Effect.DEFAULT && !canonical.equalsIgnoreCase(setting.defaultText())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Setting " + name + " = '" + value
                    + "' is not supported: only its default '" + setting.defaultText() + "' is. "
                    + setting.description().replaceFirst("\\.$", ""));
        }
        return canonical;
    }

    /** A value in its one spelling, whether or not it is supported; that of an unknown setting as it is. @throws UserException when it is malformed */
    public String spelled(String name, String value) {
        KnownSetting setting = byName.get(name);
        if (setting == null) {
            return value;
        }
        if (ONCE_ANY_TEXT.contains(name) && setting.type() instanceof SettingType.OneOf(List<String> words)) {
            return words.stream().filter(value::equalsIgnoreCase).findFirst().orElse(value);
        }
        return setting.type().canonical(name, value);
    }

    /** @throws UserException UNKNOWN_SETTING (115) with the nearest names */
    public KnownSetting find(String name) {
        KnownSetting setting = byName.get(name);
        if (setting == null) {
            List<String> near = NearestNames.of(name, byName.keySet());
            throw new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting '" + name + "'" + (near.isEmpty()
                    ? ""
                    : ": Maybe you meant "
                            + near.stream().map(n -> "'" + n + "'").collect(Collectors.joining(",", "[", "]"))));
        }
        return setting;
    }

    private static KnownSettings load() {
        List<KnownSetting> all = new ArrayList<>(unread(lines("clickhouse.tsv")));
        all.addAll(QuerySettings.all());
        for (FormatSetting format : FormatSetting.values()) {
            all.add(known(format));
        }
        return of(all);
    }

    static KnownSettings of(List<KnownSetting> all) {
        Map<String, KnownSetting> byName = new TreeMap<>();
        for (KnownSetting setting : all) {
            if (byName.put(setting.name(), setting) != null) {
                throw new IllegalStateException("setting " + setting.name()
                        + " is declared twice; keep one of QuerySettings, FormatSetting and clickhouse.tsv");
            }
        }
        return new KnownSettings(byName);
    }

    /**
     * A line {@code = effect, description} holds for the lines {@code name, type, default} below it. If it has no description, each
     * of them ends with its own. In defaults, {@code \t} and the like stand for their characters.
     */
    private static List<KnownSetting> unread(List<String> lines) {
        List<KnownSetting> settings = new ArrayList<>();
        String[] section = new String[0];
        for (String line : lines) {
            String[] cell = line.split("\t", -1);
            if (line.startsWith("= ")) {
                section = cell;
            } else {
                settings.add(new KnownSetting(cell[0], type(cell[1]), cell[2].translateEscapes(),
                        KnownSetting.Effect.valueOf(section[0].substring(2).toUpperCase(Locale.ROOT)),
                        section.length > 1 ? section[1] : cell[3]));
            }
        }
        return settings;
    }

    private static KnownSetting known(FormatSetting format) {
        String typeName = format.type().name();
        SettingType type = switch (typeName) {
            case "Bool", "UInt64", "Float", "Char", "Timezone" -> type(typeName);
            case "UInt64Auto" -> new SettingType.Auto();
            case "Enum" -> new SettingType.OneOf(format.type().words());
            default -> new SettingType.Text(typeName);
        };
        boolean isFixed = format == FormatSetting.OUTPUT_FORMAT_VALUES_ESCAPE_QUOTE_WITH_QUOTE;
        return new KnownSetting(format.settingName(), type, format.defaultText(),
                isFixed ? KnownSetting.Effect.DEFAULT : KnownSetting.Effect.HONOURED, format.description());
    }

    private static List<String> lines(String name) {
        return Utf8.resource(KnownSettings.class, name).lines().toList();
    }

    private static SettingType type(String text) {
        return switch (text) {
            case "Bool" -> SettingType.BOOL;
            case "UInt64" -> SettingType.UINT64;
            case "Milliseconds" -> SettingType.MILLISECONDS;
            case "NonZeroUInt64" -> SettingType.NON_ZERO;
            case "Int64" -> SettingType.INT64;
            case "Float", "Seconds" -> new SettingType.Real(text);
            case "Auto" -> new SettingType.Auto();
            case "String" -> new SettingType.Text(text);
            case "Char" -> new SettingType.Letter();
            case "Timezone" -> new SettingType.Zone();
            default -> {
                if (text.startsWith("Word:")) {
                    yield new SettingType.Text(text.substring(5));
                }
                if (!text.startsWith("Enum:")) {
                    throw new IllegalStateException("type " + text + " of a setting");
                }
                yield new SettingType.OneOf(List.of(text.substring(5).split(",", -1)));
            }
        };
    }
}

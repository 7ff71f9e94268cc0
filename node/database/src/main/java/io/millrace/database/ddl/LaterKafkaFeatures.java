package io.millrace.database.ddl;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.text.FormatSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What Kafka tables have at format levels 3 to 5. Everything else needs the newest level, so these lists never change. */
final class LaterKafkaFeatures {
    private static final Set<String> SETTINGS = Set.of("""
            kafka_autodetect_client_rack kafka_aws_region kafka_broker_list kafka_client_id kafka_commit_every_batch
            kafka_commit_on_select kafka_compression_codec kafka_compression_level kafka_consumer_acquire_timeout_ms
            kafka_consumer_reschedule_ms kafka_consumers_pool_ttl_ms kafka_flush_interval_ms kafka_format kafka_group_name
            kafka_handle_error_mode kafka_map_virtual_columns_on_write kafka_max_block_size kafka_max_rows_per_message
            kafka_num_consumers kafka_poll_max_batch_size kafka_poll_timeout_ms kafka_row_delimiter kafka_sasl_mechanism
            kafka_sasl_password kafka_sasl_username kafka_schema kafka_schema_registry_skip_bytes kafka_security_protocol
            kafka_skip_broken_messages kafka_thread_per_consumer kafka_topic_list date_time_input_format date_time_output_format
            format_binary_max_array_size format_binary_max_string_size format_csv_allow_double_quotes format_csv_allow_single_quotes
            format_csv_delimiter format_csv_null_representation format_tsv_null_representation input_format_allow_errors_num
            input_format_allow_errors_ratio input_format_column_name_matching_mode input_format_csv_allow_variable_number_of_columns
            input_format_csv_deserialize_separate_columns_into_tuple input_format_csv_detect_header input_format_csv_empty_as_default
            input_format_csv_enum_as_number input_format_csv_skip_first_lines input_format_csv_trim_whitespaces
            input_format_csv_use_default_on_bad_values input_format_defaults_for_omitted_fields input_format_import_nested_json
            input_format_integer_overflow input_format_ipv4_default_on_conversion_error input_format_ipv6_default_on_conversion_error
            input_format_json_compact_allow_variable_number_of_columns input_format_json_defaults_for_missing_elements_in_named_tuple
            input_format_json_empty_as_default input_format_json_ignore_unknown_keys_in_named_tuple
            input_format_json_map_as_array_of_tuples input_format_json_max_depth input_format_json_named_tuples_as_objects
            input_format_json_read_arrays_as_strings input_format_json_read_bools_as_numbers input_format_json_read_bools_as_strings
            input_format_json_read_numbers_as_strings input_format_json_read_objects_as_strings
            input_format_json_throw_on_bad_escape_sequence input_format_null_as_default input_format_skip_unknown_fields
            input_format_tsv_allow_variable_number_of_columns input_format_tsv_crlf_end_of_line input_format_tsv_detect_header
            input_format_tsv_empty_as_default input_format_tsv_enum_as_number input_format_tsv_skip_first_lines
            input_format_values_interpret_expressions input_format_with_names_use_header input_format_with_types_use_header
            low_cardinality_allow_in_native_format output_format_csv_crlf_end_of_line
            output_format_csv_header_serialize_tuple_into_separate_columns output_format_csv_serialize_tuple_into_separate_columns
            output_format_decimal_trailing_zeros output_format_json_array_of_rows output_format_json_escape_forward_slashes
            output_format_json_map_as_array_of_tuples output_format_json_named_tuples_as_objects output_format_json_quote_64bit_floats
            output_format_json_quote_64bit_integers output_format_json_quote_decimals output_format_json_quote_denormals
            output_format_json_skip_null_value_in_named_tuples output_format_json_validate_utf8 output_format_pretty_color
            output_format_pretty_display_footer_column_names output_format_pretty_display_footer_column_names_min_rows
            output_format_pretty_fallback_to_vertical output_format_pretty_fallback_to_vertical_max_rows_per_chunk
            output_format_pretty_fallback_to_vertical_min_columns output_format_pretty_fallback_to_vertical_min_table_width
            output_format_pretty_grid_charset output_format_pretty_highlight_digit_groups output_format_pretty_max_column_pad_width
            output_format_pretty_max_rows output_format_pretty_max_value_width
            output_format_pretty_max_value_width_apply_for_single_value output_format_pretty_multiline_fields
            output_format_pretty_named_tuples_as_json output_format_pretty_row_numbers
            output_format_pretty_single_large_number_tip_threshold output_format_tsv_crlf_end_of_line
            output_format_values_escape_quote_with_quote output_format_write_statistics session_timezone"""
            .split("\\s+"));
    private static final Set<String> FOURTH = Set.copyOf(ReleaseLists.lines("level-4-kafka.txt"));
    private static final Set<String> FIFTH = Set.copyOf(ReleaseLists.lines("level-5-kafka.txt"));

    private static final String OFF = "(?i)0|false";
    /** Patterns for the settings of which level 3 has only some values. */
    private static final Map<String, String> VALUES = Map.of(
            "kafka_format",
            "(?i)(JSONCompactEachRow|CSV|TabSeparated|TSV|TabSeparatedRaw|TSVRaw|Raw|RowBinary)(WithNames(AndTypes)?)?"
                    + "|JSONEachRow|JSONLines|NDJSON|RowBinaryWithDefaults|TSKV|JSONAsString|LineAsString|RawBLOB|Native|Values",
            "kafka_handle_error_mode", "|default|stream",
            "kafka_commit_every_batch", OFF,
            "kafka_commit_on_select", OFF,
            "kafka_map_virtual_columns_on_write", OFF,
            "kafka_aws_region", "",
            "kafka_autodetect_client_rack", "",
            "kafka_sasl_mechanism", "(?i)(?!AWS_MSK_IAM).*",
            "kafka_consumer_acquire_timeout_ms", "30000");
    /** Where those stand among the engine's arguments. */
    private static final Map<Integer, String> POSITIONS = Map.of(3, "kafka_format", 9, "kafka_commit_every_batch",
            14, "kafka_handle_error_mode", 15, "kafka_commit_on_select");

    private LaterKafkaFeatures() {}

    static Stream<LaterFeature> in(List<Expression> arguments, List<Setting> settings) {
        if (!arguments.isEmpty() && arguments.getFirst() instanceof Expression.Identifier) {
            return LaterFeature.fourth("a named collection in a Kafka table");
        }
        Map<String, Expression> given = new TreeMap<>();
        POSITIONS.forEach((position, name) -> {
            if (position < arguments.size()) {
                given.put(name, arguments.get(position));
            }
        });
        for (Setting setting : settings) {
            if (setting.value() != null) {
                given.put(setting.name(), setting.value());
            }
        }
        return given.entrySet().stream().flatMap(setting -> of(setting.getKey(), setting.getValue()));
    }

    private static Stream<LaterFeature> of(String name, Expression value) {
        String pattern = VALUES.get(name);
        if (pattern != null) {
            String text = value instanceof Expression.Identifier word ? word.joined() : Settings.text(value);
            int level = switch (name) {
                case "kafka_format" -> levelOf("format " + text);
                case "kafka_sasl_mechanism" -> FormatLevel.CURRENT;
                default -> FormatLevel.FOURTH;
            };
            return text.matches(pattern) ? Stream.empty() : LaterFeature.since(level, name + " = '" + text + "'");
        }
        boolean hasEffect = name.startsWith("kafka_") ? KafkaTableSettings.isKnown(name) : FormatSettings.isKnown(name);
        return hasEffect && !SETTINGS.contains(name)
                ? LaterFeature.since(levelOf("setting " + name), "the setting " + name + " of a Kafka table")
                : Stream.empty();
    }

    private static int levelOf(String line) {
        String lower = line.toLowerCase(Locale.ROOT);
        if (FOURTH.contains(lower)) {
            return FormatLevel.FOURTH;
        }
        return FIFTH.contains(lower) ? FormatLevel.FIFTH : FormatLevel.CURRENT;
    }
}

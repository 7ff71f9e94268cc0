package io.millrace.sql.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KnownSettingsTest {
    private final KnownSettings settings = KnownSettings.get();

    @Test
    void everyDefaultIsAValueOfItsOwnTypeInItsOneSpelling() {
        assertThat(settings.all()).isNotEmpty().allSatisfy(setting -> {
            assertThat(settings.check(setting.name(), setting.defaultText())).as(setting.name())
                    .isEqualTo(setting.defaultText());
            assertThat(setting.description()).as(setting.name()).endsWith(".");
            assertThat(setting.type().text()).as(setting.name()).isNotEmpty();
        });
        assertThat(settings.all()).extracting(KnownSetting::name).isSorted().doesNotHaveDuplicates();
    }

    /** Otherwise {@link KnownSettings#get} would fail, and every test here with it. */
    @Test
    void noSettingStandsInTwoPlaces() {
        KnownSetting declared = settings.find("max_threads");
        KnownSetting listed = new KnownSetting("max_threads", SettingType.UINT64, "0", KnownSetting.Effect.HINT,
                "Unread.");
        assertThatThrownBy(() -> KnownSettings.of(List.of(declared, listed)))
                .hasMessageStartingWith("setting max_threads is declared twice");
    }

    @Test
    void whatIsHonouredIsDeclaredInJava() {
        assertThat(settings.all())
                .filteredOn(setting -> setting.effect() == KnownSetting.Effect.HONOURED
                        && !FormatSettings.isKnown(setting.name()))
                .isSubsetOf(QuerySettings.all());
    }

    @Test
    void constantsAreNamedAsTheirSettings() throws IllegalAccessException {
        assertThat(QuerySettings.class.getFields()).hasSameSizeAs(QuerySettings.all());
        for (Field constant : QuerySettings.class.getFields()) {
            assertThat(((SettingKey<?>) constant.get(null)).name().toUpperCase(Locale.ROOT))
                    .isEqualTo(constant.getName());
        }
    }

    /** What scripts, drivers and tools of ClickHouse set, and what no answer depends on. */
    @ParameterizedTest
    @CsvSource({"max_memory_usage, 1.0E10", "max_memory_usage, 10G", "optimize_move_to_prewhere, 0",
        "send_logs_level, fatal",
        "log_comment, nightly report", "join_algorithm, hash", "allow_experimental_json_type, 1", "final, 1",
        "enable_analyzer, 0", "compatibility, 24.3", "result_overflow_mode, break", "use_query_cache, true",
        "async_insert_busy_timeout_ms, 7.5", "async_insert_max_data_size, 1000000",
        "output_format_json_quote_denormals, 1", "output_format_json_quote_decimals, 1", "limit, 0", "offset, 0",
        "merge_tree_min_rows_for_concurrent_read, 1", "lightweight_deletes_sync, 1", "join_use_nulls, 1",
        "flatten_nested, 0", "select_sequential_consistency, 1", "replace_running_query, 1",
        "max_bytes_before_external_group_by, 1", "query_plan_enable_optimizations, 0", "max_result_bytes, 0"})
    void takesWhatOnlyTunesOrLogs(String name, String value) {
        assertThatCode(() -> settings.check(name, value)).doesNotThrowAnyException();
    }

    /** What the usual clients send with every statement. */
    @ParameterizedTest
    @CsvSource({"date_time_input_format, best_effort", "cast_string_to_dynamic_use_inference, 1",
        "cancel_http_readonly_queries_on_client_close, 1", "send_progress_in_http_headers, 1",
        "http_headers_progress_interval_ms, 120000", "wait_end_of_query, 1", "enable_http_compression, 1",
        "extremes, 0",
        "insert_deduplication_token, ev-0-0-4", "async_insert, 0", "input_format_skip_unknown_fields, 1",
        "describe_include_subcolumns, true", "alter_sync, 1", "select_sequential_consistency, 0",
        "session_timezone, Europe/Berlin", "mutations_sync, 3", "insert_distributed_sync, 1",
        "allow_nondeterministic_mutations, 1", "max_execution_time, 10", "readonly, 2"})
    void takesWhatClientsSend(String name, String value) {
        assertThatCode(() -> settings.check(name, value)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"extremes, false, 0", "wait_end_of_query, TRUE, 1", "log_queries, on, 1", "max_block_size, ' 007 ', 7",
        "max_threads, AUTO, auto", "max_threads, 8, 8", "date_time_input_format, BASIC, basic",
        "input_format_allow_errors_ratio, 0.5, 0.5", "format_csv_delimiter, ;, ;", "session_timezone, '', ''",
        "max_rows_to_read, 18446744073709551615, 18446744073709551615", "max_rows_to_read, 10Gi, 10737418240",
        "max_rows_to_read, 10e9, 10000000000", "max_rows_to_read, 1.9, 1", "max_rows_to_read, 5k, 5000",
        "distributed_ddl_task_timeout, -1, -1"})
    void bringsValuesToOneSpelling(String name, String value, String canonical) {
        assertThat(settings.check(name, value)).isEqualTo(canonical);
    }

    /** Codes as ClickHouse 26.7 gives them. */
    @ParameterizedTest
    @CsvSource({"max_block_size, abc, CANNOT_PARSE_INPUT_ASSERTION_FAILED", "max_block_size, 0, BAD_ARGUMENTS",
        "wait_end_of_query, maybe, CANNOT_PARSE_BOOL", "date_time_input_format, x, BAD_ARGUMENTS",
        "format_csv_delimiter, ab, SIZE_OF_FIXED_STRING_DOESNT_MATCH", "session_timezone, Nope/X, BAD_ARGUMENTS",
        "max_threads, x, CANNOT_PARSE_INPUT_ASSERTION_FAILED",
        "input_format_allow_errors_ratio, x, CANNOT_PARSE_NUMBER",
        "max_rows_to_read, -1, CANNOT_CONVERT_TYPE", "max_rows_to_read, 1e999999999, CANNOT_CONVERT_TYPE",
        "max_rows_to_read, 10GB, CANNOT_PARSE_INPUT_ASSERTION_FAILED",
        "max_rows_to_read, 18446744073709551616, CANNOT_CONVERT_TYPE"})
    void refusesMalformedValuesWithTheReferencesCode(String name, String value, ErrorCode code) {
        assertThatThrownBy(() -> settings.check(name, value)).isInstanceOfSatisfying(UserException.class, e -> {
            assertThat(e.code()).isEqualTo(code);
            assertThat(e).hasMessageContaining(name);
        });
    }

    @Test
    void namesTheNearestWhenASettingIsUnknown() {
        assertThatThrownBy(() -> settings.check("max_blok_size", "1")).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_SETTING))
                .hasMessage("Unknown setting 'max_blok_size': Maybe you meant ['max_block_size','max_query_size']");
        assertThatThrownBy(() -> settings.check("completely_different_thing", "1"))
                .hasMessage("Unknown setting 'completely_different_thing'");
        assertThatThrownBy(() -> settings.find("nope")).isInstanceOf(UserException.class);
        assertThat(settings.isKnown("nope")).isFalse();
        assertThat(settings.isKnown("max_threads")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data_type_default_nullable", "transform_null_in"})
    void refusesByNameWhatItWouldNotDo(String name) {
        assertThatThrownBy(() -> settings.check(name, "1")).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_IMPLEMENTED))
                .hasMessageStartingWith("Setting " + name + " = '1' is not supported: only its default '0' is.");
    }

    @Test
    void nearestNamesAreAtMostTwoAndReallyNear() {
        assertThat(NearestNames.of("prot", List.of("port", "host", "path", "part"))).hasSize(2)
                .contains("part");
        assertThat(NearestNames.of("zzzzzz", List.of("port", "host"))).isEmpty();
    }

    @Test
    void aStatementCanSetTheFormatSettingsThatAreImplemented() {
        assertThat(KnownSettings.get().all()).filteredOn(
                setting -> FormatSettings.isKnown(setting.name()) && setting.effect() == KnownSetting.Effect.DEFAULT)
                .extracting(KnownSetting::name)
                .isSubsetOf("output_format_values_escape_quote_with_quote");
    }
}

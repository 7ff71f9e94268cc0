package io.millrace.sql.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SettingValuesTest {
    @Test
    void readsTextsAsTheTypesOfTheirKeys() {
        SettingValues values = SettingValues.of(Map.of("extremes", "TRUE", "max_memory_usage", "1Ki", "limit",
                "18446744073709551615", "max_execution_time", "0.25", "insert_quorum", "AUTO", "insert_quorum_timeout",
                "18446744073709551615", "union_default_mode", "distinct"));
        assertThat(values.get(QuerySettings.EXTREMES)).isTrue();
        assertThat(values.get(QuerySettings.MAX_MEMORY_USAGE)).isEqualTo(1024);
        assertThat(values.get(QuerySettings.LIMIT)).isEqualTo(Long.MAX_VALUE);
        assertThat(values.get(QuerySettings.MAX_EXECUTION_TIME)).isEqualTo(Duration.ofMillis(250));
        assertThat(values.get(QuerySettings.INSERT_QUORUM)).isEmpty();
        assertThat(values.get(QuerySettings.INSERT_QUORUM_TIMEOUT)).isEqualTo(Duration.ofMillis(Integer.MAX_VALUE));
        assertThat(values.get(QuerySettings.UNION_DEFAULT_MODE)).isEqualTo("DISTINCT");
        assertThat(values.get(QuerySettings.MAX_BLOCK_SIZE)).isEqualTo(65_409);
        assertThat(values.isSet(QuerySettings.MAX_BLOCK_SIZE)).isFalse();
    }

    @Test
    void laterValuesWinAndTheWordDefaultSetsTheDefault() {
        SettingValues profile = SettingValues.of(Map.of("alter_sync", "2", "limit", "5", "offset", "1"));
        SettingValues values = profile.with(SettingValues.DEFAULTS.with(QuerySettings.LIMIT, "7"))
                .with(List.of(new Setting("alter_sync", null)));
        assertThat(values.texts()).isEqualTo(Map.of("alter_sync", "1", "limit", "7", "offset", "1"));
        assertThat(profile.get(QuerySettings.LIMIT)).isEqualTo(5);
    }

    @Test
    void aStoredClauseMayHaveWhatAStatementMayNot() {
        List<Setting> clause = List.of(new Setting("no_such_setting", Literal.IntegerLiteral.of(1)),
                new Setting("transform_null_in", new Literal.BooleanLiteral(true)),
                new Setting("totals_mode", new Literal.StringLiteral("after_having_auto")));
        assertThat(SettingValues.ofLenient(clause).get(QuerySettings.TOTALS_MODE)).isEqualTo("after_having_auto");
        assertThatThrownBy(() -> SettingValues.DEFAULTS.with(clause)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_SETTING));
    }

    @Test
    void appliesOnlyTheFormatSettingsThatAreSet() {
        FormatSettings base = FormatSettings.defaults(ZoneOffset.UTC).with(FormatSetting.FORMAT_CSV_DELIMITER, ";");
        FormatSettings formats = SettingValues.of(Map.of("session_timezone", "Asia/Tokyo", "limit", "1")).formats(base);
        assertThat(formats.zone()).isEqualTo(ZoneId.of("Asia/Tokyo"));
        assertThat(formats.text(FormatSetting.FORMAT_CSV_DELIMITER)).isEqualTo(";");
    }

    @Test
    void printsNoPassword() {
        SettingValues values = SettingValues.DEFAULTS.with("format_avro_schema_registry_url", "http://u:hush@host");
        assertThat(values.toString()).contains("host").doesNotContain("hush");
        assertThat(values.withoutSecrets().text(FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL)).doesNotContain("hush");
    }
}

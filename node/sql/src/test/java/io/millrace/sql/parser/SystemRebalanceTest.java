package io.millrace.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SystemRebalanceTest {
    @Test
    void aTableNamedRebalanceCanStillBeStopped() {
        assertThat(((Statement.SystemCommand) SqlParser.parse("SYSTEM STOP rebalance").statement()).action())
                .isEqualTo(SystemAction.STOP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYSTEM START SHARD REBALANCE", "SYSTEM STOP SHARD REBALANCE",
        "SYSTEM STOP SHARD REBALANCE ON CLUSTER c",
        "SYSTEM START SHARD REBALANCE ON CLUSTER c TABLE a, db.b REMOVE SHARD '01', '02' KEEP SHARD '03'",
        "SYSTEM START SHARD REBALANCE TABLE t SETTINGS max_bytes_per_second = 5, dry_run = 1",
        "SYSTEM START SHARD REBALANCE SETTINGS dry_run = 1"})
    void isWrittenAsItWasRead(String text) {
        assertThat(SqlText.format(SqlParser.parse(text).statement())).isEqualToNormalizingWhitespace(text);
    }

    @Test
    void otherSettingsAreThoseOfTheQuery() {
        assertThat(SqlParser.parse("SYSTEM START SHARD REBALANCE SETTINGS dry_run = 1, max_threads = 2").settings())
                .extracting(Setting::name)
                .containsExactly("max_threads");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYSTEM STOP SHARD REBALANCE TABLE t", "SYSTEM START SHARD REBALANCE t",
        "SYSTEM START SHARD REBALANCE TABLE",
        "SYSTEM START SHARD REBALANCE TABLE t,", "SYSTEM START SHARD REBALANCE REMOVE SHARD 1",
        "SYSTEM START SHARD REBALANCE KEEP '1'"})
    void aMistakeShowsTheSyntax(String text) {
        assertThatThrownBy(() -> SqlParser.parse(text)).hasMessageContaining("[REMOVE SHARD 'name', ...]");
    }
}

package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MergeTreeSizesTest {
    private static String stored(String text) {
        Setting written = new Setting("min_bytes_for_wide_part", new Literal.StringLiteral(text));
        return SqlText.format(MergeTreeSettings.inDigits(written).value());
    }

    @ParameterizedTest
    @CsvSource({"10k,10000", "10K,10000", "10ki,10240", "10Mi,10485760", "1G,1000000000", "1Ti,1099511627776"})
    void aSizeIsStoredInDigits(String text, String digits) {
        assertThat(stored(text)).isEqualTo(digits);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10", "10m", "10KI", "1P", "1.5K", "1 K", " 1K", "1KB", "-1K", ""})
    void anyOtherTextIsLeftToTheCheckOfItsType(String text) {
        assertThat(stored(text)).isEqualTo("'" + text + "'");
    }

    @Test
    void aSizeMustFitALong() {
        assertThatThrownBy(() -> stored("8388608Ti")).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.CANNOT_CONVERT_TYPE));
    }
}

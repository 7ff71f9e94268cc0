package io.millrace.values.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LinearPatternsTest {

    @ParameterizedTest
    @ValueSource(strings = {"(?i)ᲀ", "(?si:a\\x{1c88})", "(?i)[a-龥]", "(?i)[--\\x{2000}]", "(?i)[\\177-\\x{10FFFF}]",
        "(?i)[^\\x80-\\x{FFFF}]", "(?i)\\Qᲃ\\E"})
    void refusesWhatTheCompilerWouldNeverFinish(String pattern) {
        assertThatThrownBy(() -> LinearPatterns.compile(pattern, "format_regexp", ErrorCode.BAD_ARGUMENTS))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("format_regexp cannot ignore the case");
    }

    /** Stored tables may have these. */
    @ParameterizedTest
    @ValueSource(strings = {"ᲀ|a", "(?i)[一-龥a]", "(?i)\\x{0041}", "(?i)[а-яA]", "(?i)b-龥|a", "(?i)[\\x00-\\x{10FFFF}]"})
    void takesTheirNeighbours(String pattern) {
        assertThat(LinearPatterns.compile(pattern, "format_regexp", ErrorCode.BAD_ARGUMENTS).matches("a")).isTrue();
    }
}

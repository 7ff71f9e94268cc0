package io.millrace.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.UsageException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RebalanceRateTest {
    @ParameterizedTest
    @CsvSource({"0,0", "500,500", "500B,500", "500 b/s,500", "1K,1024", "1ki,1024", "1 KB,1024", "20MiB/s,20971520",
        "1g/S,1073741824", "999999999G,1073741822926258176"})
    void unitsArePowersOf1024(String text, long bytesPerSecond) {
        assertThat(RebalanceArguments.bytesPerSecond(text)).isEqualTo(bytesPerSecond);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "K", "1T", "1i", "1.5M", "-1", " 1K", "1000000000"})
    void otherTextsAreRefused(String text) {
        assertThatThrownBy(() -> RebalanceArguments.bytesPerSecond(text)).isInstanceOf(UsageException.class);
    }
}

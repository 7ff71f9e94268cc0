package io.millrace.jmh.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HeapSizeTest {
    @ParameterizedTest
    @CsvSource({"512m,512m", "512M,512m", "1g,1024m", "2G,2048m", "768,768m", "64g,65536m"})
    void takesTheSpellingOfTheJvmAndPlainMegabytes(String text, String jvm) {
        assertThat(HeapSize.parse("heap", text)).hasToString(jvm);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "m", "0", "127m", "65g", "999999999g", "99999999999m", "512mb", "1.5g", "-512m", "1k"})
    void refusesWhatNoNodeCanHave(String text) {
        assertThatThrownBy(() -> HeapSize.parse("heap", text)).isInstanceOf(UsageException.class)
                .hasMessage("--heap wants the size of a heap from 128m to 64g, such as 512m or 1g, not '" + text + "'");
    }

    @Test
    void theDefaultIsTheLeastOfTheStartScript() throws IOException {
        assertThat(Files.readString(Path.of("..", "millrace")))
                .contains("|| size=" + HeapSize.SCRIPT_DEFAULT.megabytes() + "\n");
    }
}

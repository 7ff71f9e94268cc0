package io.millrace.client.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PasswordSourceTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("MILLRACE_PASSWORD", "fromEnvironment");

    private static PasswordSource source(String text, String file, boolean isAsked) {
        return new PasswordSource(Optional.ofNullable(text), Optional.ofNullable(file), isAsked);
    }

    @Test
    void theCommandLineCountsBeforeTheEnvironment(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("password"), "from file \n");
        assertThat(source(null, file.toString(), false).read("u", ENVIRONMENT, null)).isEqualTo("from file ");
        assertThat(source("given", null, false).read("u", ENVIRONMENT, null)).isEqualTo("given");
        assertThat(source(null, null, false).read("u", ENVIRONMENT, null)).isEqualTo("fromEnvironment");
        assertThat(source(null, null, false).read("u", Map.of("CLICKHOUSE_PASSWORD", "ch"), null)).isEqualTo("ch");
        assertThat(source(null, null, false).read("u", Map.of(), null)).isEmpty();
    }

    @Test
    void saysWhyThereIsNoPassword() {
        assertThatThrownBy(() -> source("a", "b", false)).hasMessageContainingAll("--password-file",
                "--password cannot");
        assertThatThrownBy(() -> source(null, "b", true)).hasMessageContaining("--password cannot");
        assertThatThrownBy(() -> source(null, null, true).read("u", ENVIRONMENT, null))
                .hasMessageContainingAll("needs a terminal", "MILLRACE_PASSWORD");
        assertThatThrownBy(() -> source(null, "/no/such/file", false).read("u", ENVIRONMENT, null))
                .hasMessageContainingAll("--password-file /no/such/file", "cannot be read");
        assertThat(source("s3cret", null, false).toString()).doesNotContain("s3cret");
    }
}

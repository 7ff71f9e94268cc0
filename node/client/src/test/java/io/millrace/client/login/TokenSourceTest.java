package io.millrace.client.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenSourceTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("MILLRACE_JWT", "ambient");

    @Test
    void aFileIsReadForEachRequest(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("token"), "first\n");
        Supplier<String> header = new TokenSource(Optional.empty(), Optional.of(file.toString()))
                .authorization(false, ENVIRONMENT)
                .orElseThrow();
        assertThat(header.get()).isEqualTo("Bearer first");
        Files.writeString(file, "second");
        assertThat(header.get()).isEqualTo("Bearer second");
        Files.writeString(file, "hush hush");
        assertThatThrownBy(header::get).isInstanceOf(UsageException.class).hasMessageNotContaining("hush");
    }

    @Test
    void aUserOrPasswordWinsOverTheEnvironmentAndContradictsAnOption() {
        TokenSource none = new TokenSource(Optional.empty(), Optional.empty());
        assertThat(none.authorization(false, ENVIRONMENT).map(Supplier::get)).contains("Bearer ambient");
        assertThat(none.authorization(true, ENVIRONMENT)).isEmpty();
        assertThatThrownBy(() -> new TokenSource(Optional.of("t"), Optional.empty()).authorization(true, Map.of()))
                .hasMessageContaining("leave out --user");
    }
}

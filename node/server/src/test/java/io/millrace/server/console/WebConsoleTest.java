package io.millrace.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.server.login.token.CodeFlow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WebConsoleTest {
    private static final Pattern IMPORT = Pattern
            .compile("(?m)(?:^(?:import|export)\\b[^;'\"=(]*?from ?|=> import\\()['\"]([^'\"]+)['\"]");
    private static final Pattern LINK = Pattern.compile("(?:@import |href=|src=)['\"]([^'\"]+)['\"]");

    private final WebConsole console = new WebConsole(() -> true, new CodeFlow(Optional::empty, null, null, null));

    @Test
    void everyImportIsAServedFile() throws IOException {
        JsonNode map = new ObjectMapper().readTree(text("/ui/").split("importmap\">|</script>", -1)[1]).get("imports");
        Set<String> seen = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of("/ui/"));
        for (String path = open.poll(); path != null; path = open.poll()) {
            if (seen.add(path)) {
                boolean isModule = path.endsWith(".js");
                for (String name : (isModule ? IMPORT : LINK).matcher(text(path))
                        .results()
                        .map(found -> found.group(1))
                        .toList()) {
                    boolean isBare = isModule && !name.startsWith(".");
                    assertThat(!isBare || map.has(name)).as("the import map has %s, for %s", name, path).isTrue();
                    open.add(URI.create(isBare ? "/ui/" : path)
                            .resolve(isBare ? map.get(name).asText() : name)
                            .getPath());
                }
            }
        }
        assertThat(seen).contains("/ui/pages/sql/editor.js", "/ui/styles/base.css");
        map.forEach(library -> assertThat(seen).contains("/ui/" + library.asText().substring(2)));
    }

    @Test
    void typesAreCheckedAgainstTheServedVersions() throws IOException {
        JsonNode pinned = new ObjectMapper().readTree(Path.of("../console/package.json").toFile())
                .get("devDependencies");
        for (String name : List.of("preact", "uplot", "@codemirror/view", "@codemirror/state", "@codemirror/commands",
                "@codemirror/autocomplete")) {
            assertThat(ConsoleFiles.libraryVersion(name.replace("@", "").replace("/", "__")))
                    .contains(pinned.get(name).asText());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../console/index.html", "app/../index.html", "%2e%2e/console/index.html", "/index.html",
        "app\\main.js", "app",
        "app/", "./index.html", "lib/preact/../10.28.0/dist/preact.module.js", "lib/preact/package.json",
        "lib/none/index.js", "index.html\0"})
    void noPathLeadsOut(String path) {
        assertThat(console.answer("/ui/" + path, headers(Map.of())).status()).isEqualTo(404);
    }

    @Test
    void filesHaveTypesTagsAndAPolicy() {
        Map<String, String> page = console.answer("/ui/", headers(Map.of())).headers();
        assertThat(page.get("Content-Security-Policy"))
                .contains("default-src 'none'", "frame-ancestors 'none'", "'sha256-")
                .doesNotContain("unsafe");
        Map<String, String> script = console.answer("/ui/app/main.js", headers(Map.of())).headers();
        assertThat(script).containsEntry("Content-Type", "text/javascript; charset=UTF-8")
                .containsEntry("X-Content-Type-Options", "nosniff");
        assertThat(
                console.answer("/ui/app/main.js", headers(Map.of("If-None-Match", "W/" + script.get("ETag")))).status())
                .isEqualTo(304);
        assertThat(console.answer("/ui/app/main.js", headers(Map.of("If-None-Match", page.get("ETag")))).status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"/, ui/", "/ui, ui/", "/play, ui/#/sql", "/dashboard, ui/#/pipelines"})
    void leadsByRelativeAddresses(String path, String location) {
        UnaryOperator<String> browser = headers(Map.of("Accept", "text/html,*/*"));
        assertThat(console.takes("GET", path, false, browser)).isTrue();
        assertThat(console.answer(path, browser).headers()).containsEntry("Location", location);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*/*", "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"})
    void leavesTheGreetingToPrograms(String accept) {
        assertThat(console.takes("GET", "/", false, headers(Map.of("Accept", accept)))).isFalse();
    }

    private String text(String path) {
        ConsoleAnswer answer = console.answer(path, headers(Map.of()));
        assertThat(answer.status()).as(path).isEqualTo(200);
        return new String(answer.body(), UTF_8);
    }

    private static UnaryOperator<String> headers(Map<String, String> values) {
        return name -> values.getOrDefault(name, "");
    }
}

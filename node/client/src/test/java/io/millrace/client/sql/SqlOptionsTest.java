package io.millrace.client.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqlOptionsTest {

    @Test
    void hasTheDefaultsOfALocalNode() {
        SqlOptions options = parse(List.of());
        assertThat(options.host()).isEqualTo("127.0.0.1");
        assertThat(options.port()).isEqualTo(8123);
        assertThat(options.user()).isEqualTo("default");
        assertThat(options.statements()).isEmpty();
    }

    @Test
    void takesBothSpellingsOfAnOption() {
        SqlOptions options = parse(
                List.of("-h", "n1", "--port=9", "-u", "me", "--format", "CSV", "-q", "SELECT 1", "-n"));
        assertThat(options.host()).isEqualTo("n1");
        assertThat(options.port()).isEqualTo(9);
        assertThat(options.user()).isEqualTo("me");
        assertThat(options.format()).isEqualTo("CSV");
        assertThat(options.statements()).containsExactly("SELECT 1");
    }

    @Test
    void takesTheFlagsOfClickHouseClient() {
        SqlOptions options = parse(List.of("-mn", "--progress", "-s", "-E", "-A", "--echo=0", "--stacktrace",
                "--queries-file=a", "--file", "b"));
        assertThat(options.port()).isEqualTo(8443);
        assertThat(options.format()).isEqualTo("Vertical");
        assertThat(options.files()).containsExactly("a", "b");
        assertThat(options.parameters()).isEqualTo(Map.of("stacktrace", "1"));
        assertThat(options.switches().progress()).hasValue(true);
        assertThat(options.switches().completes()).isFalse();
        assertThat(options.switches().echoes()).isFalse();
    }

    @Test
    void aValueMayLookLikeAnything() {
        for (String value : List.of("", "-", "--", "-5", "-q", "a=b", "-- comment", "--secure", "--max_threads",
                "@pom.xml",
                "\"quoted\"", "${sys:user.name}")) {
            SqlOptions options = parse(List.of("-q", value, "--query=" + value, "--param_a", value,
                    "--param_b=" + value));
            assertThat(options.statements()).containsExactly(value, value);
            assertThat(options.parameters()).isEqualTo(Map.of("param_a", value, "param_b", value));
        }
        assertThat(parse(List.of("--echo", "@pom.xml")).statements()).containsExactly("@pom.xml");
    }

    @Test
    void settingsHaveTheirCanonicalValue() {
        assertThat(parse(List.of("--wait_end_of_query=true", "--param_a=1")).parameters())
                .isEqualTo(Map.of("wait_end_of_query", "1", "param_a", "1"));
    }

    @Test
    void refusesWhatItCannotObey() {
        refused("--port needs a value", "--port");
        refused("--port is 'x', but must be from 1 to 65535", "--port", "x");
        refused("--port is '65536'", "--port=65536");
        refused("Unknown option --max_blok_size; did you mean --max_block_size", "--max_blok_size=1");
        refused("--progress is 'maybe'", "--progress=maybe");
        refused("--secure contradicts --no-secure", "-s", "--no-secure");
        refused("Unknown option -x", "-x");
        refused("--name must follow --external", "--name=n");
        refused("--external must be followed", "--external", "--file=a");
        refused("Standard input can be", "--external", "--file=-", "--types=UInt8");
        refused("with one host", "clickhouse://a,b");
        refused("percent-encoding", "clickhouse://u:100%@h");
        refused("There are 2 statements", "SELECT", "1");
        refused("a statement and a --file", "SELECT 1", "--file=a");
        refused("Option --max_block_size: ", "--max_block_size=many");
    }

    @Test
    void aSwitchThatIsGivenAsOffIsOff() {
        SqlOptions plain = parse(List.of("--secure=0", "--ask-password=0"));
        assertThat(plain).isEqualTo(parse(List.of()));
        assertThat(parse(List.of("--secure", "--accept-invalid-certificate=0")))
                .isEqualTo(parse(List.of("--secure")));
    }

    @Test
    void neverPrintsThePassword() {
        assertThat(parse(List.of("--password=s3cret")).toString()).doesNotContain("s3cret");
        for (String left : List.of("--password", "--password --user bob", "--password -d db", "--ask-password")) {
            assertThat(parse(List.of(left.split(" "))).password().isAsked()).as(left).isTrue();
        }
        assertThat(parse(List.of("--password", "-x")).password().text()).hasValue("-x");
        assertThat(parse(List.of("--password", "-secret")).password().text()).hasValue("-secret");
        assertThatThrownBy(() -> parse(List.of("--pasword=s3cret"))).hasMessageNotContaining("s3cret");
    }

    @Test
    void optionsWinOverAConnectionStringAFileAndTheEnvironment(@TempDir Path dir) throws IOException {
        Map<String, String> environment = Map.of("CLICKHOUSE_HOST", "e", "CLICKHOUSE_USER", "eve");
        Path file = Files.writeString(dir.resolve("c.xml"),
                "<config><host>f</host><secure>true</secure><max_threads>3</max_threads></config>");
        List<String> all = List.of("--config-file=" + file, "clickhouse://ann:a+%40@[::1]:9/db", "--host=o");
        assertThat(IntStream.rangeClosed(0, 3)
                .mapToObj(count -> SqlOptions.parse(all.subList(0, count), environment))
                .map(o -> o.user() + "@" + o.host() + ":" + o.port()))
                .containsExactly("eve@e:8123", "eve@f:8443", "ann@::1:9", "ann@o:9");
        assertThat(parse(all).password().text()).hasValue("a+@");
        assertThat(parse(all).parameters()).containsEntry("max_threads", "3");
        assertThat(parse(List.of(all.getFirst(), "--no-secure")).tls().isSecure()).isFalse();
        refused("The key hots", "-C", Files.writeString(dir.resolve("c.yaml"), "hots: a").toString());
    }

    private static void refused(String message, String... arguments) {
        assertThatThrownBy(() -> parse(List.of(arguments))).isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    /** Without an environment. */
    private static SqlOptions parse(List<String> arguments) {
        return SqlOptions.parse(arguments, Map.of());
    }
}

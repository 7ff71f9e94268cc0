package io.millrace.client.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.http.FakeQueryService;
import io.millrace.server.http.HttpServerFixture;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An interactive session at a simulated terminal. */
final class SqlShellIT {
    private final HttpServerFixture fixture = new HttpServerFixture();
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    @TempDir
    private Path home;
    private String terminalType = Terminal.TYPE_DUMB;

    @AfterEach
    void stop() {
        fixture.close();
    }

    private String type(String keys) throws Exception {
        SqlOptions options = SqlOptions.parse(
                List.of("--port", Integer.toString(fixture.server.port()), "-f", "CSV", "--progress=off"), Map.of());
        try (Terminal terminal = new DumbTerminal("test", terminalType,
                new ByteArrayInputStream(keys.getBytes(StandardCharsets.UTF_8)), screen, StandardCharsets.UTF_8);
                SqlConnection connection = new SqlConnection(options, "")) {
            SqlShell shell = new SqlShell(options, connection, terminal, home.resolve("history"));
            assertThat(shell.run()).isZero();
            shell.close();
        }
        return screen.toString(StandardCharsets.UTF_8).replace("\r\n", "\n");
    }

    private List<String> texts() {
        return fixture.queries.asked.stream().map(FakeQueryService.Asked::text).toList();
    }

    @Test
    void runsAStatementWhenItEndsHoweverManyLinesItHas() throws Exception {
        String shown = type("SELECT 1,\n';'\n;\nSELECT 2; SELECT 3;\nexit\n");
        assertThat(texts()).containsExactly("SELECT 1,\n';'", "SELECT 2", "SELECT 3");
        assertThat(shown).contains("1 row in set. Elapsed: ", "Bye.");
        assertThat(Files.readString(home.resolve("history"))).contains("SELECT 2; SELECT 3;");
    }

    @Test
    void theHistoryIsPrivateAndHasNoSecrets() throws Exception {
        Path history = Files.createFile(home.resolve("history"));
        Files.setPosixFilePermissions(history, PosixFilePermissions.fromString("rw-r--r--"));
        type("SELECT 1;\nALTER TABLE q MODIFY SETTING kafka_sasl_password =\n$$hunter2$$;\nSELECT 'http://me:hunter2@host';\nSELECT 2;\n");
        assertThat(Files.readString(history)).contains("SELECT 1;", "SELECT 2;").doesNotContain("hunter2");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history))).isEqualTo("rw-------");
        assertThat(PrivateHistory.defaultFile(Map.of("HOME", "/h"))).isEqualTo(Path.of("/h/.millrace_history"));
    }

    @Test
    void worksWithoutAPlaceForTheHistory() throws Exception {
        Files.createDirectory(home.resolve("history"));
        assertThat(type("SELECT 1;\n")).contains("The history is not saved", "1 row in set.");
    }

    @Test
    void tabCompletesWhatFitsAtTheCursor() throws Exception {
        Map<String, String> names = Map.of("functions", "uniqExact,evalMLMethod", "databases", "shop,logs", "tables",
                "events,users,lines",
                "tables WHERE database = 'shop'", "events,users", "tables WHERE database = 'logs'", "lines",
                "columns WHERE database = 'shop'", "price,zip code,zone",
                "columns WHERE table IN ('', 'events') AND database IN ('shop', '')", "price,zone");
        fixture.queries.behaviour = (request, text) -> FakeQueryService.rows(request,
                text.equals("SELECT currentDatabase()") ? new String[] {"shop"}
                        : Stream.ofNullable(names.get(text.replace("SELECT DISTINCT name FROM system.", "")))
                                .flatMap(list -> Stream.of(list.split(",", -1)))
                                .toArray(String[]::new));
        terminalType = "ansi";
        type("sel\t uniqe\t(pric\t) FRO\t ev\t e WHERE e.z\t;\nselect zi\t FROM lo\t.l\t;\n");
        assertThat(texts()).filteredOn(text -> text.startsWith("sel"))
                .containsExactly("select uniqExact(price) FROM events e WHERE e.zone",
                        "select `zip code` FROM logs.lines");
    }

    @Test
    void showsAnErrorAndGoesOn() throws Exception {
        fixture.queries.behaviour = (request, text) -> {
            if (text.equals("BAD")) {
                throw new UserException(ErrorCode.UNKNOWN_TABLE, "Unknown table 'x'");
            }
            return FakeQueryService.done(2);
        };
        String shown = type("BAD; SELECT 1;\nINSERT;\n");
        assertThat(texts()).containsExactly("BAD", "INSERT");
        assertThat(shown).contains("Code: 60. DB::Exception: Unknown table 'x'. (UNKNOWN_TABLE)",
                "Ok.\n\n2 rows written. Elapsed: ", "Bye.");
    }

    @Test
    void asksForTheVerticalFormat() throws Exception {
        // The fixture knows no Vertical: that it is asked for is the point.
        assertThat(type("SELECT 1\\G\n")).contains("Code: 73. DB::Exception: Unknown format Vertical");
        assertThat(texts()).containsExactly("SELECT 1");
    }
}

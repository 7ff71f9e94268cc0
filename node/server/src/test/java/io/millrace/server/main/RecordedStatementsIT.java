package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.StatementRecords.Step;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Statements with tables, on a whole node, against what they must answer; {@link StatementRecords} tells the form of the
 * files in {@code statements/}. Each case has a database and a session of its own.
 */
final class RecordedStatementsIT {
    /** {@code -Dstatements=ttl.*} runs only some files. */
    private static final String ONLY_FILES = System.getProperty("statements", ".*");
    private static final Pattern CODE = Pattern.compile("Code: (\\d+)\\.");

    @TempDir
    private static Path dir;

    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir.resolve("data"),
                "user_files_path: " + Path.of(RecordedStatementsIT.class.getResource("user_files").toURI()));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @TestFactory
    Stream<DynamicTest> answersAsRecorded() throws Exception {
        List<DynamicTest> tests = new ArrayList<>();
        Path files = Path.of(RecordedStatementsIT.class.getResource("statements").toURI());
        try (Stream<Path> all = Files.list(files).filter(file -> file.getFileName().toString().matches(ONLY_FILES))) {
            for (Path file : all.sorted().toList()) {
                for (StatementRecords.Case recorded : StatementRecords.read(file)) {
                    String database = "case" + tests.size();
                    tests.add(DynamicTest.dynamicTest(file.getFileName() + ": " + recorded.name(),
                            () -> check(database, recorded)));
                }
            }
        }
        assertThat(tests).isNotEmpty();
        return tests.stream();
    }

    private static void check(String database, StatementRecords.Case recorded) throws Exception {
        assertThat(answer("default", "CREATE DATABASE " + database)).isEmpty();
        for (Step step : recorded.steps()) {
            Optional<String> refusal = step.lines().stream().filter(line -> line.startsWith("  !! ")).findFirst();
            List<String> answer = answer(database, step.statement());
            if (refusal.isPresent()) {
                assertRefused(step.statement(), refusal.get().substring("  !! ".length()), answer);
            } else {
                assertThat(answer).as(step.statement()).isEqualTo(step.lines());
            }
        }
        assertThat(answer("default", "DROP DATABASE " + database)).isEmpty();
    }

    private static void assertRefused(String statement, String expected, List<String> answer) {
        String message = String.join("\n", answer);
        Matcher code = CODE.matcher(message);
        assertThat(code.find()).as("%s is refused, but came %s", statement, message).isTrue();
        String[] codeAndText = expected.split(" ", 2);
        assertThat(code.group(1)).as("%s: %s", statement, message).isEqualTo(codeAndText[0]);
        if (codeAndText.length == 2) {
            assertThat(message).as(statement).contains(codeAndText[1]);
        }
    }

    /** The answer's lines, marked as rows or as refusal. */
    private static List<String> answer(String database, String statement) throws IOException, InterruptedException {
        HttpResponse<String> response = node.send("database=" + database + "&session_id=" + database, statement);
        String mark = response.statusCode() == 200 ? "  => " : "  !! ";
        return response.body().lines().map(line -> mark + line).toList();
    }
}

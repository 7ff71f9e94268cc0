package io.millrace.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

class CommandLineTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Command(name = "./jmh/example", description = "An example.")
    private static final class Example implements Arguments.Checked {
        @Option(names = "--nodes", paramLabel = "N", description = "how many")
        @Within(least = 1, most = 9)
        int nodes = 3;
        @Option(names = "--events")
        @Within(least = 0, most = Long.MAX_VALUE)
        long events;
        @Option(names = "--keep")
        Path keep;
        @Option(names = "--jvm")
        List<String> jvm;
        @Option(names = "--exit")
        boolean exit;

        @Override
        public void check(ParseResult given) {
            if (nodes == 9) {
                Arguments.demandAbsent(given, "is of no use; leave it out", "--events", "--exit");
            }
        }
    }

    private static Example parse(String... args) {
        return Arguments.read(new Example(), args);
    }

    private int run(Tool.Body<Example> body, String... args) {
        return Tool.run(new Example(), args, new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8), body);
    }

    @Test
    void readsBothSpellingsOfAValueAndTakesTheLast() {
        Example options = parse("--nodes", "4", "--nodes", "5", "--events=20k", "--exit", "--exit");
        assertThat(options.nodes).isEqualTo(5);
        assertThat(options.events).isEqualTo(20_000);
        assertThat(options.exit).isTrue();
        assertThat(options.keep).isNull();
        assertThat(parse().nodes).isEqualTo(3);
    }

    @Test
    void aValueMayBeginWithADashOrAnAtSign() {
        assertThat(parse("--jvm", "-Xss1m", "--jvm=--exit", "--jvm", "@pom.xml", "--jvm=").jvm).containsExactly(
                "-Xss1m",
                "--exit", "@pom.xml", "");
    }

    @Test
    void numbersMayHaveSeparatorsAndSuffixes() {
        assertThat(parse("--events", "1_000_000").events).isEqualTo(1_000_000);
        assertThat(parse("--events", "1,500").events).isEqualTo(1_500);
        assertThat(parse("--events", "2m").events).isEqualTo(2_000_000);
    }

    @Test
    void saysWhatIsWrongWithAnOption() {
        assertThatThrownBy(() -> parse("--event", "3")).isInstanceOf(UsageException.class)
                .hasMessage("unknown option --event; did you mean --events?");
        assertThatThrownBy(() -> parse("--frobnicate"))
                .hasMessage("unknown option --frobnicate; there are --events, --exit, --jvm, --keep, --nodes");
        assertThatThrownBy(() -> parse("--nodes")).hasMessage("--nodes needs a value");
        assertThatThrownBy(() -> parse("--nodes", "--exit")).hasMessage("--nodes needs a value");
        assertThatThrownBy(() -> parse("--exit=yes")).hasMessage("--exit takes no value");
        assertThatThrownBy(() -> parse("3")).hasMessage("'3' is not an option; options begin with --");
        assertThatThrownBy(() -> parse("--nodes", "three"))
                .hasMessage("--nodes must be a whole number, not 'three'");
        assertThatThrownBy(() -> parse("--nodes", "0"))
                .hasMessage("--nodes must be from 1 to 9, not 0");
        assertThatThrownBy(() -> parse("--events", "99999999999999999999"))
                .hasMessage("--events must be a whole number, not '99999999999999999999'");
        assertThatThrownBy(() -> parse("--events", "9223372036854775807k"))
                .hasMessage("--events must be a whole number, not '9223372036854775807k'");
    }

    @Test
    void aWrongCommandLineEndsWithStatusTwoAndPointsToTheHelp() {
        assertThat(run(options -> 0, "--node", "3")).isEqualTo(Tool.USAGE);
        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualToNormalizingNewlines("""
                ./jmh/example: unknown option --node; did you mean --nodes?
                './jmh/example --help' explains the options.
                """);
    }

    @Test
    void refusesOptionsThatWouldHaveNoEffect() {
        assertThat(parse("--nodes", "9").nodes).isEqualTo(9);
        assertThatThrownBy(() -> parse("--nodes", "9", "--exit")).isInstanceOf(UsageException.class)
                .hasMessage("--exit is of no use; leave it out");
    }

    @Test
    void aFailureEndsWithStatusOneAndItsSentence() {
        assertThat(run(options -> {
            throw new CommandException("the broker is gone");
        })).isEqualTo(Tool.FAILED);
        assertThat(run(options -> {
            throw new IOException("disk full");
        })).isEqualTo(Tool.FAILED);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("./jmh/example: the broker is gone")
                .contains("disk full");
    }

    @Test
    void helpWinsOverEverythingElse() {
        assertThat(run(options -> 9, "--nonsense", "--help")).isEqualTo(Tool.OK);
        assertThat(run(options -> 9, "-h")).isEqualTo(Tool.OK);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("./jmh/example")
                .contains("--nodes N", "how many (3)");
    }

    @Test
    void theBodysStatusIsTheCommands() {
        assertThat(run(options -> options.nodes, "--nodes=7")).isEqualTo(7);
    }
}

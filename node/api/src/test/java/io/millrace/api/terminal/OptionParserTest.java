package io.millrace.api.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.CommandLine.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OptionParserTest {
    private final OptionParser parser = new OptionParser(Set.of("secure"), Set.of("query", "password"))
            .aliases(Map.of("-q", "--query"))
            .alsoValued(name -> name.startsWith("param_"))
            .optionalValues("password")
            .freeText();

    @Test
    void readsBackWhatWasWrittenInAnyForm() {
        List<String> values = List.of("", "-", "-5", "-q", "a=b", "-- comment", "--secure", "@file", "two words");
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            List<String> args = new ArrayList<>();
            List<Option> options = new ArrayList<>();
            List<String> words = new ArrayList<>();
            for (int left = random.nextInt(6); left > 0; left--) {
                String name = random.nextBoolean() ? "query" : "param_" + left;
                String value = values.get(random.nextInt(values.size()));
                options.add(new Option(name, Optional.of(value)));
                args.addAll(random.nextBoolean() ? List.of("--" + name + "=" + value)
                        : List.of(name.equals("query") ? "-q" : "--" + name, value));
                if (random.nextBoolean()) {
                    args.add("--secure");
                    options.add(new Option("secure", Optional.empty()));
                }
                if (random.nextBoolean()) {
                    args.add("word" + left);
                    words.add("word" + left);
                }
            }
            assertThat(parser.parse(args.toArray(String[]::new))).as("%s", args)
                    .isEqualTo(new CommandLine(options, words));
        }
    }

    @Test
    void anOptionalValueIsNotTakenFromTheNextOption() {
        assertThat(parser.parse("--password", "-q", "x").options().getFirst().value()).isEmpty();
        assertThat(parser.parse("--password=").options().getFirst().value()).hasValue("");
        assertThat(parser.parse("--password", "-x").text("password")).isEqualTo("-x");
    }

    @Test
    void aFlagTakesAValueOnlyWhereThatIsAllowed() {
        assertThatThrownBy(() -> parser.parse("--secure=1")).hasMessage("--secure takes no value");
        assertThat(parser.flagValues().parse("--secure=1").has("secure")).isTrue();
    }

    @Test
    void neverShowsAValue() {
        assertThat(parser.parse("--password=s3cret").toString()).doesNotContain("s3cret");
        assertThatThrownBy(() -> parser.parse("--pasword=s3cret"))
                .hasMessage("unknown option --pasword; did you mean --password?");
    }
}

package io.millrace.folders.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FolderFilesTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 500);
    private static final List<String> PIECES = List.of("'", "\"", "`", "\\", ";", "--", "/*", "*/", "\n", "${v}", "$1",
            ")", " ", "a", "é", "😀");
    private static final List<String> GAPS = List.of(" ", "\n", "\t", "\n\n  ", " /* é; ${missing} */ ",
            " -- 😀; 'it\n");

    private final Random random = new Random(SEED);

    private static FolderFiles read(String text, Map<String, String> variables) {
        return FolderFiles.read(new TreeMap<>(Map.of("a.sql", text)), variables, "db");
    }

    private static Declaration only(String text, Map<String, String> variables) {
        FolderFiles files = read(text, variables);
        assertThat(files.mistakes()).as(text).isEmpty();
        assertThat(files.declarations()).as(text).hasSize(1);
        return files.declarations().values().iterator().next();
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String anyValue() {
        return Stream.generate(() -> any(PIECES)).limit(1 + random.nextInt(8)).collect(Collectors.joining());
    }

    @Test
    void aTestKeepsNoAddressOfTheFiles() {
        FolderFiles files = new StandIns("here:1", "http://here").in(read("""
                CREATE TABLE queue (a UInt8) ENGINE = Kafka SETTINGS kafka_broker_list = 'prod:9092', kafka_topic_list = 't';
                CREATE TABLE copy AS queue SETTINGS kafka_broker_list = 'prod:9092';
                CREATE DATABASE shop ENGINE = Debezium('prod:9092', 'shop.*') SETTINGS kafka_mirror_lake = 's3://prod/lake';
                CREATE TABLE sampled ORDER BY tuple() EMPTY AS SELECT * FROM kafkaSample('prod:9092', 't');
                """, Map.of()));
        assertThat(files.declarations().values()).hasSize(3)
                .noneMatch(declared -> SqlText.format(declared.statement()).contains("prod"));
        assertThat(files.mistakes()).singleElement().extracting(Mistake::place).hasToString("a.sql:4:1");
    }

    @Test
    void aValueInQuotesStaysText() {
        for (int round = 0; round < ROUNDS; round++) {
            String value = anyValue();
            String quote = any(List.of("`", "\""));

            Declaration table = only(
                    "CREATE TABLE " + quote + "${v}" + quote + " (a UInt8) ORDER BY a COMMENT '<${v}>$${v}'",
                    Map.of("v", value));

            assertThat(table.object().name().name()).as("seed %d", SEED).isEqualTo(value);
            assertThat(((DdlStatement.CreateTable) table.statement()).comment()).as("seed %d", SEED)
                    .isEqualTo("<" + value + ">${v}");
        }
    }

    @Test
    void aValueWithoutQuotesMustBeANameOrANumber() {
        String text = "CREATE TABLE ${v} (a UInt8) ORDER BY a";

        assertThat(only(text, Map.of("v", "other.t")).object()).hasToString("other.t");
        assertThat(read(text, Map.of("v", "t (a UInt8); CREATE TABLE u")).mistakes()).singleElement()
                .extracting(Mistake::place)
                .hasToString("a.sql:1:14");
    }

    @Test
    void aSyntaxErrorHasItsPlaceInTheFileWhateverComesBeforeIt() {
        for (int round = 0; round < ROUNDS; round++) {
            String before = Stream
                    .of("CREATE VIEW first AS SELECT '${v}' ; CREATE VIEW second AS SELECT 'é${v}' , 1 +".split(" ",
                            -1))
                    .map(word -> word + any(GAPS))
                    .collect(Collectors.joining());

            FolderFiles files = read(before + ") ; CREATE VIEW third AS SELECT 3", Map.of("v", anyValue()));

            assertThat(files.mistakes()).as("seed %d: %s", SEED, before)
                    .singleElement()
                    .extracting(Mistake::place)
                    .isEqualTo(new Place("a.sql", before.split("\n", -1).length,
                            before.length() - before.lastIndexOf('\n')));
            assertThat(files.declarations().keySet()).map(ObjectName::toString).containsExactly("db.first", "db.third");
        }
    }

    @Test
    void anyTextGivesDeclarationsOrMistakes() {
        List<String> words = Stream
                .concat(PIECES.stream(),
                        Stream.of("CREATE TABLE t ", "(a UInt8", ",", "-- renamed from b\n", " ORDER BY a", "${w}",
                                "$$"))
                .toList();
        for (int round = 0; round < 10 * ROUNDS; round++) {
            String text = Stream.generate(() -> any(words)).limit(random.nextInt(12)).collect(Collectors.joining());

            assertThat(read(text, Map.of("v", anyValue())).mistakes()).as("seed %d: %s", SEED, text)
                    .allSatisfy(
                            mistake -> assertThat(mistake.place().line()).isBetween(1, text.split("\n", -1).length));
        }
    }

    @Test
    void aCommentRenamesTheColumnOfItsLineOrOfTheNext() {
        Directives directives = only("""
                -- renamed from former
                CREATE TABLE t (
                    a Tuple(x UInt8, y UInt8), -- renamed from old_a
                    -- renamed from `old b`
                    `new b` UInt8,
                    c UInt8
                    , d UInt8 -- Renamed from: old_d
                ) ORDER BY c; -- compare: no
                """, Map.of()).directives();

        assertThat(directives).isEqualTo(
                new Directives(Directives.History.UNSAID, false, Optional.of(QualifiedName.of("db", "former")),
                        Map.of("a", "old_a", "new b", "old b", "d", "old_d")));
    }

    @Test
    void aMisplacedOrMisspeltCommentIsAMistake() {
        assertThat(read("""
                -- history: keep
                CREATE TABLE t (a UInt8) ORDER BY a;
                  -- history: kept
                CREATE MATERIALIZED VIEW v TO t AS SELECT a FROM u;
                """, Map.of()).mistakes()).map(mistake -> mistake.place().toString())
                .containsExactly("a.sql:1:1", "a.sql:3:3");
    }

    @Test
    void textAfterTheWordOrNameOfACommentIsAMistake() {
        String view = "\nCREATE MATERIALIZED VIEW v TO t AS SELECT a FROM u";
        for (String comment : List.of("-- history: none (old rows are wrong)", "--History : keep.", "-- history:",
                "-- compare: no -- the key is coarser", "-- renamed from w in May", "-- renamed from: `w x`, once")) {
            assertThat(read(comment + view, Map.of()).mistakes()).as(comment).singleElement().satisfies(mistake -> {
                assertThat(mistake.place()).hasToString("a.sql:1:1");
                assertThat(mistake.error().code()).isEqualTo(ErrorCode.SYNTAX_ERROR);
                assertThat(mistake.error()).hasMessageContaining("nothing may follow");
            });
        }
        assertThat(only("-- history of orders: see the wiki\n-- It was renamed from w in May." + view, Map.of())
                .directives()).isEqualTo(Directives.NONE);
    }
}

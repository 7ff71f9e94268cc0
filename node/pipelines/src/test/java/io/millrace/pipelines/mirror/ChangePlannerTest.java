package io.millrace.pipelines.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.debezium.SourceLayout.SourceColumn;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.values.type.DataType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChangePlannerTest {
    private static final ChangePosition AT = new ChangePosition(9, 0, 9, 0, 9);

    /** As {@code "id Int32; a String"}. The key is the first column. */
    private static SourceLayout layout(String columns) {
        List<SourceColumn> parsed = Stream.of(columns.split("; ", -1))
                .map(column -> column.split(" ", 2))
                .map(words -> new SourceColumn(words[0], words[1]))
                .toList();
        return new SourceLayout(parsed, List.of(parsed.getFirst().name()), true, false);
    }

    private static Map<String, DataType> columnsOf(SourceLayout layout) {
        Map<String, DataType> columns = new LinkedHashMap<>();
        layout.columns()
                .forEach(column -> columns.put(column.name(),
                        layout.key().contains(column.name()) ? MirrorTypes.ofKey(column.parsedType())
                                : column.parsedType()));
        return columns;
    }

    /** What it logs, or the answers that it offers when the given ones have run out. */
    private static String follow(SourceLayout before, Map<String, DataType> columns, SourceEvent.NewLayout event,
            List<String> answers) {
        MirrorSettings now = new ChangePlanner(new MirrorSettings(SourceHistory.of(before), MirrorState.NEW), columns,
                AT).after(event, Set.of());
        for (String answer : answers) {
            now = new ChangePlanner(now.with(now.state().answered(now.state().question().find(answer).orElseThrow())),
                    columns, AT).after(event, Set.of());
        }
        Question question = now.state().question();
        if (question != null) {
            return question.answers().stream().map(Answer::text).collect(Collectors.joining(" / ", "? ", ""));
        }
        assertThat(now.history().layout()).isEqualTo(event.layout());
        assertThat(now.history().isHeld()).isEqualTo(now.state().plan() != null);
        return now.state().plan() == null ? "nothing" : now.state().log().getLast().text();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id Int32                    | id Int64                              |                  | nothing
            id Int32; a Int64           | id Int32; a Int32                     |                  | nothing
            id Int32                    | id String                             |                  | Converted id to String
            id Int32; a Int32           | id Int32; a Nullable(Int64)           |                  | Converted a to Nullable(Int64)
            id Int32; a Decimal(10, 2)  | id Int32; a Decimal(10, 4)            |                  | Converted a to Decimal(12, 4)
            id Int32; a Date32          | id Int32; a DateTime64(6, 'UTC')      |                  | Converted a to DateTime64(6, 'UTC')
            id Int32; a Int32           | id Int32                              |                  | Dropped a
            id Int32                    | id Int32; a Nullable(Date32)          |                  | Added a Nullable(Date32)
            id Int32; a Decimal(10, 4)  | id Int32; a Decimal(10, 2)            |                  | ? convert a to Decimal(10, 2) / convert a to Decimal(12, 4) / drop a
            id Int32; a Int64           | id Int32; a Float64                   |                  | ? convert a to Float64 / convert a to String / drop a
            id Int32; a String          | id Int32; a Nullable(Int32)           | drop a           | Dropped a; added a Nullable(Int32)
            id Int32; a String          | id Int32; a Int32                     | convert a to Int8| Converted a to Int8
            id Int32                    | id Int32; a Int32                     |                  | ? fill a with 0 / fill a with NULL
            id Int32                    | id Int32; a Int32                     | fill a with NULL | Added a Nullable(Int32)
            id Int32; a Int32           | id Int32; b Int32; c Nullable(String) |                  | ? rename a to b / rename a to c / drop a
            id Int32; a Int32           | id Int32; b Int64; c Nullable(String) | rename a to b    | Renamed a to b; converted b to Int64; added c Nullable(String)
            id Int32; a Int32; b Int32  | id Int32; b Int32; a Int32            |                  | ? keep a / drop a
            id Int32; a Int32; b Int32  | id Int32; b Int32; a Int32            | keep a           | The columns have another order
            id Int32; a Int32           | id Int32; b Int32; a Nullable(Int32)  | rename a to b    | Renamed a to b; added a Nullable(Int32)
            id Int32                    | code String                           | drop id          | ? delete the rows without code
            """)
    void followsWhatTheMessagesTellAndAsksTheRest(String before, String after, @Nullable String answer,
            String expected) {
        assertThat(follow(layout(before), columnsOf(layout(before)), new SourceEvent.NewLayout(layout(after), Map.of()),
                Stream.ofNullable(answer).toList())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id Int32; a Int32; a_new Int32 | id Int32; a Int32                            | drop a, rename a_new to a    | Dropped a; renamed a_new to a
            id Int32; a Int32; a_new Int32 | id Int32; a Int32                            | keep a                       | Dropped a_new
            id Int32; a Int32; b Int64     | id Int32; a Int64                            | drop a, rename b to a        | Dropped a; renamed b to a
            id Int32; a Int8; b Int8       | id Int32; c Int8; d Int8; a Int8; b Int8     | rename a to c, rename b to d | ? fill a with 0 / fill a with NULL
            """)
    void asksWhereAColumnMayHaveTakenTheNameOfAnother(String before, String after, String answers, String expected) {
        assertThat(follow(layout(before), columnsOf(layout(before)), new SourceEvent.NewLayout(layout(after), Map.of()),
                List.of(answers.split(", ", -1)))).isEqualTo(expected);
    }

    @Test
    void anOrdinaryDropAsksNothing() {
        SourceLayout before = layout("id Int32; a Int32; tmp Int32");
        assertThat(follow(before, columnsOf(before), new SourceEvent.NewLayout(layout("id Int32; a Int32"), Map.of()),
                List.of())).isEqualTo("Dropped tmp");
    }

    @Test
    void asksWhenAFirstSchemaGivesStoredValuesAnotherMeaning() {
        SourceLayout guessed = new SourceLayout(layout("id Int64; day Int64").columns(), List.of("id"), false, false);
        assertThat(follow(guessed, columnsOf(guessed),
                new SourceEvent.NewLayout(layout("id Int32; day Date32"), Map.of()), List.of()))
                .startsWith("? convert day to Date32");
    }

    @Test
    void rowsThatAnAnswerHasDeletedAreNotReadAgain() {
        SourceLayout before = layout("id Int32");
        MirrorState answered = MirrorState.NEW.answered(new Answer(Answer.Kind.DROP, "id", ""))
                .answered(new Answer(Answer.Kind.DELETE_ROWS, "code", ""));
        ChangePosition removedUpTo = new ChangePlanner(new MirrorSettings(SourceHistory.of(before), answered),
                columnsOf(before), AT)
                .after(new SourceEvent.NewLayout(layout("code String"), Map.of()), Set.of())
                .history()
                .truncatedAt();
        assertThat(removedUpTo).isStrictlyBetween(new ChangePosition(9, 0, 8, 5, 9), AT);
        assertThat(AT.isSameInLog(removedUpTo)).isFalse();
    }

    @Test
    void onlyAConstantDefaultReachesOlderRowsUnasked() {
        SourceLayout before = layout("id Int32");
        SourceLayout after = layout("id Int32; a Nullable(Int32)");

        assertThat(follow(before, columnsOf(before),
                new SourceEvent.NewLayout(after, Map.of("a", new SourceEvent.Default("7", true))), List.of()))
                .isEqualTo("Added a Nullable(Int32) with '7' in older rows");
        assertThat(follow(before, columnsOf(before),
                new SourceEvent.NewLayout(after, Map.of("a", new SourceEvent.Default("0", false))), List.of()))
                .isEqualTo("? fill a with 0 / fill a with NULL");
    }

    @Test
    void theColumnsThatTheUserHasChosenStay() {
        SourceLayout before = layout("id Int32; secret String; ref String");
        Map<String, DataType> chosen = new LinkedHashMap<>(columnsOf(layout("id Int32; ref UUID")));

        assertThat(follow(before, chosen,
                new SourceEvent.NewLayout(layout("id Int32; hidden String; ref String"), Map.of()),
                List.of("rename secret to hidden"))).isEqualTo("nothing");
    }

    @Test
    void theStoredStateKeepsItsText() {
        Answer answer = new Answer(Answer.Kind.RENAME, "a", "b");
        MirrorState state = new MirrorState(MirrorState.Snapshot.COMPLETE, 1, new Question("q", List.of(answer)),
                List.of(answer), 2,
                new TablePlan(2, "d", List.of(new TablePlan.PlannedColumn("n", "Int8", "o", true, "7")), List.of("x")),
                List.of(new MirrorState.LogLine(3, "t")), 0);
        String text = """
                {"snapshot":"COMPLETE","missingRows":1,"question":{"text":"q","answers":[{"kind":"RENAME","column":"a","value":"b"}]},\
                "answers":[{"kind":"RENAME","column":"a","value":"b"}],"planCount":2,"plan":{"number":2,"deletion":"d",\
                "columns":[{"name":"n","type":"Int8","origin":"o","isRetyped":true,"defaultText":"7"}],"dropped":["x"]},\
                "log":[{"timeMs":3,"text":"t"}]}""";

        assertThat(SettingJson.text(state)).isEqualTo(text);
        assertThat(SettingJson.parse("s", text, MirrorState.class)).isEqualTo(state);
        assertThat(SettingJson.text(state.withGapCount(4))).endsWith("}],\"gapCount\":4}");
    }

    @Test
    void theStoredNotesKeepTheirText() {
        SourceNotes notes = SourceNotes.NONE.withTable("s.t")
                .withUnsent(List.of("a"))
                .with(SourceNotes.Flag.ONE_TABLE, true)
                .doubting(new SourceNotes.Doubt("d", true))
                .withSnapshotFrom(1)
                .withLastMark(2)
                .truncated(1, AT);
        String text = """
                {"tables":["s.t"],"unsent":["a"],"flags":["ONE_TABLE"],"doubts":[{"text":"d","isOwed":true}],\
                "times":{"fromMs":1,"lastMarkMs":2},"truncatedAt":{"1":{"timeMs":9,"place":9,"sourceTimeMs":9}}}""";

        assertThat(SettingJson.text(notes)).isEqualTo(text);
        assertThat(SettingJson.parse("s", text, SourceNotes.class)).isEqualTo(notes);
        assertThat(SettingJson.text(SourceHistory.of(layout("id Int32")))).as("what release 0.4 must read")
                .doesNotContain("notes");
    }
}

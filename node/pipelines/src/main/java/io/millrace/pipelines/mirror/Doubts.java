package io.millrace.pipelines.mirror;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.formats.debezium.SourceNotes.Doubt;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reasons why a mirror that goes on may differ from its source, and the answers that it takes meanwhile. Pure. */
public final class Doubts {
    private static final String UNTIL_SNAPSHOT = " Only a new snapshot is sure to make the rows equal.";

    static final Doubt REPEATED_ROWS = new Doubt(
            "The source table has no key, and a new snapshot has sent its rows again."
                    + " The mirror has them once more, with " + ChangeColumns.OPERATION + " = 'r'.",
            false);

    private Doubts() {}

    static Doubt owed(String why) {
        return new Doubt(why + UNTIL_SNAPSHOT, true);
    }

    private static Doubt unsent(String column) {
        return new Doubt("Column " + column
                + " has come only in snapshots, so changed rows have NULL in it. It is a generated column, or the source has dropped it.",
                false);
    }

    /**
     * Returns the notes after a schema change.
     *
     * @param newlyUnsent the columns that are kept from now on, although only snapshots have them
     */
    static SourceNotes afterChange(SourceNotes before, List<Answer> answers, SourceLayout layout,
            List<String> newlyUnsent) {
        SourceNotes notes = before.withUnsent(before.unsent().stream().filter(layout.names()::contains).toList());
        for (String column : before.unsent()) {
            notes = layout.column(column).isEmpty() ? notes.withoutDoubts(unsent(column)::equals)
                    : newlyUnsent.contains(column) ? notes.doubting(unsent(column)) : notes;
        }
        if (answers.stream().anyMatch(answer -> answer.kind() == Answer.Kind.USE_KEY)) {
            notes = notes.withoutDoubts(Set.of(SourceNotes.NO_KEY, REPEATED_ROWS)::contains);
        }
        for (Answer answer : answers) {
            notes = reasonAfter(answer, layout).map(Doubts::owed).map(notes::doubting).orElse(notes);
        }
        return notes;
    }

    private static Optional<String> reasonAfter(Answer answer, SourceLayout layout) {
        return Optional.ofNullable(switch (answer.kind()) {
            case RETYPE -> "The source has converted column " + answer.column() + " without sending its rows.";
            case FILL, FILL_WITH_NULL ->
                "The source has filled column " + answer.column() + " without sending its rows.";
            case DROP -> layout.column(answer.column()).isPresent()
                    ? "Older rows have lost their values in column " + answer.column() + "."
                    : null;
            case DELETE_ROWS -> "The rows without " + answer.column() + " were deleted.";
            case USE_KEY -> "The rows were made from a log, which does not show an update of their key.";
            case RENAME, KEEP_LOG, SET_ASIDE, ONE_TABLE, ACCEPT -> null;
        });
    }

    /** Returns the answers that a mirror takes without having asked. */
    static List<Answer> possible(SourceNotes notes) {
        return Stream.of(notes.unsent().stream().map(column -> new Answer(Answer.Kind.DROP, column, "")),
                Stream.of(new Answer(Answer.Kind.ONE_TABLE, "", "")).filter(_ -> notes.hasSeveralTables()),
                Stream.of(new Answer(Answer.Kind.ACCEPT, "", "")).filter(_ -> !notes.doubts().isEmpty()))
                .flatMap(each -> each)
                .toList();
    }

    /** Returns the doubts as one text, with the answers that settle some of them. It is empty if there are none. */
    public static Optional<Question> of(SourceNotes notes) {
        return Optional.of(new Question(notes.doubts().stream().map(Doubt::text).collect(Collectors.joining(" ")),
                possible(notes).stream()
                        .filter(answer -> answer.kind() != Answer.Kind.DROP
                                || notes.doubts().contains(unsent(answer.column())))
                        .toList()))
                .filter(_ -> !notes.doubts().isEmpty());
    }

    /** The question of a mirror whose topic partition waits, because a change would overwrite a row of another source table. */
    public static Question ofOverwriting(SourceNotes notes) {
        return new Question("The topic has changes of " + String.join(", ", notes.tables())
                + ", and one would overwrite a row of another table."
                + " If they are different tables, let the connector give each a topic or a key of its own, and mirror them anew. Or are they one table?",
                List.of(new Answer(Answer.Kind.ONE_TABLE, "", "")));
    }
}

package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A question that a mirror (a copy of a source table) asks the user when its messages do not tell what has happened to the source, with the
 * answers that it offers. The text has names and types of columns, but never a value from a row.
 */
public record Question(String text, List<Answer> answers) {
    public Question {
        answers = List.copyOf(answers);
    }

    /**
     * Finds the offered answer that a user's text means, or returns empty if there is none. If the question offers to convert a column to
     * some type or to fill it with some value, the user may name any other instead. A value may stand in single quotes.
     */
    Optional<Answer> find(String given) {
        return answers.stream()
                .filter(answer -> answer.text().equals(given))
                .findFirst()
                .or(() -> varied(Answer.Kind.RETYPE, Answer::retypePrefix, given, type -> DataTypes.parse(type).text()))
                .or(() -> varied(Answer.Kind.FILL, Answer::fillPrefix, given, value -> value.matches("(?s)'.*'")
                        ? value.substring(1, value.length() - 1).replace("''", "'")
                        : value).filter(fill -> !given.equals(Answer.fillPrefix(fill.column()) + "NULL")));
    }

    private Optional<Answer> varied(Answer.Kind kind, UnaryOperator<String> prefix, String given,
            UnaryOperator<String> value) {
        return answers.stream()
                .filter(answer -> answer.kind() == kind)
                .map(Answer::column)
                .filter(column -> given.startsWith(prefix.apply(column)))
                .findFirst()
                .map(column -> new Answer(kind, column, value.apply(given.substring(prefix.apply(column).length()))));
    }

    public List<String> statements(QualifiedName table) {
        return answers.stream()
                .map(answer -> "SYSTEM ANSWER MIRROR " + SqlText.name(table) + " " + SqlText.string(answer.text()))
                .toList();
    }
}

package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import java.util.List;
import java.util.Optional;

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
     * some type, the user may name any other type instead.
     */
    Optional<Answer> find(String given) {
        return answers.stream()
                .filter(answer -> answer.text().equals(given))
                .findFirst()
                .or(() -> answers.stream()
                        .filter(answer -> answer.kind() == Answer.Kind.RETYPE)
                        .map(Answer::column)
                        .filter(column -> given.startsWith(Answer.retypePrefix(column)))
                        .findFirst()
                        .map(column -> new Answer(Answer.Kind.RETYPE, column,
                                DataTypes.parse(given.substring(Answer.retypePrefix(column).length())).text())));
    }

    public List<String> statements(QualifiedName table) {
        return answers.stream()
                .map(answer -> "SYSTEM ANSWER MIRROR " + SqlText.name(table) + " " + SqlText.string(answer.text()))
                .toList();
    }
}

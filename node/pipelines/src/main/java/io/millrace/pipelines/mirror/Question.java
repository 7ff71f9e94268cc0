package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import java.util.List;
import java.util.Optional;

/** What a mirror cannot tell from its messages. Its text has names and types, but no value of a row. */
public record Question(String text, List<Answer> answers) {
    public Question {
        answers = List.copyOf(answers);
    }

    /** Where a type is offered, any other may be given. */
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

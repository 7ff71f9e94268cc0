package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the tables of a mirror must become.
 *
 * @param number   counts the plans of the mirror
 * @param deletion the condition of the rows that go first; empty for none
 * @param columns  all of the source's, in order; empty if they and the key stay as they are
 * @param dropped  the columns whose values go. A new column may have the same name
 */
public record TablePlan(long number, String deletion, List<PlannedColumn> columns, List<String> dropped) {
    /**
     * @param origin      the column that has its values now; empty for a new one
     * @param defaultText of a new column, the value of older rows; null for NULL
     */
    public record PlannedColumn(String name, String type, String origin, boolean isRetyped,
            @Nullable String defaultText) {
        /** SQL for the value of older rows in a new column. */
        Optional<String> defaultValue() {
            return Optional.ofNullable(defaultText).map(text -> cast(SqlText.string(text)));
        }

        String cast(String expression) {
            return "CAST(" + expression + ", " + SqlText.string(type) + ")";
        }

        String definition() {
            return SqlText.identifier(name) + " " + type + defaultValue().map(value -> " DEFAULT " + value).orElse("");
        }
    }

    public TablePlan {
        columns = List.copyOf(columns);
        dropped = List.copyOf(dropped);
    }

    static TablePlan deleting(long number, String condition) {
        return new TablePlan(number, condition, List.of(), List.of());
    }

    Optional<PlannedColumn> column(String name) {
        return columns.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    /** For a conversion that may fail on the stored values: all of them can be texts. */
    public Optional<Question> otherTypes() {
        List<Answer> answers = columns.stream()
                .filter(PlannedColumn::isRetyped)
                .map(column -> new Answer(Answer.Kind.RETYPE, column.name(),
                        MirrorTypes.textFor(DataTypes.parse(column.type())).text()))
                .toList();
        return Optional.of(new Question("", answers)).filter(_ -> !answers.isEmpty());
    }

    TablePlan with(Answer retype) {
        return new TablePlan(number, deletion, columns.stream()
                .map(column -> column.name().equals(retype.column())
                        ? new PlannedColumn(column.name(), retype.value(), column.origin(), true, null)
                        : column)
                .toList(), dropped);
    }
}

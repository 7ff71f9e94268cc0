package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The change that the tables of a mirror (a copy of a source table) must undergo after the source has changed: rows to delete, and columns
 * to add, rename, convert or drop. It is stored in the mirror's state before the first statement runs, so that any node can finish it after
 * a crash.
 *
 * @param number the plan's number among the plans of this mirror, counted from 1
 * @param deletion the SQL condition for the rows that are deleted first; empty if none are
 * @param columns all columns of the source after the change, in order; empty if the columns and the key stay as they are
 * @param dropped the columns whose stored values are dropped. A new column may have the same name as one of them
 */
public record TablePlan(long number, String deletion, List<PlannedColumn> columns, List<String> dropped) {
    /**
     * One column of the copy of a source table, as it will be after a planned schema change.
     *
     * @param origin the present name of the column that has its values; empty for a new column
     * @param isRetyped whether the stored values must be converted to {@code type}
     * @param defaultText for a new column, the text of the value that older rows get; null if they get NULL
     */
    public record PlannedColumn(String name, String type, String origin, boolean isRetyped,
            @Nullable String defaultText) {
        /**
         * Returns the SQL expression for the value that older rows get in a new column. The result is empty if the column has no such
         * default.
         */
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

    /**
     * Returns the choices that a user has if a planned change of a column's type fails on the stored values, as answers for SYSTEM ANSWER
     * MIRROR. For each converted column, one answer offers String (an array of strings for an array), which takes any value. The result is
     * empty if the plan converts no column.
     */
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

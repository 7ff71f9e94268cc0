package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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

    /** Whether a table that has kept every change as a row gets a key. It loses the column with the operation then. */
    boolean endsLog() {
        return dropped.contains(ChangeColumns.OPERATION);
    }

    /**
     * Returns the choices that a user has if a planned change of a column's type fails on the stored values, as answers for SYSTEM ANSWER
     * MIRROR. Each converted column can become text, which takes any value, and one outside the key can lose its values. The result is empty if the
     * plan converts no column.
     */
    public Optional<Question> otherTypes(MirrorTables mirror) {
        List<Answer> answers = new ArrayList<>();
        for (PlannedColumn column : columns.stream().filter(PlannedColumn::isRetyped).toList()) {
            DataType wanted = DataTypes.parse(column.type());
            DataType stored = mirror.queue().column(column.origin()).map(CatalogColumn::type).orElse(wanted);
            DataType text = MirrorTypes
                    .textFor(stored instanceof ArrayType == wanted instanceof ArrayType ? wanted : StringType.STRING);
            boolean isKey = mirror.history().key().contains(column.name());
            answers.add(new Answer(Answer.Kind.RETYPE, column.name(),
                    (stored.isNullable() && !isKey ? TypeTraits.asNullable(text) : text).text()));
            if (!isKey) {
                answers.add(new Answer(Answer.Kind.DROP, column.name(), ""));
            }
        }
        return Optional.of(new Question("", answers)).filter(_ -> !answers.isEmpty());
    }

    /** Returns the plan in which a column loses its stored values, and is added anew with this type. */
    TablePlan dropping(String name, DataType type) {
        return new TablePlan(number, deletion,
                columns.stream()
                        .map(column -> column.name().equals(name)
                                ? new PlannedColumn(name, TypeTraits.asNullable(type).text(), "", false, null)
                                : column)
                        .toList(),
                Stream.concat(dropped.stream(), Stream.of(column(name).orElseThrow().origin())).toList());
    }

    TablePlan with(Answer retype) {
        return new TablePlan(number, deletion, columns.stream()
                .map(column -> column.name().equals(retype.column())
                        ? new PlannedColumn(column.name(), retype.value(), column.origin(), true, null)
                        : column)
                .toList(), dropped);
    }
}

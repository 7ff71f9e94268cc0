package io.millrace.database.table.definition;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The CHECK constraints of a table. ASSUME is a promise of the user, which nobody checks. Immutable; any thread. */
public final class Constraints {

    private record Checked(DdlStatement.ConstraintDefinition written, CompiledExpressions condition) {}

    private static final int MAX_SHOWN_CHARS = 200;

    private final QualifiedName table;
    private final Supplier<QueryContext> contexts;
    private final List<Checked> checks = new ArrayList<>();

    /** @throws UserException what is wrong with a constraint */
    public Constraints(TableEntry entry, Supplier<QueryContext> contexts) {
        this.table = entry.name();
        this.contexts = contexts;
        for (DdlStatement.ConstraintDefinition constraint : entry.elements().constraints()) {
            try {
                compile(constraint, entry);
            } catch (UserException e) {
                throw e.withDetail(": in constraint " + constraint.name() + " of table " + table);
            }
        }
    }

    private void compile(DdlStatement.ConstraintDefinition constraint, TableEntry entry) {
        Schema stored = Definitions.of(entry, List.of()).storedSchema();
        CompiledExpressions condition = CompiledExpressions.compileWithDictionaries(
                List.of(new AliasColumns(entry).expand(constraint.condition(), "Constraint " + constraint.name())),
                null, stored, contexts);
        if (constraint.assume()) {
            return;
        }
        DataType type = TypeTraits.plain(condition.fields().getFirst().type());
        if (type != NumberType.UINT8 && !(type instanceof BoolType)) {
            throw new UserException(ErrorCode.UNSUPPORTED_METHOD,
                    "The condition must be UInt8 or Bool, not " + type.text());
        }
        checks.add(new Checked(constraint, condition));
    }

    /**
     * @param rows with all stored columns
     * @throws UserException VIOLATED_CONSTRAINT if a condition is anything but 1 for a row
     */
    public void check(Block rows) {
        for (Checked check : checks) {
            require(check, rows, check.condition().apply(rows).getFirst());
        }
    }

    /** Checks the conditions that read only these columns of one row. */
    public void checkConstants(Block known) {
        for (Checked check : checks) {
            check.condition().constants(known).getFirst().ifPresent(result -> require(check, known, result));
        }
    }

    private void require(Checked check, Block rows, Column conditions) {
        Column results = ColumnShapes.flat(conditions);
        ByteColumn values = (ByteColumn) ColumnShapes.withoutNulls(results);
        for (int row = 0; row < rows.rowCount(); row++) {
            if (values.valueAt(row) != 1 || results.isNull(row)) {
                throw violation(check, rows.slice(row, row + 1), row + 1);
            }
        }
    }

    private UserException violation(Checked check, Block row, int number) {
        return new UserException(ErrorCode.VIOLATED_CONSTRAINT,
                "Row " + number + " of the block violates constraint " + check.written().name() + " of table " + table
                        + ": " + SqlText.format(check.written().condition()) + ". It has "
                        + check.condition()
                                .requiredColumns()
                                .stream()
                                .map(name -> name + " = " + text(row, name))
                                .collect(Collectors.joining(", ")));
    }

    private String text(Block row, String column) {
        if (row.column(column).isNull(0)) {
            return "NULL";
        }
        DataType type = row.schema().field(column).type();
        String text = StringInput
                .of(Casts.of(type, StringType.STRING, contexts.get().serverZone()).apply(row.column(column)))
                .string(0);
        return text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "…" : text;
    }
}

package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TablePattern;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Optional;

/** The engine Merge. It keeps no rows: each query looks for the tables whose names match, and reads those. */
record MergeEngine(TableEntry entry, ServerDefaults server) implements TableEngine {
    @Override
    public void check(Catalog after, boolean isNew) {
        EngineClause clause = new EngineClause(entry);
        clause.requireArguments(2, 2, "a database and a regular expression for the names of tables");
        Expression database = clause.arguments().getFirst();
        Optional<Expression> databases = TablePattern.regexpOf(database);
        checkString(clause, databases.orElse(database), databases.isPresent());
        checkString(clause, clause.arguments().getLast(), true);
        Definitions.checkColumns(describe(), server);
    }

    private void checkString(EngineClause clause, Expression argument, boolean isRegexp) {
        if (ExpressionTraits.findNondeterministic(argument).isPresent()
                || !StringType.isStringLike(compile(argument).fields().getFirst().type())) {
            throw clause.error(ErrorCode.BAD_ARGUMENTS,
                    "Engine argument " + SqlText.expression(argument) + " must be a constant string");
        }
        if (isRegexp) {
            compile(Expression.FunctionCall.of("match", new Literal.StringLiteral(""), argument));
        }
    }

    private CompiledExpressions compile(Expression constant) {
        return CompiledExpressions.compile(List.of(constant), new Schema(List.of()), server.contexts());
    }

    @Override
    public TableSource rows() {
        List<Expression> arguments = new EngineClause(entry).arguments();
        TableDefinition definition = describe();
        return new TableSource() {
            @Override
            public TableDefinition definition() {
                return definition;
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                throw new IllegalStateException("a Merge table is read through its tables: " + entry.name());
            }

            @Override
            public Optional<TablePattern> mergedTables() {
                return Optional.of(new TablePattern(arguments.getFirst(), arguments.getLast()));
            }
        };
    }

    @Override
    public void checkWritable() {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                "Method write is not supported by storage Merge: " + entry.name()
                        + ". Let inserts and materialized views use one of the tables that it reads");
    }
}

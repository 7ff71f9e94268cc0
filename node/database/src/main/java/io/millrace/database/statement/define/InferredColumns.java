package io.millrace.database.statement.define;

import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.Schema;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes into a CREATE TABLE without columns those that its data have. The data are looked at once, by the node that got the statement,
 * with the author's rights and settings. So the DDL log has a plain definition, the same for every node and after every restart.
 */
record InferredColumns(LiveTables tables, ServerDefaults server, QueryContext context) {

    /** Whether {@link #complete} would look at data. */
    boolean isNeeded(DdlStatement statement) {
        return statement instanceof DdlStatement.CreateTable create
                && (InferredFileTable.isNeeded(create) || inference(create).isPresent());
    }

    DdlStatement complete(DdlStatement statement) {
        if (!(statement instanceof DdlStatement.CreateTable s)) {
            return statement;
        }
        if (InferredFileTable.isNeeded(s)) {
            return new InferredFileTable(server, context).complete(s);
        }
        return inference(s).map(Supplier::get)
                .<DdlStatement> map(
                        schema -> s.with(s.definition().withColumns(Definitions.written(schema)), s.storage()))
                .orElse(statement);
    }

    /** Empty if the columns do not come from data. */
    private Optional<Supplier<Schema>> inference(DdlStatement.CreateTable create) {
        if (!create.definition().columns().isEmpty()) {
            return Optional.empty();
        }
        DdlStatement.Engine engine = create.storage().engine();
        if (create.as() == null && engine != null && engine.name().equals("Kafka")) {
            return Optional.of(() -> tables.topics("kafkaSample").columnsOf(create, context));
        }
        if (create.as() instanceof DdlStatement.CreateSource.OfFunction(Expression.FunctionCall call)
                && call.name().equalsIgnoreCase("format")) {
            return Optional.of(() -> describe(call));
        }
        return Optional.empty();
    }

    private Schema describe(Expression.FunctionCall tableFunction) {
        return SelectExecutor.describe(Query.Select.allOf(new FromItem.Function(tableFunction, null)), context,
                tables);
    }
}

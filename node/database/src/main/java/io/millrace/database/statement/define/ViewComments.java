package io.millrace.database.statement.define;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.definition.Definitions;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
* COMMENT COLUMN on a plain view that was created without a list of columns. Such a view stores no columns that could keep a comment, so it
* first gets the list of those that its query has now. Any thread.
*
* @param alter runs the statement after that
*/
public record ViewComments(LoggedDdl logged,
        StatementTask<DdlStatement.AlterTable> alter) implements StatementTask<DdlStatement.AlterTable> {

    @Override
    public boolean takes(DdlStatement.AlterTable statement, QueryContext context) {
        return statement.actions().stream().anyMatch(AlterAction.CommentColumn.class::isInstance)
                && viewWithoutColumns(statement, context).isPresent();
    }

    private Optional<TableEntry> viewWithoutColumns(DdlStatement.AlterTable statement, QueryContext context) {
        return logged.catalog()
                .catalog()
                .attached(statement.name().inDatabase(context.currentDatabase()))
                .filter(table -> table.create() instanceof DdlStatement.CreateView && table.columns().isEmpty());
    }

    @Override
    public QueryResult run(DdlStatement.AlterTable statement, StatementCall call) {
        viewWithoutColumns(statement, call.context()).ifPresent(view -> listColumns(view, statement, call));
        return alter.run(statement, call);
    }

    private void listColumns(TableEntry view, DdlStatement.AlterTable statement, StatementCall call) {
        TableDefinition shape = new TableOpener(logged.tables(), call.context().principal()).find(view.name())
                .orElseThrow(
                        () -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + view.name() + " does not exist"))
                .definition();
        List<AlterAction.CommentColumn> comments = statement.actions()
                .stream()
                .flatMap(action -> action instanceof AlterAction.CommentColumn comment ? Stream.of(comment)
                        : Stream.empty())
                .toList();
        for (AlterAction.CommentColumn comment : comments) {
            if (!comment.ifExists() && shape.column(comment.column()).isEmpty()) {
                throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                        "Wrong column name. Cannot find column " + comment.column() + " in table " + view.name());
            }
        }
        DdlStatement.CreateView old = (DdlStatement.CreateView) view.create();
        DdlStatement listed = new DdlStatement.CreateView(true, false, view.name(), null, null,
                old.definition().withColumns(Definitions.written(Definitions.declaredSchema(shape.columns()))),
                old.query(), old.comment(), old.security());
        logged.runAs(statement, _ -> listed, LoggedDdl.whileUnchanged(view), call);
        call.context()
                .notice("View " + view.name() + " has got a list of columns for the comments. If its tables change,"
                        + " it shows no new column, and casts values to the listed types. Create it again then.");
    }
}

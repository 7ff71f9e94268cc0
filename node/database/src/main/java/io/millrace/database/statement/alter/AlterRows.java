package io.millrace.database.statement.alter;

import io.millrace.database.catalog.TableEntry;
import io.millrace.database.ddl.DdlService;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;

/** ALTER TABLE with DELETE, UPDATE, CLEAR COLUMN, MATERIALIZE COLUMN or APPLY DELETED MASK: one mutation. */
public record AlterRows(TargetTables targets, DdlService ddl) implements StatementTask<DdlStatement.AlterTable> {
    @Override
    public boolean takes(DdlStatement.AlterTable statement, QueryContext context) {
        return statement.actions()
                .stream()
                .anyMatch(action -> action instanceof AlterAction.DeleteRows || action instanceof AlterAction.UpdateRows
                        || action instanceof AlterAction.ClearColumn || action instanceof AlterAction.MaterializeColumn
                        || action instanceof AlterAction.ApplyDeletedMask);
    }

    @Override
    public QueryResult run(DdlStatement.AlterTable statement, StatementCall call) {
        QueryContext context = call.context();
        TableEntry table = MutationSubmission.find(targets, statement.name(), statement.cluster(),
                ErrorCode.NOT_IMPLEMENTED, context);
        MutationSubmission submission = new MutationSubmission(table, targets, ddl, context);
        statement.actions().forEach(submission::add);
        long sync = context.settings().get(QuerySettings.MUTATIONS_SYNC);
        if (statement.actions().stream().anyMatch(AlterAction.ClearColumn.class::isInstance)) {
            sync = Math.max(sync, TargetTables.alterSync(context));
        }
        submission.run(statement.actions(), false, sync);
        return call.done();
    }
}

package io.millrace.database.statement.alter;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import java.util.List;

/** ALTER TABLE with DELETE, UPDATE, CLEAR COLUMN, MATERIALIZE COLUMN or APPLY DELETED MASK: one mutation. */
public record AlterRows(TargetTables targets, DdlService ddl) implements RowChange<DdlStatement.AlterTable> {
    @Override
    public boolean takes(DdlStatement.AlterTable statement, QueryContext context) {
        return statement.actions().stream().anyMatch(AlterRows::takes);
    }

    static boolean takes(AlterAction action) {
        return action instanceof AlterAction.DeleteRows || action instanceof AlterAction.UpdateRows
                || action instanceof AlterAction.ClearColumn || action instanceof AlterAction.MaterializeColumn
                || action instanceof AlterAction.ApplyDeletedMask;
    }

    @Override
    public List<Runnable> prepare(DdlStatement.AlterTable statement, QueryContext context) {
        TableEntry table = MutationSubmission.find(targets, statement.name(),
                ErrorCode.NOT_IMPLEMENTED, context);
        MutationSubmission submission = new MutationSubmission(table, targets, ddl, context);
        statement.actions().forEach(submission::add);
        long sync = ShardChanges.mutationsSync(statement, context);
        return List.of(submission.prepare(statement.actions(), false, sync));
    }
}

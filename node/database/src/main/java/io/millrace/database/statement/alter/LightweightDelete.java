package io.millrace.database.statement.alter;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.projection.ProjectionModes;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** DELETE FROM: a mutation whose rows are hidden at once. */
public record LightweightDelete(TargetTables targets,
        DdlService ddl) implements RowChange<DdlStatement.DeleteFrom> {
    @Override
    public List<Runnable> prepare(DdlStatement.DeleteFrom statement, QueryContext context) {
        if (!context.settings().get(QuerySettings.ENABLE_LIGHTWEIGHT_DELETE)
                || !context.settings().get(QuerySettings.ALLOW_EXPERIMENTAL_LIGHTWEIGHT_DELETE)) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "DELETE FROM is turned off by the setting enable_lightweight_delete");
        }
        TableEntry table = MutationSubmission.find(targets, statement.name(),
                ErrorCode.BAD_ARGUMENTS, context);
        ProjectionModes.checkLightweightDelete(table);
        MutationSubmission submission = new MutationSubmission(table, targets, ddl, context);
        submission.add(new AlterAction.DeleteRows(statement.partition(), statement.where()));
        // Shown as ClickHouse shows it.
        AlterAction shown = new AlterAction.UpdateRows(
                List.of(new AlterAction.Assignment("_row_exists", Literal.IntegerLiteral.of(0))), statement.partition(),
                statement.where());
        return List.of(submission.prepare(List.of(shown), true,
                ShardChanges.mutationsSync(statement, context)));
    }
}

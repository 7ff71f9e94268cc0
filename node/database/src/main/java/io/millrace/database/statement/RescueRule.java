package io.millrace.database.statement;

import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.database.session.TemporaryTable;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/**
 * Refuses writes in rescue mode, at once. Most would fail without ZooKeeper anyway, but only after waiting for it; and an asynchronous
 * insert would be acknowledged first.
 */
public final class RescueRule {
    private RescueRule() {}

    /** @throws UserException TABLE_IS_READ_ONLY (242), whose message says how to leave rescue mode */
    static void check(Statement statement, RescueMode rescue, QueryContext context) {
        Optional<String> message = rescue.message();
        if (message.isPresent() && writes(statement, context)) {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY, "Nothing was changed. " + message.get());
        }
    }

    private static boolean writes(Statement statement, QueryContext context) {
        if (statement instanceof Statement.Insert insert) {
            // Rows can be saved to a file.
            return insert.target() instanceof Statement.InsertTarget.Table(QualifiedName name)
                    && context.temporaryTable(name).isEmpty();
        }
        return statement instanceof Statement.Restore || statement instanceof JobStatement
                || statement instanceof DdlStatement ddl && !onlyFreezes(ddl)
                        && !TemporaryTable.isTargetOf(ddl, context);
    }

    /** Whether it has only FREEZE and UNFREEZE, which change no table. */
    public static boolean onlyFreezes(DdlStatement statement) {
        return statement instanceof DdlStatement.AlterTable alter && alter.actions()
                .stream()
                .allMatch(action -> action instanceof AlterAction.OnPartition(PartitionCommand command)
                        && (command instanceof PartitionCommand.Freeze
                                || command instanceof PartitionCommand.Unfreeze));
    }
}

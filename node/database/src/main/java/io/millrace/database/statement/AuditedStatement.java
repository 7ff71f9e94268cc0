package io.millrace.database.statement;

import io.millrace.database.audit.AuditTrail;
import io.millrace.database.session.QueryRequest;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import org.jspecify.annotations.Nullable;

/** The audit record of one statement. No setting changes it. Owned by the thread that runs the statement. */
final class AuditedStatement {
    private final AuditTrail trail;
    private final QueryRequest request;
    private AuditTrail.@Nullable Act change;

    AuditedStatement(AuditTrail trail, QueryRequest request) {
        this.trail = trail;
        this.request = request;
    }

    void begin(Statement statement) {
        if (isChange(statement)) {
            change = act(statement);
            trail.changing(change);
        }
    }

    void failed(Statement statement, UserException error) {
        boolean isDenial = error.code() == ErrorCode.ACCESS_DENIED || error.code() == ErrorCode.READONLY;
        if (change != null) {
            // Any other message may quote a secret of the statement.
            boolean isSafe = isDenial || change.action().equals(SqlText.format(statement));
            trail.changeFailed(change, (isSafe ? error : new UserException(error.code(), "[HIDDEN]")).describe());
        }
        if (isDenial) {
            trail.denied(act(statement), error.describe());
        }
    }

    /** Whether it changes rights, definitions, stored rows (other than by INSERT), positions or the state of a node. */
    private static boolean isChange(Statement statement) {
        return (statement instanceof DdlStatement && !(statement instanceof DdlStatement.Optimize))
                || statement instanceof Statement.SystemCommand || statement instanceof Statement.Kill
                || statement instanceof Statement.Backup || statement instanceof Statement.Restore
                || statement instanceof Statement.DropBackup || statement instanceof JobStatement;
    }

    /** With the canonical text: comments in what was sent could push the statement out of a line, or pass for a secret. */
    private AuditTrail.Act act(Statement statement) {
        return new AuditTrail.Act(request.principal().user(), request.session().client(), request.queryId(),
                request.session().database(), SecretText.hide(SqlText.format(statement)));
    }
}

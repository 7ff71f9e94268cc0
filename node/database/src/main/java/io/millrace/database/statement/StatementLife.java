package io.millrace.database.statement;

import io.millrace.database.activity.TrackedQuery;
import io.millrace.database.limit.QuotaAccount;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.UserErrors;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import org.jspecify.annotations.Nullable;

/** The begin and end of one statement, for meters, logs and the audit trail. Owned by the thread that runs it. */
final class StatementLife {
    private final QueryMeters.Measured measured;
    private final TrackedQuery tracked;
    private final AuditedStatement audited;
    private @Nullable Statement parsed;
    private @Nullable Allowance allowance;
    private QuotaAccount quota = QuotaAccount.NONE;
    private QueryService.Place session = QueryService.Place.NONE;

    StatementLife(QueryMeters.Measured measured, TrackedQuery tracked, AuditedStatement audited) {
        this.audited = audited;
        this.measured = measured;
        this.tracked = tracked;
    }

    TrackedQuery tracked() {
        return tracked;
    }

    void parsed(ParsedStatement statement) {
        parsed = statement.statement();
        tracked.parsed(statement);
    }

    /** From now on a failure counts against the user's quota of errors. */
    void chargeTo(QuotaAccount account) {
        quota = account;
    }

    /** Takes ownership, and releases it when the answer ends. */
    void occupy(QueryService.Place place) {
        session = place;
    }

    /** Takes ownership of the context's allowance. */
    void begin(Statement statement, QueryContext context) {
        allowance = context.allowance();
        tracked.begin(context);
        measured.begin(statement);
        quota.begin(statement, context);
        audited.begin(statement);
    }

    /** Ends now, or when the rows are closed, or with its {@link LaterWork}. */
    void endWith(QueryResult result) {
        if (result instanceof RowsResult rows) {
            rows.chargeTo(quota);
            rows.onClose(() -> closed(rows));
            tracked.started();
        } else {
            end(result.progress(), null);
        }
    }

    private void closed(RowsResult rows) {
        session.close();
        if (rows.later().isEmpty()) {
            end(rows.progress(), rows.failure());
            return;
        }
        if (rows.failure() != null && allowance != null) {
            allowance.cancel(); // the client has got an error, and expects that nothing goes on
        }
        rows.later().get().start(failure -> end(rows.progress(), failure));
    }

    void end(QueryProgress progress, @Nullable Throwable failure) {
        session.close();
        quota.end(progress.writtenBytes(), failure);
        if (allowance != null) {
            allowance.close();
        }
        if (failure != null) {
            measured.failed();
            if (parsed != null) {
                audited.failed(parsed, UserErrors.of(failure));
            }
        }
        measured.end(progress);
        tracked.end(progress, failure);
    }
}

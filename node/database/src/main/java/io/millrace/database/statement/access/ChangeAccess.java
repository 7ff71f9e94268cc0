package io.millrace.database.statement.access;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.PolicyDefiner;
import io.millrace.catalog.access.Resolution;
import io.millrace.catalog.access.change.AccessChange;
import io.millrace.catalog.definition.AccessStep;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StoredExpressions;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.DefinePolicy;
import io.millrace.sql.syntax.AccessStatement.DefineUser;
import io.millrace.sql.syntax.AccessStatement.PolicyName;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Sends an access statement through the DDL log, with or without ON CLUSTER. Its step decides whether the principal may run it. Any
 * thread.
 */
public record ChangeAccess(LoggedDdl logged) implements StatementTask<AccessStatement> {

    @Override
    public QueryResult run(AccessStatement statement, StatementCall call) {
        QueryContext context = call.context();
        AccessChange.Logins logins = statement instanceof DefineUser define
                ? new WrittenLogins(logged.config().get().zone()).read(define.clauses())
                : AccessChange.Logins.NONE;
        AccessChange change = new AccessChange(statement, context.principal(), context.currentDatabase(),
                UUID.randomUUID(), logins, AccessChange.Outsiders.of(logged.tables().principals().config()));
        // A statement that is refused here need not be logged.
        Directory next = AccessStep.apply(logged.catalog().catalog(), change).next().directory();
        logged.tables().principals().profiles().check(statement);
        if (statement instanceof DefinePolicy policy) {
            checkCondition(policy, context, next);
        }
        Optional<String> notice = new PausedViews(logged.tables()).check(statement, next);
        logged.ddl().execute(change, logged.timeout(context));
        notice.ifPresent(context::notice);
        return call.done();
    }

    /** Refuses a condition that would plainly make its table unreadable. Other tables are safe because it runs as its definer. */
    private void checkCondition(DefinePolicy policy, QueryContext context, Directory next) {
        Expression condition = policy.condition();
        if (condition == null) {
            return;
        }
        Principal definer = new Resolution(next, logged.tables().principals().config())
                .resolve(PolicyDefiner.of(context.principal()));
        for (PolicyName name : policy.names()) {
            String database = Objects.requireNonNullElse(name.database(), context.currentDatabase());
            StoredExpressions.requireTables(condition,
                    new RequestScope(context.forPolicy(definer, database, context.settings()),
                            logged.catalog().catalog(),
                            logged.tables()::collections));
        }
    }
}

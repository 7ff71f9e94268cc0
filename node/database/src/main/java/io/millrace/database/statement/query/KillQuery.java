package io.millrace.database.statement.query;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.Activity;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** KILL QUERY, for the statements of this node. Any thread. */
public record KillQuery(Activity activity, LiveTables tables) implements StatementTask<Statement.Kill> {
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Override
    public boolean takes(Statement.Kill statement, QueryContext context) {
        return statement.target() == Statement.KillTarget.QUERY;
    }

    /** @throws UserException ACCESS_DENIED (497) if it names a query of another user and may not kill it; then none is cancelled */
    @Override
    public QueryResult run(Statement.Kill statement, StatementCall call) {
        QueryContext context = call.context();

        // Listed first, so that a later statement which takes over an id is not hit.
        List<Activity.RunningQuery> candidates = activity.running(context.principal());
        Set<List<String>> ids = Set.copyOf(TextRows.of(
                "SELECT query_id FROM system.processes WHERE " + SqlText.format(statement.where()), context, tables));
        List<Activity.RunningQuery> chosen = candidates.stream()
                .filter(query -> ids.contains(List.of(query.facts().id()))
                        && !query.facts().id().equals(context.queryId()))
                .toList();
        if (statement.mode() != Statement.KillMode.TEST) {
            if (chosen.stream().anyMatch(query -> !query.facts().user().equals(context.currentUser()))) {
                requireMayKillOthers(context.principal());
            }
            chosen.forEach(query -> query.context().cancel());
        }
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        List<List<String>> rows = new ArrayList<>();
        for (Activity.RunningQuery query : chosen) {
            String status = switch (statement.mode()) {
                case TEST -> "unknown_status";
                case ASYNC -> "waiting";
                case SYNC -> awaitEnd(query, deadline, context) ? "finished" : "waiting";
            };
            rows.add(List.of(status, query.facts().id(), query.facts().user(), query.facts().text().text()));
        }
        return call.texts(List.of("kill_status", "query_id", "user", "query"), rows);
    }

    private static void requireMayKillOthers(Principal principal) {
        if (principal.isReadOnly()) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    "In readonly mode, user " + principal.user() + " cannot kill the queries of other users");
        }
        principal.require(Need.global(Privilege.KILL_QUERY));
    }

    private boolean awaitEnd(Activity.RunningQuery query, Deadline deadline, QueryContext context) {
        BooleanSupplier hasEnded = () -> activity.find(query.facts().id()).filter(query::equals).isEmpty();
        return Retry.every(PAUSE).await(deadline, hasEnded, context::checkRunning);
    }
}

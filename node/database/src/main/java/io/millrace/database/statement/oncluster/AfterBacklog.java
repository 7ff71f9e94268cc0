package io.millrace.database.statement.oncluster;

import io.millrace.coordination.oncluster.ClusterQueueRunner;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** Holds a statement until this node's shard has run the orders that it missed, so that none of them hits later rows. */
public record AfterBacklog<S extends Statement>(ClusterQueueRunner orders, StatementTask<S> task)
        implements
            StatementTask<S> {

    private static final Duration PATIENCE = Duration.ofSeconds(15);

    @Override
    public QueryResult run(S statement, StatementCall call) {
        orders.awaitBacklog(PATIENCE, () -> {
            call.context().checkRunning();
            return true;
        }).ifPresent(why -> {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    "Nothing was changed; the statement may be sent again. This node " + why);
        });
        return task.run(statement, call);
    }
}

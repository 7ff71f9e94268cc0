package io.millrace.database.statement.oncluster;

import io.millrace.coordination.oncluster.ClusterQueueRunner;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** Delays a statement until this shard has run the ON CLUSTER statements that it missed, so that none of them affects newer rows. */
public record AfterBacklog<S extends Statement>(ClusterQueueRunner orders, StatementTask<S> task)
        implements
            StatementTask<S> {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Override
    public QueryResult run(S statement, StatementCall call) {
        orders.awaitBacklog(TIMEOUT, () -> {
            call.context().checkRunning();
            return true;
        }).ifPresent(why -> {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    "Nothing was changed; the statement may be sent again. This node " + why);
        });
        return task.run(statement, call);
    }
}

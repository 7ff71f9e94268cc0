package io.millrace.database.statement.oncluster;

import io.millrace.coordination.order.OrderRunner;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;

/** Holds a statement until this node's shard has run the orders that it missed, so that none of them hits later rows. */
public record AfterBacklog<S extends Statement>(OrderRunner orders, Ticker ticker, StatementTask<S> task)
        implements
            StatementTask<S> {

    private static final Duration PATIENCE = Duration.ofSeconds(15);

    @Override
    public QueryResult run(S statement, StatementCall call) {
        Deadline deadline = Deadline.after(ticker, PATIENCE);
        Retry retry = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(100));
        for (Optional<String> why = orders.backlog(); why.isPresent(); why = orders.backlog()) {
            call.context().checkRunning();
            if (!retry.pause(deadline)) {
                throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                        "Nothing was changed; the statement may be sent again. This node " + why.get());
            }
        }
        return task.run(statement, call);
    }
}

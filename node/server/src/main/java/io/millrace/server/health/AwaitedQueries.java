package io.millrace.server.health;

import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Statements while the node starts: each waits a while for it to be ready, then is told what it waits for. Any thread. */
public final class AwaitedQueries implements QueryService {
    private final Duration patience;
    private final CountDownLatch ready = new CountDownLatch(1);
    private volatile @Nullable QueryService service;
    private final Readiness readiness;

    public AwaitedQueries(Duration patience, Readiness readiness) {
        this.patience = patience;
        this.readiness = readiness;
    }

    public void ready(QueryService queries) {
        service = queries;
        ready.countDown();
    }

    @Override
    public QueryResult execute(QueryRequest request) {
        return await().execute(request);
    }

    @Override
    public void reportRefused(QueryRequest request, UserException reason) {
        await().reportRefused(request, reason);
    }

    private QueryService await() {
        try {
            boolean isReady = ready.await(patience.toMillis(), TimeUnit.MILLISECONDS);
            QueryService queries = service;
            if (isReady && queries != null) {
                return queries;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                "The node is not ready yet: " + readiness.waitingFor() + ". Try again later");
    }

    @Override
    public boolean kill(String queryId) {
        QueryService queries = service;
        return queries != null && queries.kill(queryId);
    }

    @Override
    public Allowance newAllowance() {
        return await().newAllowance();
    }

    @Override
    public boolean lacksDatabase(String name) {
        QueryService queries = service;
        return queries != null && queries.lacksDatabase(name);
    }
}

package io.millrace.server.health;

import io.millrace.catalog.access.Principals;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.sql.access.Principal;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Holds statements while the node starts: each waits a while, then fails with what the node is waiting for. Any thread. */
public final class AwaitedQueries implements QueryService {
    private final Duration maxWait;
    private final Signal changed = Threads.PLATFORM.newSignal();
    private volatile @Nullable QueryService service;
    private final Readiness readiness;

    public AwaitedQueries(Duration maxWait, Readiness readiness) {
        this.maxWait = maxWait;
        this.readiness = readiness;
    }

    public void ready(QueryService queries) {
        service = queries;
        changed.raise();
    }

    /** New statements wait again, until the next {@link #ready}. */
    public void hold() {
        service = null;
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
        QueryService queries = service;
        return queries != null ? queries : awaitReady();
    }

    private QueryService awaitReady() {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, maxWait);
        try {
            do {
                long seen = changed.count();
                QueryService queries = service;
                if (queries != null) {
                    return queries;
                }
                changed.awaitBeyond(seen, Duration.ofNanos(Math.max(0, deadline.remainingNs())));
            } while (!deadline.isPassed());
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
    public Place connect(Principal principal) {
        QueryService queries = service;
        return queries == null ? Place.NONE : queries.connect(principal);
    }

    @Override
    public Allowance newAllowance() {
        return await().newAllowance();
    }

    @Override
    public Principals principals() {
        return await().principals();
    }

    @Override
    public boolean lacksDatabase(String name) {
        QueryService queries = service;
        return queries != null && queries.lacksDatabase(name);
    }
}

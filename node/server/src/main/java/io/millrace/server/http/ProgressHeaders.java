package io.millrace.server.http;

import io.millrace.database.session.QueryProgress;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.QueryUsage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Sends X-ClickHouse-Progress while a statement has not begun its answer. The event loop sends; the worker starts and stops it. */
final class ProgressHeaders {
    /** A client that sets at least this interval wants to keep its connection alive. */
    private static final long KEEP_ALIVE_MS = 1000;
    private static final long SHORTEST_MS = 10;
    /** Python reads at most 100 headers, and Node.js 16 KiB of them. So a short interval grows after this many. */
    private static final int EVEN_COUNT = 30;
    private static final long LONGEST_GROWN_MS = 30_000;

    private final HttpExchange exchange;
    /** Guarded by this, as are the next two. */
    private @Nullable Future<?> timer;
    private int sentCount;
    private boolean isStopped;

    ProgressHeaders(HttpExchange exchange) {
        this.exchange = exchange;
    }

    synchronized void start(QueryContext context) {
        if (context.settings().get(QuerySettings.SEND_PROGRESS_IN_HTTP_HEADERS)) {
            schedule(context,
                    Math.max(SHORTEST_MS, context.settings().get(QuerySettings.HTTP_HEADERS_PROGRESS_INTERVAL_MS)));
        }
    }

    private void schedule(QueryContext context, long intervalMs) {
        timer = exchange.responses().later(() -> send(context, intervalMs), pauseMs(intervalMs, sentCount));
    }

    static long pauseMs(long intervalMs, int sentCount) {
        return intervalMs >= KEEP_ALIVE_MS ? intervalMs
                : (long) Math.min(LONGEST_GROWN_MS, intervalMs * Math.pow(1.5, Math.max(0, sentCount - EVEN_COUNT)));
    }

    private synchronized void send(QueryContext context, long intervalMs) {
        if (isStopped) {
            return;
        }
        // After the first header an error has the status 200. DDL and plain INSERTs accept that only for keep-alive intervals.
        if ((context.readRows() > 0 || intervalMs >= KEEP_ALIVE_MS) && exchange.body().isComplete()) {
            QueryUsage usage = context.usage();
            QueryProgress now = new QueryProgress(context.readRows(), context.readBytes(), usage.writtenRows(),
                    usage.writtenBytes(), 0, 0,
                    context.elapsedNs(), context.allowance().peakBytes());
            if (exchange.responses()
                    .offer(new AnswerEncoder.EarlyHeader("X-ClickHouse-Progress",
                            AnswerHeaders.summary(now, 0, usage.expectedRows())))) {
                sentCount++;
            }
        }
        schedule(context, intervalMs);
    }

    /** Call this before the head of the answer is sent. Idempotent. */
    synchronized void stop() {
        isStopped = true;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    synchronized boolean isStatusSent() {
        return sentCount > 0;
    }
}

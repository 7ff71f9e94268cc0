package io.millrace.client.sql;

import io.millrace.sql.syntax.SqlText;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shows how far a statement is. Java's client gives headers only all at once, so the thread {@code sql-progress} asks system.processes.
 * The lock is held while drawing, so that nothing is drawn after {@link #close}.
 */
public final class ProgressLine implements AutoCloseable {
    private static final long INTERVAL_MS = 300;
    private static final String CLEAR = "\r\033[K";
    /** A line that wraps could not be cleared. */
    private static final String WRAP_OFF = "\033[?7l";
    private static final String WRAP_ON = "\033[?7h";

    private final PrintStream screen;
    private final CountDownLatch closed = new CountDownLatch(1);
    private boolean isDrawn;

    /** Finds out how far the work is, and draws that. */
    public interface Update {
        void run() throws InterruptedException;
    }

    public ProgressLine(PrintStream screen) {
        this.screen = screen;
    }

    void follow(NodeLookup node, String queryId) {
        follow("sql-progress", () -> update(node, queryId));
    }

    /** Repeats the update on a thread of that name, until the line is closed. */
    public void follow(String threadName, Update update) {
        Thread.ofVirtual().name(threadName).start(() -> {
            try {
                while (!closed.await(INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                    update.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    void update(NodeLookup node, String queryId) throws InterruptedException {
        try {
            for (List<String> row : node
                    .rows("SELECT greatest(read_rows, written_rows), greatest(read_bytes, written_bytes), elapsed,"
                            + " if(total_rows_approx >= greatest(read_rows, 1), floor(read_rows / total_rows_approx * 100), -1)"
                            + " FROM system.processes WHERE elapsed > 0 AND query_id = " + SqlText.string(queryId))) {
                draw("Progress: " + QuerySummary.throughput(Long.parseLong(row.get(0)), Long.parseLong(row.get(1)),
                        Double.parseDouble(row.get(2))) + (row.get(3).equals("-1") ? "" : " " + row.get(3) + "%"));
            }
        } catch (ClientFailure e) {
            draw("Progress is not known: " + String.valueOf(e.getMessage()).replace('\n', ' '));
        }
    }

    public synchronized void draw(String text) {
        if (closed.getCount() > 0) {
            screen.print(CLEAR + WRAP_OFF + text + WRAP_ON);
            screen.flush();
            isDrawn = true;
        }
    }

    synchronized void clear() {
        if (isDrawn) {
            screen.print(CLEAR);
            screen.flush();
            isDrawn = false;
        }
    }

    /** Does not wait for the thread: a slow lookup must not delay the result. */
    @Override
    public void close() {
        closed.countDown();
        clear();
    }
}

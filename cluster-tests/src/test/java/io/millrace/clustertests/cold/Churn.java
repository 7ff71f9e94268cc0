package io.millrace.clustertests.cold;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Mutates cold rows and drops the shelf {@code scrap}, again and again, on one node after the other. A statement that fails may have taken
 * effect. Runs on the thread {@code churn}, which alone writes the counts; commands come from the test's thread.
 */
final class Churn implements AutoCloseable {
    /** The messages that mutations change. They are stored before the first one. */
    static final int TOUCHED_MESSAGES = 40;
    private static final String TOUCHED = "shelf = 'cold' AND sequence < " + TOUCHED_MESSAGES;
    private static final String SCRAP = "events WHERE shelf = 'scrap' AND lane = 0";
    private static final Duration REST = Duration.ofSeconds(8);

    private final List<Node> nodes;
    private final Semaphore turn = new Semaphore(1, true);
    private final Thread thread;
    private volatile int triedCount;
    private volatile int mutatedCount;
    private volatile int droppedCount;
    /** The scrap of the first topic partition is gone below this offset. */
    private volatile long droppedEnd;
    private volatile String lastFailure = "none";
    private int seenCount;
    private boolean isPaused;

    Churn(List<Node> nodes) {
        this.nodes = nodes;
        thread = Thread.ofPlatform().name("churn").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            for (int round = 0;; round++) {
                turn.acquire();
                try {
                    work(nodes.get(round % nodes.size()).sql().within(Duration.ofSeconds(15)));
                } catch (IOException e) {
                    lastFailure = e.toString();
                } finally {
                    turn.release();
                }
                Thread.sleep(REST);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void work(SqlClient sql) throws IOException, InterruptedException {
        if (sql.number("SELECT count() FROM system.mutations WHERE NOT is_done") > 0) {
            return; // on a slow machine, mutations would leave no time for moves and merges
        }
        triedCount++;
        sql.run("ALTER TABLE events UPDATE touched = touched + 1 WHERE " + TOUCHED);
        mutatedCount++;
        long end = sql.number("SELECT max(position + 1) FROM " + SCRAP);
        sql.run("ALTER TABLE events DROP PARTITION 'scrap'");
        droppedEnd = Math.max(droppedEnd, end);
        droppedCount++;
    }

    /** Waits until a mutation and a drop have been acknowledged since the last call. */
    void awaitWork() throws InterruptedException {
        Await.until("a mutation and a drop", ColdRig.TIMEOUT, () -> droppedCount > seenCount,
                () -> "the last failure: " + lastFailure);
        seenCount = droppedCount;
    }

    void pause() throws InterruptedException {
        if (!isPaused) {
            turn.acquire();
            isPaused = true;
        }
    }

    void resume() {
        if (isPaused) {
            isPaused = false;
            turn.release();
        }
    }

    /** What is wrong on this node. Only while paused. */
    Optional<String> judge(SqlClient sql) throws IOException, InterruptedException {
        List<String> touched = sql.rows("SELECT min(touched), max(touched) FROM events WHERE " + TOUCHED).getFirst();
        int least = Integer.parseInt(touched.getFirst());
        if (!touched.getFirst().equals(touched.getLast()) || least < mutatedCount || least > triedCount) {
            return Optional.of("rows are touched " + touched + " times, by " + mutatedCount + " to " + triedCount
                    + " mutations");
        }
        long undead = sql.number("SELECT count() FROM " + SCRAP + " AND position < " + droppedEnd);
        return undead == 0 ? Optional.empty() : Optional.of(undead + " dropped rows are back");
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}

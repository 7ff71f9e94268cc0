package io.millrace.clustertests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends INSERTs, mutations and OPTIMIZE on its own thread, to one node after the other. As a careful client does, it repeats an INSERT
 * with its token until it is acknowledged. Steered by the test's thread.
 */
public final class Clerk implements AutoCloseable {
    private static final int BATCH_ROWS = 10;
    private static final String LATER = " SETTINGS distributed_ddl_task_timeout = 0";
    private static final List<String> CHORES = List.of(
            "ALTER TABLE counters ON CLUSTER default UPDATE n = n + 1 WHERE 1" + LATER,
            "ALTER TABLE events UPDATE touched = touched + 1 WHERE key % 7 = 0", "OPTIMIZE TABLE latest",
            "OPTIMIZE TABLE totals");

    private final List<Node> nodes;
    private final Duration rest;
    private final Semaphore turn = new Semaphore(1, true);
    private final Thread thread;
    private final AtomicLong batchCount = new AtomicLong();
    private final AtomicLong choreCount = new AtomicLong();
    private volatile String lastError = "none";
    private int requestCount;

    /** @param rest between two INSERTs */
    public Clerk(List<Node> nodes, Duration rest) {
        this.nodes = nodes;
        this.rest = rest;
        thread = Thread.ofPlatform().name("clerk").start(this::run);
    }

    /** Acknowledged INSERTs. */
    long batchCount() {
        return batchCount.get();
    }

    /** Returns when no INSERT is open. */
    public void pause() throws InterruptedException {
        assertThat(turn.tryAcquire(BackupRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the INSERT is acknowledged; " + lastError)
                .isTrue();
    }

    public void resume() {
        turn.release();
    }

    /** Waits until one more INSERT and one more mutation or merge have been accepted. */
    public void awaitWork() throws InterruptedException {
        long batches = batchCount.get();
        long maintenance = choreCount.get();
        Await.until("the clerk works", BackupRig.TIMEOUT,
                () -> batchCount.get() > batches && choreCount.get() > maintenance,
                () -> lastError);
    }

    /** While paused, after a restore: goes on after the INSERTs that are there, which must be at least these. */
    void rewind(SqlClient sql, long leastBatches) throws IOException, InterruptedException {
        long restored = Shop.numbers(sql, "SELECT uniqExact(batch) FROM inserted_all").toList().getFirst().getFirst();
        assertThat(restored).as("restored INSERTs").isBetween(leastBatches, batchCount.get());
        batchCount.set(restored);
    }

    /** While paused: each INSERT must be there once, and each mutation must have reached all rows of all shards or none. */
    public Optional<String> judge(SqlClient sql) throws IOException, InterruptedException {
        long rows = batchCount.get() * BATCH_ROWS;
        List<List<Long>> inserted = Shop.numbers(sql, "SELECT count(), uniqExact(key), max(key + 1) FROM inserted_all")
                .toList();
        if (!inserted.equals(List.of(List.of(rows, rows, rows)))) {
            return Optional.of(rows + " rows were inserted, but their count, keys and end are " + inserted);
        }
        List<List<Long>> counters = Shop.numbers(sql, "SELECT n, count() FROM counters_all GROUP BY n").toList();
        return counters.size() == 1 && counters.getFirst().getLast() == Shop.COUNTERS ? Optional.empty()
                : Optional.of("the counters and their rows are " + counters);
    }

    private void run() {
        try {
            for (int round = 0; true; round++) {
                turn.acquire();
                String insert = "INSERT INTO inserted_all SETTINGS insert_deduplication_token = 'round-" + round
                        + "' SELECT number, "
                        + batchCount.get() + " FROM numbers(" + batchCount.get() * BATCH_ROWS + ", " + BATCH_ROWS + ")";
                while (!isAccepted(insert)) {
                    Thread.sleep(rest);
                }
                batchCount.incrementAndGet();
                if (round % 2 == 0 && isAccepted(CHORES.get(round / 2 % CHORES.size()))) {
                    choreCount.incrementAndGet();
                }
                turn.release();
                Thread.sleep(rest);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isAccepted(String statement) throws InterruptedException {
        Node node = nodes.get(requestCount++ % nodes.size());
        try {
            node.sql(Shop.NAME).within(Duration.ofSeconds(15)).run(statement);
            return true;
        } catch (IOException failed) {
            lastError = node + ": " + failed;
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}

package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Inserts on all nodes, and reads on each that nothing is missing or doubled. Each writer has six keys, and gives them rising steps. Owned
 * by the test's thread.
 */
final class Traffic implements AutoCloseable {
    static final String COLUMNS = "(writer UInt8, key UInt8, step UInt32)";
    static final int KEYS = 6;

    private final AtomicBoolean isOver = new AtomicBoolean();
    private final List<FutureTask<Long>> writers = new ArrayList<>();
    private final List<FutureTask<Long>> readers = new ArrayList<>();

    /** @param shown has the rows of {@code table} in the same shard */
    Traffic(List<TestNode> nodes, String table, String shown) {
        for (TestNode node : nodes) {
            int writer = writers.size();
            AtomicLong acknowledged = new AtomicLong();
            writers.add(inBackground(() -> write(node, writer, table, acknowledged)));
            readers.add(inBackground(() -> read(node, writer, shown, acknowledged)));
        }
    }

    static FutureTask<Long> inBackground(Callable<Long> work) {
        FutureTask<Long> task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }

    private long write(TestNode node, int writer, String table, AtomicLong acknowledged) throws Exception {
        while (!isOver.get()) {
            String rows = IntStream.range(0, KEYS)
                    .mapToObj(key -> "(" + writer + ", " + key + ", " + acknowledged + ")")
                    .collect(Collectors.joining(", "));
            assertThat(node.ask(writer == 1 ? "async_insert=1&async_insert_busy_timeout_max_ms=100" : "",
                    "INSERT INTO " + table + " (writer, key, step) VALUES " + rows)).isEmpty();
            acknowledged.incrementAndGet();
            Thread.sleep(30); // paces the writer; no check depends on it
        }
        return acknowledged.get();
    }

    private long read(TestNode node, int writer, String table, AtomicLong acknowledged) throws Exception {
        long count = 0;
        for (; !isOver.get(); count++) {
            long steps = acknowledged.get();
            assertThat(node.ask("SELECT count(), uniqExact(key, step) FROM " + table + " WHERE writer = " + writer
                    + " AND step < " + steps))
                    .as("a read of %s", table)
                    .isEqualTo(KEYS * steps + "\t" + KEYS * steps);
            Thread.sleep(30);
        }
        return count;
    }

    /** Returns how many steps each writer has made. Throws what a writer or a reader has met. */
    List<Long> finish() throws Exception {
        close();
        for (FutureTask<Long> reader : readers) {
            assertThat(reader.get()).isPositive();
        }
        List<Long> steps = new ArrayList<>();
        for (FutureTask<Long> writer : writers) {
            steps.add(writer.get());
        }
        return steps;
    }

    @Override
    public void close() {
        isOver.set(true);
    }
}

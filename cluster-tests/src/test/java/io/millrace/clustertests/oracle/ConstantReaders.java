package io.millrace.clustertests.oracle;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Reads the column {@code sequence} of a table again and again, with one thread for each node. No answer may have a row twice or lack
 * one that the node showed before, even before a restart. A node may be down, but one that serves must not fail the query.
 */
public final class ConstantReaders implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PAUSE_MS = 50;
    private static final int LONGEST_PAUSE_MS = 1_000;
    private static final int UNAVAILABLE = 503;

    private record NodeReader(Thread thread, AtomicLong answerCount) {}

    private final String table;
    private final int leastPauseMs;
    private final Consumer<String> violations;
    private final List<NodeReader> readers = new ArrayList<>();
    private volatile boolean isClosed;

    /** @param violations called on the readers' threads, at most once for each node */
    public ConstantReaders(List<Node> nodes, String table, LongPredicate mayBeDropped, Consumer<String> violations) {
        this(nodes, table, mayBeDropped, violations, PAUSE_MS);
    }

    /** @param leastPauseMs between two queries of a reader; at most a second */
    public ConstantReaders(List<Node> nodes, String table, LongPredicate mayBeDropped, Consumer<String> violations,
            int leastPauseMs) {
        this.leastPauseMs = leastPauseMs;
        this.table = table;
        this.violations = violations;
        for (Node node : nodes) {
            AtomicLong answerCount = new AtomicLong();
            readers.add(new NodeReader(Thread.ofPlatform()
                    .daemon()
                    .name("reader-" + node + "-" + table)
                    .start(() -> read(node, new SeenRows(mayBeDropped), answerCount)), answerCount));
        }
    }

    private void read(Node node, SeenRows seen, AtomicLong answerCount) {
        Optional<String> wrong = Optional.empty();
        try {
            while (!isClosed && wrong.isEmpty()) {
                long startNs = System.nanoTime();
                Optional<String> answer = ask(node);
                if (answer.isPresent()) {
                    wrong = seen.accept(answer.get().lines().mapToInt(Integer::parseInt).toArray());
                    answerCount.incrementAndGet();
                }
                // longer after a slow answer, so that readers do not starve a busy machine
                Thread.sleep(Math.clamp((System.nanoTime() - startNs) / 1_000_000, leastPauseMs, LONGEST_PAUSE_MS));
            }
        } catch (SqlException | RuntimeException failed) {
            wrong = Optional.of(failed.toString());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
        wrong.ifPresent(
                what -> violations.accept("reader of " + table + " on " + node + " at " + Instant.now() + ": " + what));
    }

    /** Empty while the node is down or starting. */
    private Optional<String> ask(Node node) throws SqlException, InterruptedException {
        try {
            return Optional.of(node.sql().run("SELECT sequence FROM " + table));
        } catch (IOException failed) {
            if (failed instanceof SqlException refused && !isStarting(refused)) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    /** A start that outlasts the query's wait gives code 999, which a node that serves must not answer. */
    private static boolean isStarting(SqlException refused) {
        return refused.status() == UNAVAILABLE || refused.toString().contains("The node is not ready yet");
    }

    /** Waits until each reader has checked a query that began after this call, or has reported a violation. */
    public void awaitAnswers() throws InterruptedException {
        for (NodeReader reader : readers) {
            long wanted = reader.answerCount().get() + 2;
            Await.until(reader.thread().getName() + " gets answers", TIMEOUT,
                    () -> reader.answerCount().get() >= wanted || !reader.thread().isAlive());
        }
    }

    public long answerCount() {
        return readers.stream().mapToLong(reader -> reader.answerCount().get()).sum();
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        for (NodeReader reader : readers) {
            reader.thread().join(TIMEOUT.toMillis());
        }
    }
}

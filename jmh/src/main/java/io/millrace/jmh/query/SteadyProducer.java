package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.produce.EventProducer;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends GitHub events at a fixed rate from a thread of its own, until it is finished or closed. */
final class SteadyProducer implements AutoCloseable {
    private static final int RATE_PER_SECOND = 10_000;
    private static final int ROUND_EVENTS = 5 * RATE_PER_SECOND;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Future<Long> sentCount;
    private volatile boolean isFinished;

    SteadyProducer(String bootstrap, String topic, int partitionCount) {
        sentCount = thread.submit(() -> send(bootstrap, topic, partitionCount));
    }

    private long send(String bootstrap, String topic, int partitionCount) throws IOException, InterruptedException {
        long sent = 0;
        for (; !isFinished; sent += ROUND_EVENTS) {
            new EventProducer(
                    new EventProducer.Plan(bootstrap, topic, partitionCount, sent, ROUND_EVENTS, RATE_PER_SECOND, "lz4",
                            null),
                    Workload.GITHUB.events()).run(_ -> {});
        }
        return sent;
    }

    /** Stops, and returns how many events the broker has acknowledged. */
    long finish() throws InterruptedException {
        isFinished = true;
        try {
            return sentCount.get();
        } catch (ExecutionException failed) {
            throw new CommandException("the producer failed: " + failed.getCause(), failed);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

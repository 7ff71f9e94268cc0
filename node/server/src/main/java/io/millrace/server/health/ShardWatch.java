package io.millrace.server.health;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.thread.Worker;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each warning about shards when it begins to hold. It checks on the thread {@code shards}; any thread may wake it. */
public final class ShardWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardWatch.class);

    private final Supplier<List<String>> warnings;
    private final Worker worker = new Worker(Threads.PLATFORM, "shards");
    private final AtomicBoolean isDue = new AtomicBoolean();
    private volatile List<String> logged = List.of();

    public ShardWatch(Supplier<List<String>> warnings) {
        this.warnings = warnings;
    }

    /** Tables or nodes have changed. Does not block. */
    public void wake() {
        try {
            if (!isDue.getAndSet(true)) {
                worker.execute(this::look);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("The node is stopping: {}", e.getMessage());
        }
    }

    private void look() {
        isDue.set(false);
        try {
            List<String> now = warnings.get();
            now.stream().filter(warning -> !logged.contains(warning)).forEach(warning -> LOG.warn("{}", warning));
            logged = now;
        } catch (RetriableException e) {
            LOG.debug("The shards will be listed when ZooKeeper is back: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}

package io.millrace.coordination.tls;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread {@code tls-renewal}, which looks at certificates again and again until it is closed. */
public final class TlsRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsRenewal.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final List<TlsFiles> files;
    private final Duration pause;
    private final Task thread;

    /** @param pause between two looks */
    public TlsRenewal(Threads threads, List<TlsFiles> files, Duration pause) {
        this.files = List.copyOf(files);
        this.pause = pause;
        this.thread = threads.start("tls-renewal", this::run);
    }

    private void run() {
        while (true) {
            try {
                Thread.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            for (TlsFiles each : files) {
                try {
                    each.look();
                } catch (RuntimeException e) {
                    LOG.error("Checking for new certificates failed unexpectedly; the current ones stay in use", e);
                }
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join(STOP_TIMEOUT);
    }
}

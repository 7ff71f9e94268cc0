package io.millrace.server.main;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node has started, to be closed in reverse order. Any thread. */
final class StartedComponents {
    private static final Logger LOG = LoggerFactory.getLogger(StartedComponents.class);

    /** Guarded by this. */
    private final Deque<AutoCloseable> pieces = new ArrayDeque<>();
    private volatile boolean isStopping;

    /** Closes the component at once if the node is stopping already. */
    <T extends AutoCloseable> T keep(T piece) {
        synchronized (this) {
            if (!isStopping) {
                pieces.push(piece);
                return piece;
            }
        }
        close(piece);
        return piece;
    }

    void beginStop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    synchronized void closeAll() {
        while (!pieces.isEmpty()) {
            close(pieces.pop());
        }
    }

    private static void close(AutoCloseable piece) {
        try {
            piece.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.warn("Closing {} failed; shutdown continues", piece.getClass().getSimpleName(), e);
        }
    }
}

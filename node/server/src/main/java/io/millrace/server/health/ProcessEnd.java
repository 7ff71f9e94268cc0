package io.millrace.server.health;

import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.storage.rocks.DiskException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the process of a node ends: as asked, or by the first fault. For any thread; a caller that requests the end does not wait for it,
 * since the thread that stops the node waits for the caller's.
 */
public final class ProcessEnd implements FaultHandler {
    /** Stopped as asked. */
    public static final int STOPPED = 0;
    /** Cannot run here as it is configured. */
    public static final int CANNOT_RUN = 1;
    /** Another process has taken over this node's identity. A restart would take it back. */
    static final int SUPERSEDED = 3;
    /** A bug. */
    static final int FAULT = 4;
    /** The disk has failed a write, or is too full to start on. A restart fixes it once the disk works. */
    public static final int DISK_FAILED = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ProcessEnd.class);

    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    /** Ends the process as asked, unless it ends already. */
    public void stop() {
        status.complete(STOPPED);
    }

    /**
     * Ends the process because it cannot run as things are.
     *
     * @param why a sentence that says what to do
     */
    public void cannotRun(String why) {
        if (status.complete(CANNOT_RUN)) {
            LOG.error("The node cannot start: {}", why);
            System.err.println("millrace: " + why);
        }
    }

    /**
     * Ends the process because only a new one can write again.
     *
     * @param what completes "This node stops, because"
     */
    void diskFailed(String what, @Nullable Throwable failure) {
        if (status.complete(DISK_FAILED)) {
            String message = "This node stops, because " + what + (failure == null ? "" : ": " + failure.getMessage())
                    + ". Acknowledged data is safe. Start it again; systemd and Kubernetes do so by themselves";
            LOG.error("{}", message);
            System.err.println("millrace: " + message); // the log may be on the same disk
        }
    }

    /** Handles an exception that no thread has caught. A full heap ends the node, whichever thread met it. */
    public void uncaught(Thread thread, Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            fault("running thread " + thread.getName(), failure);
        } else {
            LOG.error("Thread {} failed unexpectedly", thread.getName(), failure);
        }
    }

    @Override
    public void fault(String where, Throwable failure) {
        if (failure instanceof SupersededException) {
            if (status.complete(SUPERSEDED)) {
                LOG.error("This node stops because of a conflict found while {}: {}. To run both, give each its own"
                        + " name: display_name in the configuration, or the name of its host or container", where,
                        failure.getMessage());
            }
            return;
        }
        if (DiskException.behind(failure).isPresent()) {
            diskFailed("its disk failed while " + where, failure);
            return;
        }
        if (failure instanceof OutOfMemoryError) {
            try {
                LOG.error("This node stops, because it ran out of memory while {}; acknowledged data is safe."
                        + " Its heap is {} MiB: give it more with MILLRACE_HEAP", where,
                        Runtime.getRuntime().maxMemory() >> 20, failure);
            } finally {
                status.complete(FAULT); // also if there is no memory for the message
            }
            return;
        }
        LOG.error("This node stops, because it failed unexpectedly while {}; acknowledged data is safe", where,
                failure);
        status.complete(FAULT);
    }

    /** Waits for the end. @return the process's exit status */
    public int await() throws InterruptedException {
        try {
            return status.get();
        } catch (java.util.concurrent.ExecutionException e) {
            throw new IllegalStateException("never completed with an exception", e);
        }
    }
}

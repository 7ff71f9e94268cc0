package io.millrace.server.main;

import io.millrace.database.meter.MeterList;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.health.AwaitedQueries;
import io.millrace.server.health.Readiness;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs steps 3 to 5 of the start on the thread {@code startup}: once, and again whenever ZooKeeper was recovered. The store and the ports for
 * statements stay open in between, and statements wait. For any thread.
 */
final class NodeRuns {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuns.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ConfigInForce inForce;
    private final MeterList meters;
    private final Readiness readiness;
    private final AwaitedQueries queries;
    private final Semaphore restarts = new Semaphore(0);
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    // Guarded by this.
    private StartedComponents run = new StartedComponents();
    private boolean isStopping;

    NodeRuns(ConfigInForce inForce, MeterList meters, Readiness readiness, AwaitedQueries queries) {
        this.inForce = inForce;
        this.meters = meters;
        this.readiness = readiness;
        this.queries = queries;
    }

    /** The body of the thread. It lasts until {@link #beginStop}. */
    void run(Consumer<StartedComponents> start) {
        Runnable forgetFollowers = inForce.markFollowers();
        Runnable forgetGauges = meters.markGauges();
        try {
            do {
                StartedComponents pieces = current();
                start.accept(pieces);
                restarts.acquire();
                if (isStopping()) {
                    return; // statements may still need the components
                }
                queries.hold(); // the start may have got that far meanwhile
                pieces.closeAll();
                forgetGauges.run();
                forgetFollowers.run();
                readiness.beginAnew();
            } while (next());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isStopping() {
        return isStopping;
    }

    private synchronized StartedComponents current() {
        return run;
    }

    private synchronized boolean next() {
        if (!isStopping) {
            run = new StartedComponents();
        }
        return !isStopping;
    }

    /** Returns at once, and new statements wait from then on. Nothing happens if that run is ending already. */
    synchronized void restart(StartedComponents of) {
        if (!of.isStopping()) {
            LOG.info("ZooKeeper was rebuilt; this node starts again within its process");
            of.beginStop();
            queries.hold();
            restarts.release();
        }
    }

    /**
     * Opens a port, which stays the same in all runs even if the configuration asks for any free port.
     *
     * @param open returns the port that it has bound
     */
    int bind(String key, int configured, IntUnaryOperator open) {
        int port = open.applyAsInt(ports.getOrDefault(key, configured));
        ports.put(key, port);
        return port;
    }

    /** By their keys in the configuration. */
    Map<String, Integer> ports() {
        return Map.copyOf(ports);
    }

    /** Ends the thread, and returns what is still to be closed. */
    StartedComponents beginStop(Thread startup) {
        synchronized (this) {
            isStopping = true;
            run.beginStop();
        }
        restarts.release();
        startup.interrupt();
        try {
            startup.join(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return current();
    }
}

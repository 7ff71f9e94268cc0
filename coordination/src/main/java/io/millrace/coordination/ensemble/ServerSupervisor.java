package io.millrace.coordination.ensemble;

import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.EnsembleSecret;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's ZooKeeper server running until it is closed. The thread {@code zookeeper-server} follows the child. Any thread. */
public final class ServerSupervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerSupervisor.class);
    private static final Duration PREDECESSOR_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOCK_PAUSE = Duration.ofMillis(50);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
    private static final int MAX_DOUBLINGS = 6;
    private static final EnsembleStatus STARTING = EnsembleStatus.down("it is starting");

    private final Loop loop;
    private final Counter restarts;
    private final Set<Integer> clusterHolders = new ConcurrentSkipListSet<>();
    private volatile EnsembleStatus status = STARTING;
    /** The lives of the child that have failed since it last served. */
    private final AtomicInteger failureCount = new AtomicInteger();
    // Guarded by this.
    private EnsembleSettings settings;
    private @Nullable ServerProcess child;

    private ServerSupervisor(EnsembleSettings settings, Loops loops, Meters meters) {
        this.settings = settings;
        this.restarts = meters.counter("millrace_zookeeper_server_restarts_total",
                "Times that this node's ZooKeeper server has failed and was started again.");
        this.loop = loops.create(LoopSpec
                .of("zookeeper-server", "running this node's ZooKeeper server", OnFailure.RETRY, Duration.ZERO),
                this::runChild);
    }

    /**
     * Starts the server, and does not wait for it to serve.
     *
     * @throws IOException if a port or the directory cannot be used; the message says what to do
     */
    public static ServerSupervisor start(EnsembleSettings settings, Loops loops, Meters meters) throws IOException {
        requireUsable(settings);
        ServerSupervisor supervisor = new ServerSupervisor(settings, loops, meters);
        supervisor.showIn(meters);
        supervisor.loop.start();
        return supervisor;
    }

    /** The child of a node that was killed may hold the lock and the ports for another moment. */
    private static void requireUsable(EnsembleSettings settings) throws IOException {
        ServerDirectory directory = new ServerDirectory(settings.directory());
        Deadline deadline = Deadline.after(Ticker.SYSTEM, PREDECESSOR_TIMEOUT);
        try (FileChannel lockFile = directory.openLockFile()) {
            while (lockFile.tryLock() == null) {
                if (deadline.isPassed() || !deadline.sleep(LOCK_PAUSE)) {
                    throw new IOException("another process uses " + directory.path() + ". End it with kill -9");
                }
            }
            directory.claim(settings.id(), settings.servers().size());
        }
        int first = settings.clientPort(settings.id());
        int last = first + EnsembleSettings.ELECTION_PORT_OFFSET;
        for (int port = first; port <= last; port++) {
            try (ServerSocket trial = new ServerSocket()) {
                trial.bind(new InetSocketAddress(settings.listenHost(), port));
            } catch (IOException e) {
                throw new IOException("it needs the ports " + first + " to " + last + " of " + settings.listenHost()
                        + ", and " + port + " cannot be opened (" + e.getMessage()
                        + "). Stop what uses it, or give this server another port in zookeeper.node of all nodes", e);
            }
        }
    }

    private void showIn(Meters meters) {
        meters.gauges("millrace_zookeeper_server_role", "1 for the present role of this node's ZooKeeper server.",
                to -> {
                    EnsembleRole present = status.role();
                    for (EnsembleRole role : EnsembleRole.values()) {
                        to.value(role == present ? 1 : 0, "role", label(role));
                    }
                });
        meters.gauge("millrace_zookeeper_server_serving", "1 while this node's ZooKeeper server is part of a quorum.",
                () -> status.role().isServing() ? 1 : 0);
        meters.gauge("millrace_zookeeper_server_znodes",
                "Znodes that this node's ZooKeeper server has, while it serves.",
                () -> status.role().isServing() ? (double) status.znodeCount() : Double.NaN);
        meters.gauge("millrace_zookeeper_server_fsync_seconds",
                "Mean time of the latest writes of this node's ZooKeeper server to its log.",
                () -> status.fsyncSeconds());
        meters.gauge("millrace_zookeeper_server_reserve_bytes",
                "Disk space that this node's ZooKeeper server holds in reserve.", () -> (double) status.reserveBytes());
    }

    private static String label(EnsembleRole role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    public EnsembleStatus status() {
        return status;
    }

    /** Whether the server has failed repeatedly without serving in between. */
    public boolean isFailing() {
        return failureCount.get() > 1;
    }

    /** The other servers whose nodes are known to have the data of a cluster, as {@code host:port}. */
    public synchronized List<String> clusterHolders() {
        List<String> servers = settings.servers();
        return clusterHolders.stream().map(id -> servers.get(id - 1)).toList();
    }

    /** A changed secret restarts the server, which also ends all connections that were accepted under the former one. */
    public synchronized void use(EnsembleSecret secret) {
        if (!secret.equals(settings.secret())) {
            LOG.info("The secret between the nodes has changed, so this node's ZooKeeper server starts again");
            settings = settings.withSecret(secret);
            endChild();
        }
    }

    private void runChild(Loop self) throws InterruptedException {
        Optional<String> failure;
        try {
            Optional<ServerProcess> started = startChild();
            failure = started.isEmpty() ? Optional.empty() : started.get().follow(this::reported);
        } catch (IOException e) {
            failure = Optional.of("its process cannot be started: " + e.getMessage());
        } finally {
            endChild();
        }
        if (failure.isPresent()) {
            LOG.error("This node's ZooKeeper server has failed, and is started again: {}", failure.get());
            status = EnsembleStatus.down(failure.get());
            restarts.increment();
            self.report(failure.get());
            self.pauseFor(FIRST_PAUSE.multipliedBy(1L << Math.min(failureCount.getAndIncrement(), MAX_DOUBLINGS)));
        }
    }

    /** The lock keeps a stop or a new secret from missing a child that is just being started. */
    private synchronized Optional<ServerProcess> startChild() throws IOException {
        child = loop.isStopping() ? null : ServerProcess.start(settings);
        return Optional.ofNullable(child);
    }

    private synchronized void endChild() {
        if (child != null) {
            child.end();
            child = null;
            status = STARTING;
        }
    }

    private void reported(EnsembleStatus next) {
        EnsembleStatus before = status;
        clusterHolders.addAll(next.clusterHolders());
        status = next;
        if (next.role() == EnsembleRole.FOUNDING) {
            LOG.info("All ZooKeeper servers are empty, so they form a new ensemble");
            endChild(); // step 4
        } else if (next.role().isServing()) {
            failureCount.set(0);
            if (next.role() != before.role()) {
                LOG.info("This node's ZooKeeper server serves as {}", label(next.role()));
            }
        } else if (next.role() != EnsembleRole.DOWN && !next.waitsFor().equals(before.waitsFor())) {
            LOG.warn("This node's ZooKeeper server does not serve: {}", next.waitsFor());
        }
    }

    /** Ends the server, and waits for that. */
    @Override
    public void close() {
        loop.signalStop();
        endChild();
        loop.close();
    }
}

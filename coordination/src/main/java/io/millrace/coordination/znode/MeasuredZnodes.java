package io.millrace.coordination.znode;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Counts and times what another session does. The names are ClickHouse's. Any thread. */
public final class MeasuredZnodes implements Znodes {
    private static final String EVENTS = "ClickHouseProfileEvents_ZooKeeper";

    private final Znodes znodes;
    private final Ticker ticker;
    private final Counter transactions;
    private final Counter waitedUs;
    private final Counter conflicts;
    private final Counter losses;
    private final Kind gets;
    private final Kind lists;
    private final Kind checks;
    private final Kind multis;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger expired = new AtomicInteger();
    /** Unix time in seconds; 0 while there is a connection. */
    private final AtomicLong lostAtSeconds;

    /** Requests of one kind. */
    private record Kind(Counter count, Histogram seconds) {
        static Kind of(Meters meters, String event, String help, String operation) {
            return new Kind(meters.counter(EVENTS + event, help),
                    meters.durations("millrace_zookeeper_request_seconds",
                            "Latency of ZooKeeper requests, including the wait for a connection.",
                            "operation",
                            operation));
        }
    }

    /** Takes {@code znodes} over. */
    public MeasuredZnodes(Znodes znodes, Ticker ticker, InstantSource clock, Meters meters) {
        this.znodes = znodes;
        this.ticker = ticker;
        this.transactions = meters.counter(EVENTS + "Transactions",
                "Requests to ZooKeeper, of all kinds.");
        this.waitedUs = meters.counter(EVENTS + "WaitMicroseconds",
                "Time that threads have waited for ZooKeeper's answers.");
        this.conflicts = meters.counter(EVENTS + "UserExceptions",
                "Requests that ZooKeeper refused because of its data, such as a version that is not the latest.");
        this.losses = meters.counter(EVENTS + "HardwareExceptions",
                "Requests without an answer from ZooKeeper.");
        this.gets = Kind.of(meters, "Get", "Values read from ZooKeeper.", "get");
        this.lists = Kind.of(meters, "List", "Lists of children read from ZooKeeper.", "list");
        this.checks = Kind.of(meters, "Exists", "ZooKeeper exists requests.", "exists");
        this.multis = Kind.of(meters, "Multi", "Transactions in ZooKeeper.",
                "multi");
        this.lostAtSeconds = new AtomicLong(znodes.sessionState().isConnected() ? 0 : clock.instant().getEpochSecond());
        znodes.addSessionListener(state -> {
            if (state.isConnected()) {
                lostAtSeconds.set(0);
            } else {
                lostAtSeconds.compareAndSet(0, clock.instant().getEpochSecond());
            }
            if (state == SessionState.LOST) {
                expired.incrementAndGet();
            }
        });
        meters.gauge("ClickHouseMetrics_ZooKeeperSession", "1 while the node is connected to ZooKeeper.",
                () -> znodes.sessionState().isConnected() ? 1 : 0);
        meters.gauge("ClickHouseMetrics_ZooKeeperSessionExpired",
                "Sessions with ZooKeeper that were lost since the start.",
                expired::get);
        meters.gauge("ClickHouseMetrics_ZooKeeperRequest", "Requests to ZooKeeper that wait for an answer.",
                inFlight::get);
        meters.gauge("ClickHouseMetrics_ZooKeeperConnectionLossStartedTimestampSeconds",
                "Unix time when the ZooKeeper connection was lost; 0 while connected.",
                lostAtSeconds::get);
    }

    private <T> T measured(Kind kind, int requests, Supplier<T> call) {
        transactions.add(requests);
        kind.count().add(requests);
        inFlight.incrementAndGet();
        long startNs = ticker.nanoTime();
        try {
            return call.get();
        } catch (ZnodeConflictException e) {
            conflicts.increment();
            throw e;
        } catch (RetriableException | UnknownOutcomeException e) {
            losses.increment();
            throw e;
        } finally {
            long ns = ticker.nanoTime() - startNs;
            inFlight.decrementAndGet();
            waitedUs.add(ns / 1000);
            kind.seconds().record(ns);
        }
    }

    @Override
    public Optional<Znode> read(String path) {
        return measured(gets, 1, () -> znodes.read(path));
    }

    @Override
    public List<Optional<Znode>> readAll(List<String> paths) {
        return measured(gets, paths.size(), () -> znodes.readAll(paths));
    }

    @Override
    public List<String> children(String path) {
        return measured(lists, 1, () -> znodes.children(path));
    }

    @Override
    public Optional<Children> list(String path) {
        return measured(lists, 1, () -> znodes.list(path));
    }

    @Override
    public boolean exists(String path) {
        return measured(checks, 1, () -> znodes.exists(path));
    }

    @Override
    public List<String> multi(List<ZnodeOp> ops) {
        return measured(multis, 1, () -> znodes.multi(ops));
    }

    /** Not counted: it is rare, and consists of several requests that cannot be told apart from outside. */
    @Override
    public void ensurePath(String path) {
        znodes.ensurePath(path);
    }

    @Override
    public Watch watch(String path, Runnable onChange) {
        return znodes.watch(path, onChange);
    }

    @Override
    public void addSessionListener(SessionListener listener) {
        znodes.addSessionListener(listener);
    }

    @Override
    public SessionState sessionState() {
        return znodes.sessionState();
    }

    @Override
    public long sessionId() {
        return znodes.sessionId();
    }

    @Override
    public void close() {
        znodes.close();
    }
}

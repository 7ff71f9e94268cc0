package io.millrace.coordination.zookeeper;

import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.znode.ChildCounts;
import io.millrace.coordination.znode.Children;
import io.millrace.coordination.znode.SessionListener;
import io.millrace.coordination.znode.SessionState;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.utils.ConfigurableZookeeperFactory;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of one process with a real ZooKeeper. Calls run on the caller's thread; callbacks on ZooKeeper's event
 * thread and Curator's listener thread.
 */
public final class CuratorZnodes implements Znodes {
    private static final Logger LOG = LoggerFactory.getLogger(CuratorZnodes.class);
    private static final Duration PAUSE = Duration.ofMillis(50);
    /** How long a call waits for a connection that others have waited for in vain. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    private final ZooKeeperConfig config;
    private final Ticker ticker;
    private final CuratorFramework client;
    private final List<ACL> acl;
    private final Watches watches;
    private final SecretLogin login;
    private final List<SessionListener> listeners = new CopyOnWriteArrayList<>();
    private volatile SessionState state = SessionState.CONNECTING;
    private volatile boolean hasBase;
    private volatile boolean isClosed;
    private final BooleanSupplier isEnding;
    private final RescueMode rescue;
    private final ConnectionGate gate = new ConnectionGate();
    /** When the connection was lost, by the ticker; now and then later than it was. */
    private volatile long lostAtNs;

    private CuratorZnodes(ZooKeeperConfig config, Ticker ticker, BooleanSupplier isEnding, RescueMode rescue) {
        this.rescue = rescue;
        this.config = config;
        this.ticker = ticker;
        this.isEnding = isEnding;
        this.lostAtNs = ticker.nanoTime();
        this.acl = config.access().closesZnodes() ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
        this.login = new SecretLogin(config.access());
        this.client = newClient(config, login);
        this.watches = new Watches(this::path);
    }

    /**
     * Starts connecting and returns at once; calls wait for the connection within their own deadlines. The session is
     * kept and renewed until {@link #close}.
     */
    public static CuratorZnodes connect(ZooKeeperConfig config, Ticker ticker) {
        return connect(config, ticker, () -> false, new RescueMode());
    }

    /** No call waits for a connection while {@code isEnding} is true. When the rescue mode is entered, the session ends for good. */
    public static CuratorZnodes connect(ZooKeeperConfig config, Ticker ticker, BooleanSupplier isEnding,
            RescueMode rescue) {
        CuratorZnodes znodes = new CuratorZnodes(config, ticker, isEnding, rescue);
        // Unlike the listeners of the state, this one runs on the client's event thread, so before the next connection shows.
        znodes.client.getCuratorListenable().addListener((_, event) -> znodes.noteLoss(event.getWatchedEvent()));
        znodes.client.getConnectionStateListenable().addListener((_, next) -> znodes.stateChanged(next));
        znodes.client.start();
        rescue.whenEntered(znodes::leave);
        return znodes;
    }

    /**
     * Has the present connection and each later one checked before it carries a request.
     *
     * @param check may use this session; is repeated if it throws {@link RetriableException}
     */
    public void checkConnectionsWith(Runnable check) {
        gate.checkWith(check);
    }

    private void noteLoss(@Nullable WatchedEvent event) {
        if (event != null
                && (event.getState() == KeeperState.Disconnected || event.getState() == KeeperState.Expired)) {
            gate.lost();
        }
    }

    /** Gives up the ephemerals at once, so that no other node counts on this one. */
    private void leave() {
        listeners.forEach(listener -> listener.sessionChanged(SessionState.LOST));
        Thread.ofPlatform().daemon().name("zookeeper-leave").start(this::close);
    }

    private void stateChanged(ConnectionState next) {
        if (rescue.isOn()) {
            return;
        }
        SessionState seen = switch (next) {
            case CONNECTED -> SessionState.CONNECTED;
            case RECONNECTED -> SessionState.RECONNECTED;
            case SUSPENDED, READ_ONLY -> SessionState.SUSPENDED;
            case LOST -> SessionState.LOST;
        };
        tell(seen);
        if (state.isConnected() && !seen.isConnected()) {
            lostAtNs = ticker.nanoTime();
        }
        state = seen;
        if (seen.isConnected()) {
            try {
                ZooKeeper zooKeeper = client.getZookeeperClient().getZooKeeper();
                if (login.advice().isPresent()) {
                    watches.forgetLostTries();
                }
                login.check(zooKeeper);
                watches.armAll(zooKeeper);
            } catch (Exception e) {
                // Lost again already; the next reconnection arms them.
                LOG.debug("watches are not armed: {}", e.toString());
            }
            watches.fireAll();
        }
        listeners.forEach(listener -> listener.sessionChanged(seen));
    }

    /** The only place that logs the state of the connection. */
    private void tell(SessionState seen) {
        String servers = config.connectString();
        switch (seen) {
            case CONNECTING, CONNECTED -> LOG.info("Connected to ZooKeeper at {}", servers);
            case RECONNECTED -> LOG.info("Connected to ZooKeeper at {} again", servers);
            case SUSPENDED -> LOG.warn("The connection to ZooKeeper at {} is lost; retrying", servers);
            case LOST -> LOG.warn("The session with ZooKeeper at {} has expired after {} s without an answer; retrying",
                    servers, config.sessionTimeout().toSeconds());
        }
    }

    @Override
    public Optional<Znode> read(String path) {
        return reading(path, zooKeeper -> {
            Stat stat = new Stat();
            try {
                byte[] data = zooKeeper.getData(path(path), false, stat);
                watches.seen(path, stat.getNumChildren());
                return Optional.of(znode(data, stat));
            } catch (KeeperException.NoNodeException e) {
                return Optional.empty();
            }
        });
    }

    private static Znode znode(byte[] data, Stat stat) {
        return new Znode(new String(data, StandardCharsets.UTF_8), stat.getVersion(), stat.getMzxid(),
                stat.getMtime(), stat.getEphemeralOwner(), counts(stat));
    }

    private static ChildCounts counts(Stat stat) {
        return new ChildCounts(stat.getCversion(), stat.getNumChildren());
    }

    @Override
    public List<Optional<Znode>> readAll(List<String> paths) {
        List<Optional<Znode>> out = new ArrayList<>(paths.size());
        for (int from = 0; from < paths.size(); from += PipelinedReads.MAX_IN_FLIGHT) {
            List<String> batch = paths.subList(from, Math.min(paths.size(), from + PipelinedReads.MAX_IN_FLIGHT));
            List<String> absolute = batch.stream().map(this::path).toList();
            out.addAll(reading(batch.getFirst(), zooKeeper -> PipelinedReads.read(zooKeeper, absolute,
                    config.operationTimeout(), CuratorZnodes::znode)));
        }
        return out;
    }

    @Override
    public List<String> children(String path) {
        return reading(path, zooKeeper -> {
            try {
                return List.copyOf(zooKeeper.getChildren(path(path), false));
            } catch (KeeperException.NoNodeException e) {
                return List.of();
            }
        });
    }

    @Override
    public Optional<Children> list(String path) {
        return reading(path, zooKeeper -> {
            Stat stat = new Stat();
            try {
                List<String> names = zooKeeper.getChildren(path(path), false, stat);
                watches.seen(path, stat.getNumChildren());
                return Optional.of(new Children(names, counts(stat)));
            } catch (KeeperException.NoNodeException e) {
                return Optional.empty();
            }
        });
    }

    @Override
    public boolean exists(String path) {
        return reading(path, zooKeeper -> zooKeeper.exists(path(path), false) != null);
    }

    @Override
    public List<String> multi(List<ZnodeOp> ops) {
        MultiRequest.requireFits(ops, config);
        Deadline deadline = Deadline.after(ticker, config.operationTimeout());
        ZooKeeper zooKeeper = connected("multi", deadline);
        ensureBase(zooKeeper);
        List<Op> converted = MultiRequest.convert(ops, acl, this::path);
        try {
            List<OpResult> results = zooKeeper.multi(converted);
            List<String> paths = new ArrayList<>(ops.size());
            for (int i = 0; i < ops.size(); i++) {
                paths.add(results.get(i) instanceof OpResult.CreateResult created ? relative(created.getPath())
                        : ops.get(i).path());
            }
            return paths;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnknownOutcomeException("interrupted while a multi was under way: " + MultiRequest.describe(ops),
                    e);
        } catch (KeeperException e) {
            throw MultiRequest.failed(ops, e);
        }
    }

    @Override
    public void ensurePath(String path) {
        Deadline deadline = Deadline.after(ticker, config.operationTimeout());
        while (true) {
            ZooKeeper zooKeeper = connected(path, deadline);
            try {
                create(zooKeeper, path(path));
                return;
            } catch (InterruptedException e) {
                throw interrupted(path, e);
            } catch (KeeperException e) {
                // Creating what may be there is harmless to repeat.
                pauseOrThrow(path, e, deadline);
            }
        }
    }

    private void ensureBase(ZooKeeper zooKeeper) {
        if (hasBase) {
            return;
        }
        try {
            create(zooKeeper, config.basePath());
            hasBase = true;
        } catch (InterruptedException e) {
            throw interrupted(config.basePath(), e);
        } catch (KeeperException e) {
            throw new RetriableException("not sent: the base path could not be created: " + config.basePath(), e);
        }
    }

    private void create(ZooKeeper zooKeeper, String absolute) throws KeeperException, InterruptedException {
        if (zooKeeper.exists(absolute, false) != null) {
            return;
        }
        int slash = absolute.lastIndexOf('/');
        if (slash > 0) {
            create(zooKeeper, absolute.substring(0, slash));
        }
        try {
            zooKeeper.create(absolute, new byte[0], acl, CreateMode.PERSISTENT);
        } catch (KeeperException.NodeExistsException e) {
            LOG.trace("{} was created by another", absolute);
        }
    }

    /**
     * Gives all znodes of the cluster that exist to those who may use the ones that this process makes.
     *
     * @param progress is told how many are done
     * @return how many there were
     */
    public long changeAccess(LongConsumer progress) {
        Deadline deadline = Deadline.after(ticker, config.operationTimeout());
        ZooKeeper zooKeeper = connected("/", deadline);
        try {
            return new ZnodeOwnership(zooKeeper, acl, config.operationTimeout()).change(config.basePath(), progress);
        } catch (InterruptedException e) {
            throw interrupted("/", e);
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof KeeperException refusal) {
                throw MultiRequest.refused(String.valueOf(refusal.getPath()), refusal.code(), refusal);
            }
            throw new RetriableException("ZooKeeper did not answer in time; it is safe to retry", e);
        }
    }

    @Override
    public Watch watch(String path, Runnable onChange) {
        Watch watch = watches.add(path, onChange);
        try {
            if (state.isConnected()) {
                watches.arm(client.getZookeeperClient().getZooKeeper(), path);
            }
        } catch (Exception e) {
            // Armed when the connection is back.
            LOG.debug("the watch of {} is not armed yet: {}", path, e.toString());
        }
        return watch;
    }

    @Override
    public void addSessionListener(SessionListener listener) {
        listeners.add(listener);
    }

    @Override
    public SessionState sessionState() {
        return rescue.isOn() ? SessionState.LOST : state;
    }

    @Override
    public long sessionId() {
        try {
            return client.getZookeeperClient().getZooKeeper().getSessionId();
        } catch (Exception e) {
            LOG.debug("no session: {}", e.toString());
            return 0;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        client.close();
    }

    /** ZooKeeper's own client, for tests that end its session. */
    ZooKeeper currentHandle() throws Exception {
        return client.getZookeeperClient().getZooKeeper();
    }

    interface Read<T> {
        T from(ZooKeeper zooKeeper) throws KeeperException, InterruptedException, ExecutionException, TimeoutException;
    }

    <T> T reading(String path, Read<T> read) {
        Deadline deadline = Deadline.after(ticker, config.operationTimeout());
        while (true) {
            ZooKeeper zooKeeper = connected(path, deadline);
            try {
                return read.from(zooKeeper);
            } catch (InterruptedException e) {
                throw interrupted(path, e);
            } catch (KeeperException | ExecutionException | TimeoutException e) {
                pauseOrThrow(path, e, deadline);
            }
        }
    }

    /** Waits for a connection; what is not connected by then is not sent. */
    private ZooKeeper connected(String path, Deadline deadline) {
        long startNs = ticker.nanoTime();
        try {
            while (!isClosed) {
                rescue.requireOff();
                if (watches.awaitKind(PAUSE) && client.getZookeeperClient().isConnected()) {
                    ZooKeeper zooKeeper = client.getZookeeperClient().getZooKeeper();
                    if (isChecked(deadline)) {
                        return zooKeeper;
                    }
                }
                if (deadline.isPassed() || isEnding.getAsBoolean() || isShortWaitOver(startNs)) {
                    throw new NotConnectedException("not sent: no connection to ZooKeeper at " + config.connectString()
                            + " for " + Duration.ofNanos(ticker.nanoTime() - lostAtNs).toSeconds() + " s: " + path
                            + login.advice().map(advice -> ". " + advice).orElse(""));
                }
                if (!deadline.sleep(PAUSE)) {
                    throw new InterruptedException();
                }
            }
            rescue.requireOff();
            throw new RetriableException("not sent: the ZooKeeper client is closed: " + path);
        } catch (InterruptedException e) {
            throw interrupted(path, e);
        } catch (RetriableException e) {
            throw e;
        } catch (Exception e) {
            throw new RetriableException("not sent: no connection to ZooKeeper at " + config.connectString() + ": "
                    + path, e);
        }
    }

    private boolean isChecked(Deadline deadline) throws InterruptedException {
        try {
            boolean isChecked = gate.pass(PAUSE);
            rescue.requireOff();
            return isChecked;
        } catch (RetriableException e) {
            if (e instanceof NotConnectedException || deadline.isPassed()) {
                throw e;
            }
            LOG.debug("The connection is not checked yet: {}", e.getMessage());
            return false;
        }
    }

    private boolean isShortWaitOver(long startNs) {
        long nowNs = ticker.nanoTime();
        return !state.isConnected() && nowNs - startNs > SHORT_WAIT.toNanos()
                && nowNs - lostAtNs > config.operationTimeout().toNanos();
    }

    private void pauseOrThrow(String path, Exception cause, Deadline deadline) {
        if (cause instanceof KeeperException keeper) {
            login.answered(keeper.code());
        }
        if (cause instanceof KeeperException keeper && keeper.code() == KeeperException.Code.NOAUTH) {
            throw MultiRequest.refused(path, keeper.code(), keeper);
        }
        if (!Retry.every(PAUSE).pause(deadline)) {
            throw new RetriableException("ZooKeeper did not answer in time: " + path
                    + login.advice().map(advice -> ". " + advice).orElse(""), cause);
        }
    }

    private static RetriableException interrupted(String path, InterruptedException e) {
        Thread.currentThread().interrupt();
        return new RetriableException("interrupted: " + path, e);
    }

    String path(String relative) {
        return relative.equals("/") ? config.basePath() : config.basePath() + relative;
    }

    private String relative(String absolute) {
        return absolute.substring(config.basePath().length());
    }

    /** Not started yet. It never retries by itself. */
    private static CuratorFramework newClient(ZooKeeperConfig config, SecretLogin login) {
        int sessionTimeoutMs = Math.toIntExact(config.sessionTimeout().toMillis());
        CuratorFrameworkFactory.Builder builder = CuratorFrameworkFactory.builder()
                .connectString(config.connectString())
                .sessionTimeoutMs(sessionTimeoutMs)
                .connectionTimeoutMs(Math.toIntExact(Math.min(sessionTimeoutMs, config.operationTimeout().toMillis())))
                .retryPolicy((_, _, _) -> false)
                .zkClientConfig(
                        config.access().tls().<ClientConfig> map(SecureClientConfig::new).orElseGet(ClientConfig::new))
                .zookeeperFactory(new ConfigurableZookeeperFactory() {
                    @Override
                    public ZooKeeper newZooKeeper(String servers, int timeoutMs, Watcher watcher, boolean canBeReadOnly,
                            ZKClientConfig settings) throws Exception {
                        return login.offer(super.newZooKeeper(servers, timeoutMs, watcher, canBeReadOnly, settings));
                    }
                })
                .ensembleTracker(false)
                .dontUseContainerParents();
        config.access()
                .identity()
                .ifPresent(
                        identity -> builder.authorization("digest", identity.getBytes(StandardCharsets.UTF_8)));
        return builder.build();
    }
}

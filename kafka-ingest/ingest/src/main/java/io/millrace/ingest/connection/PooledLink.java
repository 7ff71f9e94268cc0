package io.millrace.ingest.connection;

import io.millrace.coordination.thread.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pools of connections, and the thread {@code kafka-link} that owns them. For any thread. */
public final class PooledLink implements BrokerLink, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PooledLink.class);
    private static final long IDLE_MS = 1000;

    private final Time time = new SteadyTime();
    private final Metrics metrics = new Metrics();
    private final KafkaClient network;
    /** At most one request of each waiting thread. */
    private final Queue<BrokerRequest> incoming = new ConcurrentLinkedQueue<>();
    private final Map<BrokerRequest.Route, ConnectionPool> pools = new HashMap<>();
    private int lastId;
    private volatile int connectionCount;
    private volatile boolean isClosed;

    /**
     * Connects at the first request.
     *
     * @throws KafkaException the security settings cannot be used
     */
    public PooledLink(AdminClientConfig config) {
        LogContext log = new LogContext("[shared connections] ");
        Selector selector = new Selector(AnswerLimit.of(config),
                config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG), metrics, time, "link",
                Map.of(), false, ClientUtils.createChannelBuilder(config, time, log), log);
        this.network = new NetworkClient(selector, new ManualMetadataUpdater(), "millrace", 1,
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG), time, true,
                new ApiVersions(), log, MetadataRecoveryStrategy.NONE, BootstrapConfiguration.DISABLED, false);
        var _ = Threads.PLATFORM.start("kafka-link", this::run);
    }

    @Override
    public AbstractResponse ask(Node broker, Lane lane, String clientId, AbstractRequest.Builder<?> body,
            Duration timeout) {
        BrokerRequest request = new BrokerRequest(new BrokerRequest.Route(broker.host(), broker.port(), lane), clientId,
                body, time.milliseconds(), new CompletableFuture<>());
        if (isClosed) {
            throw new IllegalStateException("the connections to the brokers are closed");
        }
        incoming.add(request);
        network.wakeup();
        try {
            return request.answer().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw new InterruptException(e); // sets the flag again
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("no answer from broker " + request.route().address() + " to " + body.apiKey(),
                    e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e);
        } finally {
            request.answer().cancel(false);
        }
    }

    public int connectionCount() {
        return connectionCount;
    }

    private void run() {
        try {
            while (!isClosed) {
                try {
                    doWork();
                } catch (RuntimeException e) { // such as an answer that cannot be parsed
                    LOG.warn("The shared connections to Kafka failed and are opened again", e);
                    closePools();
                }
            }
        } finally {
            isClosed = true;
            closePools();
            Utils.closeQuietly(network, "shared connections to brokers");
            metrics.close();
        }
    }

    private void doWork() {
        for (BrokerRequest next = incoming.poll(); next != null; next = incoming.poll()) {
            pools.computeIfAbsent(next.route(), route -> new ConnectionPool(route, network, () -> ++lastId)).add(next);
        }
        long nowMs = time.milliseconds();
        boolean hasWaiting = false;
        int open = 0;
        for (Iterator<ConnectionPool> all = pools.values().iterator(); all.hasNext();) {
            ConnectionPool pool = all.next();
            pool.doWork(nowMs);
            hasWaiting |= pool.hasWaiting();
            open += pool.openCount();
            if (pool.isUnused(nowMs)) {
                pool.close();
                all.remove();
            }
        }
        connectionCount = open;
        List<ClientResponse> _ = network.poll(hasWaiting ? ConnectionPool.TIMEOUT_MS : IDLE_MS, nowMs);
    }

    private void closePools() {
        pools.values().forEach(ConnectionPool::close);
        pools.clear();
    }

    /** Does not wait for the thread. */
    @Override
    public void close() {
        isClosed = true;
        network.wakeup();
    }
}

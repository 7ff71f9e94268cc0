package io.millrace.server.tcp;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.TcpPorts;
import io.millrace.server.wire.ListenPort;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports of the native protocol. Thread-safe.
 *
 * <p>Threads: {@code tcp-io-*} move bytes and never wait; a virtual thread {@code tcp-connection} serves each connection;
 * {@code tcp-query-*} run one statement each.
 */
public final class TcpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TcpServer.class);
    private static final String STAYS_CLOSED = "A port of the native protocol stays closed. {}";
    private static final int IO_THREADS = 2;
    private static final Duration KILL_GRACE = Duration.ofSeconds(5);

    private final TcpServices services;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(IO_THREADS, new DefaultThreadFactory("tcp-io"),
            NioIoHandler.newFactory());
    /** Platform threads: a statement waits in native code, and needs a deep stack. */
    private final ExecutorService workers = Executors.newCachedThreadPool(new DefaultThreadFactory("tcp-query"));
    private final ChannelGroup listeners = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Set<Conversation> conversations = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> ports = new TreeMap<>();
    private volatile @Nullable Deadline stopping;

    private TcpServer(TcpServices services) {
        this.services = services;
    }

    /**
     * A port that cannot be opened is logged and stays closed.
     *
     * @param tls the node's certificate, if it has one that can be used
     */
    public static TcpServer start(TcpServices services, Optional<TlsFiles> tls, Meters meters) {
        TcpServer server = new TcpServer(services);
        meters.gauge("ClickHouseMetrics_TCPConnection", "Open connections of native protocol clients.",
                server.conversations::size);
        TcpPorts wanted = services.config().get().securePorts().tcp();
        try {
            wanted.problems().forEach(problem -> LOG.error(STAYS_CLOSED, problem));
            wanted.secure().ifPresent(port -> server.bindSecure(port, tls));
            wanted.plain().ifPresent(port -> server.bindPlain(port, wanted.isPlainNamed()));
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    private void bindPlain(int port, boolean isNamed) {
        try {
            bind("tcp", TcpPorts.PLAIN_KEY, port, Optional.empty());
        } catch (ConfigException e) {
            if (isNamed) {
                LOG.error(STAYS_CLOSED, e.getMessage());
            } else {
                LOG.info(STAYS_CLOSED, e.getMessage());
            }
        }
    }

    private void bindSecure(int port, Optional<TlsFiles> tls) {
        if (tls.isEmpty()) {
            LOG.error(STAYS_CLOSED, TcpPorts.SECURE_KEY + " needs a certificate in openSSL.server");
            return;
        }
        try {
            bind("tcp_secure", TcpPorts.SECURE_KEY, port, tls);
        } catch (ConfigException e) {
            LOG.error(STAYS_CLOSED, e.getMessage());
        }
    }

    private void bind(String service, String key, int port, Optional<TlsFiles> tls) {
        String host = services.config().get().listenHost();
        Channel listener = new ListenPort(key, host, port).bind(loops, channel -> accept(channel, tls));
        listeners.add(listener);
        ports.put(service, ((InetSocketAddress) listener.localAddress()).getPort());
        LOG.info("Native protocol at {}:{} ({})", host, ports.get(service), key);
    }

    /** Event loop. */
    private void accept(SocketChannel channel, Optional<TlsFiles> tls) {
        NodeConfig config = services.config().get();
        TcpSocket socket = new TcpSocket(channel, config.http().headTimeout());
        boolean isAdmitted = services.admission().addConnection();
        channel.closeFuture().addListener(_ -> services.admission().removeConnection());
        if (!isAdmitted) {
            LOG.warn("connection from {} closed: {} are open, which is the limit", channel.remoteAddress(),
                    config.http().maxConnections());
            socket.close();
            return;
        }
        tls.ifPresent(
                files -> channel.pipeline().addLast(new SslHandler(files.serverEngine(config.tls().server().check()))));
        channel.pipeline().addLast(socket);
        channels.add(channel);
        Conversation conversation = new Conversation(socket, services, workers);
        conversations.add(conversation);
        channel.closeFuture().addListener(_ -> conversations.remove(conversation));
        if (stopping != null) {
            conversation.endWhenIdle();
        }
        Thread.ofVirtual().name("tcp-connection").start(conversation);
    }

    /** The ports that were bound: {@code tcp}, {@code tcp_secure}, both or none. */
    public Map<String, Integer> ports() {
        return Collections.unmodifiableMap(ports);
    }

    /** Takes no new statement. {@link #close} lets the running ones go on until {@code maxWait} from now. */
    public void stopAccepting(Duration maxWait) {
        stopping = Deadline.after(Ticker.SYSTEM, maxWait);
        listeners.close().awaitUninterruptibly();
        conversations.forEach(Conversation::endWhenIdle);
    }

    @Override
    public void close() {
        listeners.close().awaitUninterruptibly();
        Deadline deadline = stopping;
        if (deadline != null) {
            channels.newCloseFuture().awaitUninterruptibly(Math.max(0, deadline.remainingNs()), TimeUnit.NANOSECONDS);
        }
        channels.close().awaitUninterruptibly(KILL_GRACE.toMillis());
        workers.shutdownNow();
        try {
            if (!workers.awaitTermination(KILL_GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.error("Native protocol: statements are still running after being interrupted");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        loops.shutdownGracefully(0, KILL_GRACE.toSeconds(), TimeUnit.SECONDS).awaitUninterruptibly();
    }
}

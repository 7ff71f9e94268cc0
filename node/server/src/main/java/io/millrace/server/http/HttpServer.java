package io.millrace.server.http;

import io.millrace.api.configfile.ConfigException;
import io.millrace.database.meter.MeterList;
import io.millrace.database.session.QueryService;
import io.millrace.server.console.WebConsole;
import io.millrace.server.http.RequestTarget.Route;
import io.millrace.server.wire.Admission;
import io.millrace.server.wire.ClientGoneException;
import io.millrace.server.wire.ErrorReport;
import io.millrace.server.wire.ListenPort;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ClickHouse's HTTP interface. {@link #start} binds; {@link #close} ends everything it started. Thread-safe.
 *
 * <p>Threads: {@code http-io-*} move bytes and never wait; {@code http-query-*} run one statement each;
 * {@code http-meters-*} reads the meters, for one request at a time; {@code http-console} (virtual) answers one request
 * for the console; {@code http-upkeep} forgets old sessions and kills statements whose client is gone.
 */
public final class HttpServer {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int IO_THREADS = 2;
    private static final long PACE_CHECK_MS = 500;
    private static final Duration KILL_AGAIN = Duration.ofMillis(500);
    private static final Duration KILL_GRACE = Duration.ofSeconds(5);

    private final HttpServerOptions options;
    private final QueryService queries;
    private final OutputEncodings encodings;
    private final StaticPages pages;
    private final RequestMeters requests;
    private final SessionRegistry sessions = new SessionRegistry(System::nanoTime);
    private final EventLoopGroup loops;
    private final ThreadPoolExecutor workers;
    private final Admission admission;
    /** A thread of its own, since meters query the disk and every table. It queues at most one request for each connection. */
    private final ThreadPoolExecutor meterReader;
    private final Optional<WebConsole> console;
    /** Has a thread for one request of a connection at most. */
    private final ExecutorService consoleThreads = Executors
            .newThreadPerTaskExecutor(Thread.ofVirtual().name("http-console").factory());
    private final ScheduledExecutorService upkeep;
    private final Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Optional<HttpsPort> https;
    /** Keyed by the names of {@link #ports}. Complete once the server has started. */
    private final Map<String, Channel> listeners = new LinkedHashMap<>();
    private boolean closed;

    private HttpServer(HttpServerOptions options, QueryService queries, OutputEncodings encodings,
            NodeHealth health, MeterList meters, Optional<HttpsPort> https, Optional<WebConsole> console) {
        this.https = https;
        this.console = console;
        this.options = options;
        this.queries = queries;
        this.encodings = encodings;
        this.pages = new StaticPages(options, health, meters);
        this.requests = new RequestMeters(meters);
        this.loops = new MultiThreadIoEventLoopGroup(IO_THREADS, new DefaultThreadFactory("http-io"),
                NioIoHandler.newFactory());
        // Platform threads: a statement waits in native code, which would hold a virtual thread's carrier.
        this.workers = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 60, TimeUnit.SECONDS,
                new SynchronousQueue<>(), new DefaultThreadFactory("http-query"));
        this.admission = new Admission(options.limits());
        this.meterReader = new ThreadPoolExecutor(1, 1, 60, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("http-meters", true));
        this.meterReader.allowCoreThreadTimeOut(true);
        this.upkeep = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("http-upkeep", true));
    }

    /** @throws ConfigException when a port cannot be bound; says which key to change */
    public static HttpServer start(HttpServerOptions options, QueryService queries, OutputEncodings encodings,
            NodeHealth health, MeterList meters, Optional<HttpsPort> https, Optional<WebConsole> console) {
        HttpServer server = new HttpServer(options, queries, encodings, health, meters, https, console);
        try {
            server.bind();
        } catch (RuntimeException e) {
            server.close(Duration.ZERO);
            throw e;
        }
        return server;
    }

    private void bind() {
        if (https.isEmpty() || !https.get().isAlone()) {
            bind("http", options.port(), Optional.empty());
        }
        https.ifPresent(secure -> bind("https", secure.port(), https));
        long sweepMs = 10_000;
        var _ = upkeep.scheduleWithFixedDelay(sessions::expire, sweepMs, sweepMs, TimeUnit.MILLISECONDS);
        var _ = upkeep.scheduleWithFixedDelay(() -> connections.forEach(HttpConnection::checkPace), PACE_CHECK_MS,
                PACE_CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private void bind(String scheme, int port, Optional<HttpsPort> secure) {
        Channel listener = new ListenPort(scheme + "_port", options.listenHost(), port).bind(loops, channel -> {
            ClientPace pace = new ClientPace(options.limits(), System::nanoTime);
            secure.ifPresent(tls -> channel.pipeline().addLast(tls.newHandler()));
            channel.pipeline()
                    .addLast(pace)
                    .addLast(new HttpRequestDecoder(new HttpDecoderConfig()
                            .setMaxInitialLineLength(options.limits().maxLineBytes())
                            .setMaxHeaderSize(options.limits().maxHeaderBytes())
                            .setMaxChunkSize(CHUNK_BYTES)))
                    .addLast(new AnswerEncoder())
                    .addLast(requests.newHandler())
                    .addLast(new HttpConnection(HttpServer.this, pace));
        });
        listeners.put(scheme, listener);
        LOG.info("HTTP interface at {}://{}:{}", scheme, options.listenHost(), ports().get(scheme));
    }

    /** The ports that are bound, also when 0 was asked for: {@code http}, {@code https}, or both. */
    public Map<String, Integer> ports() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        listeners.forEach((scheme, listener) -> {
            if (listener.localAddress() instanceof InetSocketAddress local) {
                ports.put(scheme, local.getPort());
            }
        });
        return ports;
    }

    /** The port without TLS. */
    public int port() {
        Integer port = ports().get("http");
        if (port == null) {
            throw new IllegalStateException("the HTTP server has no port without TLS, or is closed");
        }
        return port;
    }

    /**
     * Takes no new request, lets running ones end until {@code deadline} from now, then kills them. Returns when all
     * threads have ended, or are given up on with a line in the log. Idempotent.
     */
    public void close(Duration deadline) {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        long endNs = System.nanoTime() + deadline.toNanos();
        boolean interrupted = false;
        listeners.values().forEach(listener -> listener.close().awaitUninterruptibly());
        connections.forEach(HttpConnection::closeWhenIdle);
        workers.shutdown();
        try {
            if (!workers.awaitTermination(endNs - System.nanoTime(), TimeUnit.NANOSECONDS)
                    && workers.getActiveCount() > 0) {
                LOG.warn("HTTP: {} statements still run at the deadline and are killed", workers.getActiveCount());
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        // Answers that are complete go out before their connections close.
        channels.newCloseFuture().awaitUninterruptibly(Math.max(0, endNs - System.nanoTime()), TimeUnit.NANOSECONDS);
        channels.close().awaitUninterruptibly(KILL_GRACE.toNanos(), TimeUnit.NANOSECONDS);
        workers.shutdownNow();
        try {
            if (!workers.awaitTermination(KILL_GRACE.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.error("HTTP: {} statements are still running after being interrupted", workers.getActiveCount());
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        meterReader.shutdownNow();
        consoleThreads.shutdownNow();
        upkeep.shutdown();
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The counts that other SQL ports share. */
    public Admission admission() {
        return admission;
    }

    HttpServerOptions options() {
        return options;
    }

    StaticPages pages() {
        return pages;
    }

    /** Event loop. @return false when there are too many connections */
    boolean admit(HttpConnection connection, Channel channel) {
        connections.add(connection);
        channels.add(channel);
        return admission.addConnection();
    }

    void forget(HttpConnection connection) {
        if (connections.remove(connection)) {
            admission.removeConnection();
        }
    }

    /** Event loop: a worker takes over. @return the answer if none does, else empty */
    List<HttpObject> run(HttpExchange exchange, HttpConnection connection) {
        Admission.Slot slot;
        try {
            slot = admission.beginStatement();
        } catch (UserException e) {
            return refusal(exchange, e);
        }
        StatementExchange statement = new StatementExchange(exchange, options, queries, encodings, sessions, admission,
                slot);
        try {
            workers.execute(() -> {
                Duration delay = Duration.ZERO;
                try {
                    delay = statement.run();
                } catch (RuntimeException | Error e) {
                    connection.finish(false);
                    throw e;
                }
                if (delay.isZero()) {
                    answer(statement, connection);
                } else {
                    answerLater(statement, connection, delay);
                }
            });
            return List.of();
        } catch (RejectedExecutionException e) {
            slot.release();
            return refusal(exchange, new UserException(ErrorCode.ABORTED, "The server is stopping", e));
        }
    }

    /** Event loop: as {@link #run}, for a page. */
    List<HttpObject> page(HttpExchange exchange, Route route, HttpConnection connection) {
        RequestTarget target = exchange.target();
        if (console.isPresent()
                && console.get().takes(exchange.method().name(), target.path(), target.hasQuery(), exchange::header)) {
            return answerOn(consoleThreads, exchange, connection,
                    () -> pages.answer(exchange, console.get().answer(target.path(), exchange::header)));
        }
        return route == Route.METRICS
                ? answerOn(meterReader, exchange, connection, () -> pages.answer(exchange, route))
                : pages.answer(exchange, route);
    }

    /** For a page that may have to wait. */
    private List<HttpObject> answerOn(Executor threads, HttpExchange exchange, HttpConnection connection,
            Supplier<List<HttpObject>> page) {
        try {
            threads.execute(() -> {
                boolean isSent = false;
                try {
                    page.get().forEach(exchange.responses()::send);
                    isSent = true;
                } catch (ClientGoneException e) {
                    LOG.debug("{}: {}", exchange.target(), e.getMessage());
                } finally {
                    connection.finish(isSent);
                }
            });
            return List.of();
        } catch (RejectedExecutionException e) {
            return refusal(exchange, new UserException(ErrorCode.ABORTED, "The server is stopping", e));
        }
    }

    private static void answer(StatementExchange statement, HttpConnection connection) {
        boolean keepAlive = false;
        try {
            keepAlive = statement.answer();
        } finally {
            connection.finish(keepAlive);
        }
    }

    /** Holds the connection meanwhile, but no thread and no permit. */
    private void answerLater(StatementExchange statement, HttpConnection connection, Duration delay) {
        try {
            var _ = upkeep.schedule(() -> {
                try {
                    workers.execute(() -> answer(statement, connection));
                } catch (RejectedExecutionException e) {
                    LOG.debug("closing: a refusal is not sent", e);
                    connection.finish(false);
                }
            }, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing: a refusal does not wait", e);
            answer(statement, connection);
        }
    }

    private List<HttpObject> refusal(HttpExchange exchange, UserException why) {
        return new AnswerHeaders(options).failure(exchange, ErrorReport.of(why, false), false);
    }

    /** Event loop: nobody waits for this statement any more. */
    void clientGone(HttpExchange exchange) {
        try {
            upkeep.execute(() -> killUntilDone(exchange));
        } catch (RejectedExecutionException e) {
            LOG.debug("closing: workers are interrupted instead", e);
        }
    }

    /** Kills repeatedly, because a statement may not have been registered yet at the first try. */
    private void killUntilDone(HttpExchange exchange) {
        String queryId = exchange.runningQueryId();
        if (exchange.isDone()) {
            return;
        }
        if (queryId != null) {
            queries.kill(queryId);
        }
        if (!upkeep.isShutdown()) {
            var _ = upkeep.schedule(() -> killUntilDone(exchange), KILL_AGAIN.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}

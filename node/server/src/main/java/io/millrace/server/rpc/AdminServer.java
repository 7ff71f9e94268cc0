package io.millrace.server.rpc;

import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.millrace.api.configfile.ConfigException;
import io.millrace.api.rpc.CurrentSslContext;
import io.millrace.api.rpc.proto.AdminGrpc;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.login.Authentication;
import io.millrace.server.zkrecovery.ZkRecovery;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port of the admin RPC: {@link #start} binds, {@link #close} ends everything it started. For any thread. */
public final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int MAX_CALLS_PER_CONNECTION = 16;
    /** A token with many groups is longer than the 8 KiB that gRPC allows by default. */
    private static final int MAX_METADATA_BYTES = 64 << 10;
    private static final int MAX_REQUEST_BYTES = 64 << 10;
    private static final int GRACE_SECONDS = 2;
    /** The name that gRPC's health service is asked for. */
    static final String READY = "ready";
    private static final Duration READINESS_PAUSE = Duration.ofMillis(500);

    private final Server server;
    private final HealthStatusManager health;
    private final ExecutorService calls;
    private final int port;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private AdminServer(Server server, HealthStatusManager health, ExecutorService calls) {
        this.server = server;
        this.health = health;
        this.calls = calls;
        this.port = server.getPort();
    }

    /**
     * Binds and serves.
     *
     * @param host address to bind
     * @param port 0 takes a free one
     * @param authentication of callers; only health needs none
     * @param tls for all callers; empty for plain connections
     * @param failpoints that may be armed by calls; empty on every node but those of tests
     * @throws ConfigException the port cannot be bound; the message says what to do
     */
    public static AdminServer start(String host, int port, AdminSource source, Authentication authentication,
            CallRights rights, Optional<CurrentSslContext> tls, Optional<ArmedFailpoints> failpoints,
            Optional<Rebalancer> rebalancer,
            Optional<ZkRecovery> recovery, Optional<BackupService> backups) {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new ConfigException("The admin RPC cannot listen on '" + host
                    + "': that is not an address of this machine. Correct listen_host in the configuration.");
        }
        HealthStatusManager health = new HealthStatusManager();
        ExecutorService calls = Executors
                .newThreadPerTaskExecutor(Thread.ofVirtual().name("rpc-", 0).factory());
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .executor(calls)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .maxInboundMessageSize(MAX_REQUEST_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .intercept(new CallerCheck(authentication, rights, source.drain()))
                .addService(new AdminService(source))
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance());
        tls.ifPresent(builder::sslContext);
        source.drain().ifPresent(builder::addService);
        failpoints.ifPresent(armed -> builder.addService(new FailpointService(armed, source.nodeName())));
        rebalancer.ifPresent(it -> builder.addService(new RebalanceService(it, source.nodeName())));
        backups.ifPresent(builder::addService);
        recovery.map(RecoveryService::new).ifPresent(builder::addService);
        Server server = builder.build();
        try {
            server.start();
        } catch (IOException e) {
            server.shutdownNow();
            calls.shutdownNow();
            throw cannotBind(host, port, e);
        }
        health.setStatus(AdminGrpc.SERVICE_NAME, ServingStatus.SERVING);
        LOG.info("admin RPC at {}:{}{}", host, server.getPort(), tls.isPresent() ? ", over TLS" : "");
        return new AdminServer(server, health, calls);
    }

    private static ConfigException cannotBind(String host, int port, IOException failure) {
        String why = failure.getCause() == null ? failure.getMessage() : failure.getCause().getMessage();
        return new ConfigException("The admin RPC cannot listen on " + host + ":" + port + " (" + why
                + "). If another process has the port, stop it, or set rpc_port in the configuration to a free one (0 takes"
                + " any); ports below 1024 need rights; listen_host must be an address of this machine.", failure);
    }

    /** The port that it listens on. */
    public int port() {
        return port;
    }

    /** Makes the health service report this readiness under {@value #READY}, with a short delay. */
    public void followReadiness(BooleanSupplier isReady) {
        health.setStatus(READY, ServingStatus.NOT_SERVING);
        calls.execute(() -> {
            try {
                while (!isClosed.get()) {
                    health.setStatus(READY, isReady(isReady) ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
                    Thread.sleep(READINESS_PAUSE);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // closing
            }
        });
    }

    private static boolean isReady(BooleanSupplier asked) {
        try {
            return asked.getAsBoolean();
        } catch (RuntimeException e) {
            LOG.error("The readiness check failed, so the node counts as not ready; retrying", e);
            return false;
        }
    }

    /** Refuses new calls, gives running ones two seconds, ends. */
    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        health.enterTerminalState();
        server.shutdown();
        boolean isInterrupted = false;
        try {
            if (!server.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS)) {
                server.shutdownNow();
                server.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            isInterrupted = true;
        }
        calls.shutdownNow();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

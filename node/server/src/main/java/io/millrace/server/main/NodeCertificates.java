package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.rpc.CurrentSslContext;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.tls.TlsException;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.SecurePorts;
import io.millrace.server.config.TcpPorts;
import io.millrace.server.http.HttpsPort;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates that this node shows, as far as its configuration needs any: read at the start, again when their files change,
 * and when the configuration is read again. Any thread.
 */
final class NodeCertificates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final String RECIPE = ". docs/operate/security.md shows how to make certificates";

    private final Optional<TlsFiles> server;
    private final Optional<TlsFiles> client;
    private final Optional<Loop> renewal;

    private NodeCertificates(Optional<TlsFiles> server, Optional<TlsFiles> client, Loops loops) {
        this.server = server;
        this.client = client;
        List<TlsFiles> files = Stream.of(server, client).flatMap(Optional::stream).toList();
        this.renewal = files.isEmpty() ? Optional.empty()
                : Optional.of(loops
                        .create(LoopSpec.of("tls-renewal", "checking for new certificates", OnFailure.RETRY, PAUSE),
                                _ -> files.forEach(TlsFiles::look))
                        .start());
    }

    /** @throws ConfigException when one is missing or cannot be used; says what to do */
    static NodeCertificates load(ConfigInForce inForce, Loops loops, Meters meters) {
        NodeConfig config = inForce.get();
        TlsSettings server = config.tls().server();
        TlsSettings client = config.tls().client();
        boolean isBetweenNodes = config.securePorts().transfer().isPresent();
        if (config.securePorts().isAny()) {
            require(server.certificate(), server.names().certificate(),
                    "https_port, interserver_https_port or rpc_secure is set, and TLS needs a server certificate");
        }
        if (isBetweenNodes) {
            String why = "interserver_https_port is set, and nodes authenticate each other with certificates";
            require(client.certificate(), client.names().certificate(),
                    why + ", including on outgoing connections");
            require(server.authorities(), server.names().authorities(), why + ", signed by an authority in that file");
            require(client.authorities(), client.names().authorities(), why + ", signed by an authority in that file");
            if (client.check() == Check.NONE) {
                throw new ConfigException("openSSL.client turns certificate verification off (verificationMode or"
                        + " invalidCertificateHandler), but interserver_https_port is set, and nodes"
                        + " always check each other. Set verificationMode to relaxed");
            }
        }
        boolean isShownToOthers = isBetweenNodes
                || config.zooKeeper() != null && config.zooKeeper().isSecure() && client.certificate() != null;
        NodeCertificates certificates = new NodeCertificates(
                readServer(server, config.securePorts()),
                isShownToOthers ? Optional.of(read(client)) : Optional.empty(), loops);
        inForce.follow(next -> certificates.readAgain());
        meters.gauges("millrace_certificate_end_seconds",
                "Unix time when the node's server or client certificate expires.",
                to -> {
                    certificates.server.flatMap(TlsFiles::certificateEnd).ifPresent(end -> tell(to, end, "server"));
                    certificates.client.flatMap(TlsFiles::certificateEnd).ifPresent(end -> tell(to, end, "client"));
                });
        return certificates;
    }

    private static Optional<TlsFiles> readServer(TlsSettings server, SecurePorts ports) {
        if (!ports.isAny() && (ports.tcp().secure().isEmpty() || server.certificate() == null)) {
            return Optional.empty();
        }
        try {
            // Each port decides whether a client must present a certificate. One that is presented must be valid.
            return Optional.of(read(server.withCheck(Check.STRICT)));
        } catch (ConfigException e) {
            if (ports.isAny()) {
                throw e;
            }
            LOG.error("The certificate for {} cannot be used: {}", TcpPorts.SECURE_KEY, e.getMessage());
            return Optional.empty();
        }
    }

    private static void tell(Meters.Reader to, Instant end, String side) {
        to.value((double) end.getEpochSecond(), "side", side);
    }

    private static void require(@Nullable String file, String name, String why) {
        if (file == null) {
            throw new ConfigException(name + " is missing: " + why + RECIPE);
        }
    }

    private static TlsFiles read(TlsSettings settings) {
        try {
            return TlsFiles.load(settings, InstantSource.system());
        } catch (TlsException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    private Runnable readAgain() {
        List<Runnable> steps = new ArrayList<>();
        try {
            server.ifPresent(files -> steps.add(files.readAgain()));
            client.ifPresent(files -> steps.add(files.readAgain()));
        } catch (TlsException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
        return () -> steps.forEach(Runnable::run);
    }

    /** For those who connect to this node; empty if no port speaks TLS. */
    Optional<TlsFiles> server() {
        return server;
    }

    /** The port for HTTP over TLS, if the configuration has one. */
    Optional<HttpsPort> https(NodeConfig config) {
        SecurePorts ports = config.securePorts();
        return ports.https().isEmpty() ? Optional.empty()
                : server.map(files -> new HttpsPort(ports.https().getAsInt(), files, config.tls().server().check(),
                        !ports.isHttpPlain()));
    }

    /** TLS of the admin RPC, if the configuration wants it. */
    Optional<CurrentSslContext> rpc(NodeConfig config) {
        return server.filter(_ -> config.securePorts().isRpcSecure())
                .map(files -> CurrentSslContext.ofServer(files, config.tls().server().check()));
    }

    /** For connections to other nodes; empty if they are plain. */
    Optional<TlsFiles> client() {
        return client;
    }

    @Override
    public void close() {
        renewal.ifPresent(Loop::close);
    }
}

package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.storage.transfer.CallAcceptor;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.TransferGuard;
import io.millrace.storage.transfer.TransferServer;
import io.millrace.storage.transfer.TransferSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where other nodes fetch parts from this one: a plain port, one with TLS, or both. Owned by the thread that opens it. */
final class TransferPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransferPorts.class);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    private final Deque<TransferServer> open = new ConcurrentLinkedDeque<>();
    private final Map<String, String> addresses = new LinkedHashMap<>();

    private final NodeRuns runs;

    private TransferPorts(NodeRuns runs) {
        this.runs = runs;
    }

    /** @throws ConfigException when a port cannot be bound; says which key to change */
    static TransferPorts open(Startup start, String clusterId, TransferSource source, CallAcceptor door) {
        ConfigInForce inForce = start.inForce();
        NodeConfig config = inForce.get();
        if (config.secret().allowsNone() && !config.secret().credentials().isEmpty()) {
            LOG.warn("Nodes without the secret can still fetch parts and run queries, because allow_empty is set in"
                    + " interserver_http_credentials. Remove it when all nodes have the secret");
        }
        TransferPorts ports = new TransferPorts(start.runs());
        try {
            if (config.securePorts().isTransferPlain()) {
                int port = ports.open("interserver_http_port", config.listenHost(), config.transferPort(), clusterId,
                        source, new TransferGuard(() -> inForce.get().secret(), Optional.empty(), Optional.of(door)));
                ports.addresses.put(PeerAddress.PLAIN, config.advertisedHost() + ":" + port);
            }
            if (config.securePorts().transfer().isPresent()) {
                int port = ports.open("interserver_https_port", config.listenHost(),
                        config.securePorts().transfer().getAsInt(), clusterId, source,
                        new TransferGuard(() -> inForce.get().secret(), start.certificates().server(),
                                Optional.of(door), start.certificates()
                                        .client()
                                        .filter(_ -> config.tls().server().check() != TlsSettings.Check.NONE)));
                ports.addresses.put(PeerAddress.SECURE,
                        config.securePorts().transferHost().orElse(config.advertisedHost()) + ":" + port);
            }
        } catch (ConfigException e) {
            ports.close();
            throw e;
        }
        return ports;
    }

    private int open(String key, String host, int configured, String clusterId, TransferSource source,
            TransferGuard guard) {
        return runs.bind(key, configured, port -> {
            try {
                TransferServer server = TransferServer.start(host, port, clusterId, source, IDLE_TIMEOUT, guard);
                open.push(server);
                return server.port();
            } catch (IOException e) {
                throw new ConfigException(e.getMessage() + ". Set " + key
                        + " in the configuration to a free port (0 takes any), or stop the other process", e);
            }
        });
    }

    void showIn(Meters meters) {
        meters.gauge("ClickHouseMetrics_InterserverConnection",
                "Open connections of nodes that fetch parts from this one, or call it.",
                () -> open.stream().mapToInt(TransferServer::connectionCount).sum());
    }

    /** {@code host:port}, keyed by the port's name in a node's addresses. */
    Map<String, String> addresses() {
        return Map.copyOf(addresses);
    }

    @Override
    public void close() {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}

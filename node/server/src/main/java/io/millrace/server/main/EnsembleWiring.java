package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.ensemble.EnsembleSettings;
import io.millrace.coordination.ensemble.EnsembleStatus;
import io.millrace.coordination.ensemble.ServerSupervisor;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.tls.TlsException;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.ZooKeeperSection;
import io.millrace.server.health.ProcessEnd;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ZooKeeper server of a node with {@code zookeeper.server_id}: its settings, and what the node's start has to wait for. */
final class EnsembleWiring implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EnsembleWiring.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ConfigInForce inForce;
    private final String connectString;
    private final boolean isNodeNew;
    private final ServerSupervisor supervisor;

    private EnsembleWiring(ConfigInForce inForce, String connectString, boolean isNodeNew,
            ServerSupervisor supervisor) {
        this.inForce = inForce;
        this.connectString = connectString;
        this.isNodeNew = isNodeNew;
        this.supervisor = supervisor;
    }

    /**
     * @param isNodeNew whether the node has applied no DDL statement yet
     * @throws ConfigException if the server cannot run with this configuration
     */
    static EnsembleWiring start(ConfigInForce inForce, ZooKeeperSection section, ZooKeeperSection.OwnServer own,
            boolean isNodeNew, Loops loops, Meters meters) {
        NodeConfig config = inForce.get();
        warnIfOpen(config, section);
        // This refuses certificates that the node could not connect with, before the server uses them too.
        var _ = ZooKeeperConnection.of(inForce, section.connectString(), ClusterWiring.OPERATION_TIMEOUT);
        EnsembleSettings settings = new EnsembleSettings(own.id(), section.servers(), config.listenHost(),
                config.path().resolve("zookeeper-server"), own.heapBytes(), isNodeNew,
                ZooKeeperConnection.secret(config),
                section.isSecure() ? Optional.of(new EnsembleSettings.Certificates(usable(config.tls().server()),
                        usable(config.tls().client()))) : Optional.empty());
        try {
            ServerSupervisor supervisor = ServerSupervisor.start(settings, loops, meters);
            inForce.follow(next -> () -> supervisor.use(ZooKeeperConnection.secret(next)));
            return new EnsembleWiring(inForce, section.connectString(), isNodeNew, supervisor);
        } catch (IOException e) {
            throw new ConfigException("This node's ZooKeeper server cannot start: " + e.getMessage(), e);
        }
    }

    private static void warnIfOpen(NodeConfig config, ZooKeeperSection section) {
        InetAddress bound = new InetSocketAddress(config.listenHost(), 0).getAddress();
        if (bound != null && !bound.isLoopbackAddress() && !section.isSecure()
                && ZooKeeperConnection.secret(config).allowsNone()) {
            LOG.warn(
                    "Whoever reaches the ports of this node's ZooKeeper server can read and change the cluster's state."
                            + " Set interserver_http_credentials, without allow_empty");
        }
    }

    private static TlsSettings usable(TlsSettings tls) {
        if (tls.certificate() == null || tls.authorities() == null) {
            throw new ConfigException((tls.certificate() == null ? tls.names().certificate()
                    : tls.names().authorities())
                    + " is missing: zookeeper.secure and zookeeper.server_id are set, and the servers and their clients"
                    + " authenticate each other with certificates. docs/operate/security.md shows how to make them");
        }
        try {
            var _ = TlsFiles.load(tls, InstantSource.system());
        } catch (TlsException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
        return tls;
    }

    /**
     * Holds up the node's start until its server is in the quorum. A rolling restart that waits for readiness then never has two servers
     * out. A server that keeps failing is not waited for, since the others may serve the node.
     *
     * @return false if the node is stopping, or cannot run
     */
    boolean awaitServing(BooleanSupplier isStopping, Consumer<String> waitingFor, ProcessEnd end) {
        for (EnsembleStatus status = supervisor.status(); !status.role().isServing()
                && !supervisor.isFailing(); status = supervisor.status()) {
            waitingFor.accept("this node's ZooKeeper server does not serve yet: " + status.waitsFor());
            if (isStopping.getAsBoolean() || !Deadline.after(Ticker.SYSTEM, PAUSE).sleep(PAUSE)) {
                return false;
            }
        }
        if (isNodeNew && !supervisor.clusterHolders().isEmpty()) {
            try {
                awaitCluster(new StartRetry(Ticker.SYSTEM, isStopping, waitingFor));
            } catch (RetriableException stopped) {
                return false;
            } catch (ConfigException | CorruptionException e) {
                end.cannotRun(String.valueOf(e.getMessage()));
                return false;
            }
        }
        return !isStopping.getAsBoolean();
    }

    /**
     * A new node would found a cluster in an empty ensemble. That cluster would block the move or the recovery of the one on the other
     * nodes' disks, and the new node cannot be stopped meanwhile, because the quorum needs its server.
     */
    private void awaitCluster(StartRetry retry) {
        try (CuratorZnodes znodes = CuratorZnodes.connect(
                ZooKeeperConnection.of(inForce, connectString, ClusterWiring.OPERATION_TIMEOUT), Ticker.SYSTEM)) {
            var _ = retry.untilDone("this new node cannot join yet", () -> ClusterRoot.read(znodes)
                    .filter(root -> root.value() instanceof ClusterRoot.Live)
                    .orElseThrow(() -> new RetriableException("ZooKeeper has no cluster, but the node at "
                            + supervisor.clusterHolders().getFirst()
                            + " has the tables of one. Run millrace admin recover there")));
        }
    }

    @Override
    public void close() {
        supervisor.close();
    }
}

package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.tls.KeyStoreFiles;
import io.millrace.coordination.tls.TlsException;
import io.millrace.coordination.zookeeper.EnsembleSecret;
import io.millrace.coordination.zookeeper.ZooKeeperAccess;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.ZooKeeperSection;
import io.millrace.storage.transfer.ClusterSecret;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/** How a node of a configuration connects to ZooKeeper. */
final class ZooKeeperConnection {
    private ZooKeeperConnection() {}

    /**
     * @param servers of the ZooKeeper inside the node, if the configuration names none
     * @throws ConfigException when the certificates cannot be used
     */
    static ZooKeeperConfig of(Supplier<NodeConfig> inForce, String servers, Duration operationTimeout) {
        NodeConfig config = inForce.get();
        ZooKeeperConfig base = ZooKeeperConfig.of(servers);
        ZooKeeperSection section = config.zooKeeper();
        return section == null
                ? base
                : base.withBasePath(section.root())
                        .withTimeouts(section.sessionTimeout(), operationTimeout)
                        .withAccess(new ZooKeeperAccess(section.identity(), section.closesZnodes(),
                                section.isSecure() ? Optional.of(keyStores(config)) : Optional.empty(),
                                () -> secret(inForce.get()), section.ownServer().isPresent()));
    }

    /** The secret between the nodes, in the form in which it guards their ZooKeeper servers. */
    static EnsembleSecret secret(NodeConfig config) {
        ClusterSecret secret = config.secret();
        return new EnsembleSecret(
                secret.credentials().stream().map(each -> each.user() + "\n" + each.password()).toList(),
                secret.allowsNone());
    }

    private static KeyStoreFiles keyStores(NodeConfig config) {
        try {
            return KeyStoreFiles.in(config.path().resolve("zookeeper-tls"), config.tls().client(),
                    InstantSource.system());
        } catch (TlsException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }
}

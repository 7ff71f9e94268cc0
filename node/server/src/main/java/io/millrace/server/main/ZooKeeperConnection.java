package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.tls.KeyStoreFiles;
import io.millrace.coordination.tls.TlsException;
import io.millrace.coordination.zookeeper.ZooKeeperAccess;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.ZooKeeperSection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** How a node of a configuration connects to ZooKeeper. */
final class ZooKeeperConnection {
    private ZooKeeperConnection() {}

    /**
     * @param servers of the ZooKeeper inside the node, if the configuration names none
     * @throws ConfigException when the certificates cannot be used
     */
    static ZooKeeperConfig of(NodeConfig config, String servers, Duration operationTimeout) {
        ZooKeeperConfig base = ZooKeeperConfig.of(servers);
        ZooKeeperSection section = config.zooKeeper();
        return section == null
                ? base
                : base.withBasePath(section.root())
                        .withTimeouts(section.sessionTimeout(), operationTimeout)
                        .withAccess(new ZooKeeperAccess(section.identity(), section.closesZnodes(),
                                section.isSecure() ? Optional.of(keyStores(config)) : Optional.empty()));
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

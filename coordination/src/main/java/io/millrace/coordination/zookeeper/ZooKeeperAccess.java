package io.millrace.coordination.zookeeper;

import io.millrace.coordination.tls.KeyStoreFiles;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Who this process is to ZooKeeper, and who may use the znodes that it makes.
 *
 * @param identity     {@code user:password} of ZooKeeper's scheme {@code digest}
 * @param closesZnodes whether new znodes are for that identity alone; else everyone may use them
 * @param tls          the certificates of connections; without them, connections are plain
 * @param secret       the current secret between the nodes, for servers that the nodes run
 * @param isRunByNodes whether the servers are known to be such; otherwise the secret is used only if they demand a login
 */
public record ZooKeeperAccess(Optional<String> identity, boolean closesZnodes, Optional<KeyStoreFiles> tls,
        Supplier<EnsembleSecret> secret, boolean isRunByNodes) {
    /** No identity, znodes open to everyone, and no TLS. */
    public static final ZooKeeperAccess OPEN = new ZooKeeperAccess(Optional.empty(), false, Optional.empty());

    public ZooKeeperAccess {
        if (identity.isPresent() && identity.get().indexOf(':') < 1) {
            throw new IllegalArgumentException("an identity has the form user:password");
        }
        if (closesZnodes && identity.isEmpty()) {
            throw new IllegalArgumentException("restricting access to znodes needs an identity");
        }
    }

    /** For a process that knows no secret between nodes. */
    public ZooKeeperAccess(Optional<String> identity, boolean closesZnodes, Optional<KeyStoreFiles> tls) {
        this(identity, closesZnodes, tls, () -> EnsembleSecret.NONE, false);
    }

    /** The same access to other servers, of which it is not known who runs them. */
    public ZooKeeperAccess toOtherServers() {
        return new ZooKeeperAccess(identity, closesZnodes, tls, secret, false);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "identity=" + identity.map(each -> each.substring(0, each.indexOf(':'))).orElse("none")
                + " closesZnodes=" + closesZnodes + " tls=" + tls.isPresent();
    }
}

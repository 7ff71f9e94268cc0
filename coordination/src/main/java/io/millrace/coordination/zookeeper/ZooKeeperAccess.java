package io.millrace.coordination.zookeeper;

import io.millrace.coordination.tls.KeyStoreFiles;
import java.util.Optional;

/**
 * Who this process is to ZooKeeper, and who may use the znodes that it makes.
 *
 * @param identity     {@code user:password} of ZooKeeper's scheme {@code digest}
 * @param closesZnodes whether new znodes are for that identity alone; else everyone may use them
 * @param tls          the certificates of connections; without them, connections are plain
 */
public record ZooKeeperAccess(Optional<String> identity, boolean closesZnodes, Optional<KeyStoreFiles> tls) {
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

    /** Without the password. */
    @Override
    public String toString() {
        return "identity=" + identity.map(each -> each.substring(0, each.indexOf(':'))).orElse("none")
                + " closesZnodes=" + closesZnodes + " tls=" + tls.isPresent();
    }
}

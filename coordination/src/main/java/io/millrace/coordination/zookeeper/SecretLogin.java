package io.millrace.coordination.zookeeper;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Logs a session in at servers that the nodes run. A node that is only a client cannot tell such servers from an outside ZooKeeper, which
 * must not get the keys and would not understand them. So it sends them only after a server has refused a request for lack of a login.
 * Any thread.
 */
final class SecretLogin {
    private final ZooKeeperAccess access;
    private volatile boolean isRefused;
    // Guarded by this.
    private boolean isDemanded;
    private @Nullable ZooKeeper handle;
    /** The credentials whose keys {@link #handle} has. It sends them again at each connection. */
    private final Set<String> given = new HashSet<>();

    SecretLogin(ZooKeeperAccess access) {
        this.access = access;
        this.isDemanded = access.isRunByNodes();
    }

    /** Gives a handle the keys that it lacks, because it is new or the secret has changed. Returns that handle. */
    synchronized ZooKeeper offer(ZooKeeper current) {
        if (!current.equals(handle)) {
            handle = current;
            given.clear();
        }
        if (isDemanded) {
            for (String credential : access.secret().get().credentials()) {
                if (given.add(credential)) {
                    current.addAuthInfo(EnsembleSecret.SCHEME, EnsembleSecret.clientKey(credential));
                }
            }
        }
        return current;
    }

    /** Finds out whether the server of a new connection accepts the session. Does not wait for the answer. */
    void check(ZooKeeper current) {
        offer(current).exists("/", false, (code, _, _, _) -> answered(Code.get(code)), null);
    }

    /** Takes note of the outcome of a request. A server that demands a login closes the connection, and the next one has the keys. */
    synchronized void answered(Code code) {
        if (code == Code.OK) {
            isRefused = false;
        } else if (code == Code.SESSIONCLOSEDREQUIRESASLAUTH) {
            isRefused = true;
            isDemanded = true;
            if (handle != null) {
                var _ = offer(handle);
            }
        }
    }

    /** What the operator has to do, while the servers refuse this session. */
    Optional<String> advice() {
        return isRefused ? Optional.of("ZooKeeper demands a login. If the nodes run it, give this node their"
                + " interserver_http_credentials") : Optional.empty();
    }
}

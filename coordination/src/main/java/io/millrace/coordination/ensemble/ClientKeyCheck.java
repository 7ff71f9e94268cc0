package io.millrace.coordination.ensemble;

import io.millrace.coordination.zookeeper.EnsembleSecret;
import java.security.MessageDigest;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.auth.AuthenticationProvider;

/**
 * Marks the connections of clients that know the secret. ZooKeeper is told to refuse the requests of all others, so the znodes need no ACL,
 * and none has to change with the secret. The class is public because ZooKeeper creates it by its name. Any thread.
 */
@SuppressWarnings("overloads") // This check needs the servlet API, which only ZooKeeper's unused admin server refers to.
public final class ClientKeyCheck implements AuthenticationProvider {
    private volatile List<byte[]> keys = List.of();

    /** Must be called before the port opens. */
    void use(EnsembleSecret secret) {
        keys = secret.credentials().stream().map(EnsembleSecret::clientKey).toList();
    }

    @Override
    public String getScheme() {
        return EnsembleSecret.SCHEME;
    }

    /** A wrong key is no error: while the secret changes, a client sends several keys, and one of them is enough. */
    @Override
    public Code handleAuthentication(ServerCnxn connection, byte[] shown) {
        if (keys.stream().anyMatch(key -> MessageDigest.isEqual(key, shown))) {
            connection.addAuthInfo(new Id(EnsembleSecret.SCHEME, "node"));
        }
        return Code.OK;
    }

    /** The mark is no identity, so that it does not get into the ACLs of new znodes. */
    @Override
    public boolean isAuthenticated() {
        return false;
    }

    @Override
    public boolean matches(String id, String aclExpression) {
        return false;
    }

    @Override
    public boolean isValid(String id) {
        return false;
    }
}

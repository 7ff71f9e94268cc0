package io.millrace.coordination.ensemble;

import io.millrace.coordination.tls.TlsFiles;
import java.util.Objects;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;
import org.jspecify.annotations.Nullable;

/**
 * Gives the client port the node's current certificates; ZooKeeper asks for them at each connection. The class is public because ZooKeeper
 * creates it by its name. Any thread.
 */
@SuppressWarnings("overloads") // This check needs the servlet API, which only ZooKeeper's unused admin server refers to.
public final class ClientPortTls extends X509AuthenticationProvider {
    static final String SCHEME = "x509";

    private volatile @Nullable TlsFiles files;

    public ClientPortTls() {
        super(null, null);
    }

    /** Must be called before the port opens. */
    void use(TlsFiles current) {
        files = current;
    }

    @Override
    public X509KeyManager getKeyManager() {
        return Objects.requireNonNull(files).ownKeys();
    }

    @Override
    public X509TrustManager getTrustManager() {
        return Objects.requireNonNull(files).trustedAuthorities();
    }

    /** TLS has verified the certificate already. Its name becomes no identity, so that it does not get into the ACLs of new znodes. */
    @Override
    public Code handleAuthentication(ServerCnxn connection, byte[] unused) {
        return Code.OK;
    }
}

package io.millrace.coordination.ensemble;

import io.millrace.coordination.zookeeper.EnsembleSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.security.Security;
import java.util.Optional;
import java.util.Properties;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Runs ZooKeeper with a configuration made from the settings. It sets system properties, so it is for the child only. */
final class PeerLaunch extends QuorumPeerMain {
    private final EnsembleSettings settings;
    private final Optional<PeerTls> tls;
    private final GuardedPeer peer;

    PeerLaunch(EnsembleSettings settings, Optional<PeerTls> tls) throws IOException {
        this.settings = settings;
        setProcessProperties();
        guardClientPort(settings.secret(), tls);
        this.tls = tls;
        this.peer = new GuardedPeer(settings, tls);
    }

    GuardedPeer peer() {
        return peer;
    }

    /** ZooKeeper calls this after it has created the providers of authentication, and before it accepts a client. */
    @Override
    protected QuorumPeer getQuorumPeer() {
        ((ClientKeyCheck) ProviderRegistry.getProvider(EnsembleSecret.SCHEME)).use(settings.secret());
        tls.ifPresent(
                files -> ((ClientPortTls) ProviderRegistry.getProvider(ClientPortTls.SCHEME)).use(files.accepting()));
        return peer;
    }

    /** Returns only if the server has failed. */
    void serve() throws IOException, QuorumPeerConfig.ConfigException, AdminServerException {
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parseProperties(configuration());
        runFromConfig(config);
    }

    private static void setProcessProperties() {
        // A peer's name may resolve late, or to a new address, as when a pod is replaced.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        System.setProperty("zookeeper.fastleader.maxNotificationInterval", "1000");
        System.setProperty("zookeeper.db.autocreate", "false");
        System.setProperty("zookeeper.admin.enableServer", "false");
        System.setProperty("zookeeper.jmx.log4j.disable", "true");
        System.setProperty("zookeeper.4lw.commands.whitelist", "srvr");
        // A snapshot begins a new log after half of either limit at the earliest. The limits bound what purging has to keep.
        System.setProperty("zookeeper.snapCount", "50000");
        System.setProperty("zookeeper.snapSizeLimitInKb", "32768");
        System.setProperty("zookeeper.preAllocSize", "4096");
        // The transactions that are kept for followers are in the heap, and each may have a megabyte.
        System.setProperty("zookeeper.commitLogCount", "100");
    }

    private static void guardClientPort(EnsembleSecret secret, Optional<PeerTls> tls) {
        String providers = ProviderRegistry.AUTHPROVIDER_PROPERTY_PREFIX;
        System.setProperty(providers + EnsembleSecret.SCHEME, ClientKeyCheck.class.getName());
        System.setProperty(providers + ClientPortTls.SCHEME, ClientPortTls.class.getName());
        if (!secret.allowsNone()) {
            System.setProperty("zookeeper.enforce.auth.enabled", "true");
            System.setProperty("zookeeper.enforce.auth.schemes", EnsembleSecret.SCHEME);
        }
        tls.ifPresent(files -> {
            System.setProperty("zookeeper.serverCnxnFactory", NettyServerCnxnFactory.class.getName());
            System.setProperty("zookeeper.ssl.authProvider", ClientPortTls.SCHEME);
            System.setProperty("zookeeper.ssl.clientAuth", "need");
            System.setProperty("zookeeper.ssl.clientHostnameVerification", "false");
            System.setProperty("zookeeper.ssl.enabledProtocols",
                    String.join(",", files.accepting().protocols("TLSv1.3", "TLSv1.2")));
        });
    }

    private Properties configuration() throws IOException {
        Properties properties = new Properties();
        properties.setProperty("dataDir", settings.directory().toString());
        properties.setProperty("tickTime", "500");
        // In ticks: a follower has 30 s to catch up, and a silent peer counts as dead after 4 s.
        properties.setProperty("initLimit", "60");
        properties.setProperty("syncLimit", "8");
        properties.setProperty("connectToLearnerMasterLimit", "8");
        properties.setProperty("minSessionTimeout", "1000");
        properties.setProperty("maxSessionTimeout", "3600000");
        properties.setProperty("maxClientCnxns", "0");
        properties.setProperty("standaloneEnabled", "false");
        boolean isSecure = settings.tls().isPresent();
        String clientPort = isSecure ? "secureClientPort" : "clientPort";
        properties.setProperty(clientPort, Integer.toString(settings.clientPort(settings.id())));
        properties.setProperty(clientPort + "Address", settings.listenHost());
        properties.setProperty("sslQuorum", Boolean.toString(isSecure));
        boolean isEverywhere = InetAddress.getByName(settings.listenHost()).isAnyLocalAddress();
        properties.setProperty("quorumListenOnAllIPs", Boolean.toString(isEverywhere));
        for (int id = 1; id <= settings.servers().size(); id++) {
            String host = id == settings.id() && !isEverywhere ? settings.listenHost() : settings.host(id);
            int port = settings.clientPort(id);
            properties.setProperty("server." + id,
                    (host.contains(":") ? "[" + host + "]" : host) + ":" + (port + EnsembleSettings.QUORUM_PORT_OFFSET)
                            + ":" + (port + EnsembleSettings.ELECTION_PORT_OFFSET));
        }
        return properties;
    }
}

package io.millrace.server.health;

import io.millrace.coordination.tls.TlsSettings;
import io.millrace.database.system.ShardWarning;
import io.millrace.server.config.NodeConfig;
import java.util.List;
import java.util.regex.Pattern;

/** Warns if other machines can use the port for parts without authenticating as a node. Between shards it takes queries and rows. Pure. */
public final class OpenPortWarning {
    private static final String FORMAT = "The cluster has several shards, and this node serves other nodes on {} without a secret or a"
            + " certificate. Whoever can reach interserver_http_port can try to pass for a node, and then read and write all data as any"
            + " user. Set interserver_http_credentials without allow_empty on all nodes, and interserver_https_port to encrypt the traffic";
    private static final String OF_CLIENTS = "This node asks clients for certificates, and takes those that look like its own for a node's on"
            + " interserver_https_port of {}. Whoever has such a one can read and write all data as any user. Set"
            + " interserver_http_credentials without allow_empty on all nodes";
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[?::1]?");

    private OpenPortWarning() {}

    public static List<ShardWarning> of(NodeConfig config, long shardCount) {
        if (LOOPBACK.matcher(config.listenHost()).matches()) {
            return List.of();
        }
        if (shardCount > 1 && config.securePorts().isTransferPlain() && config.secret().allowsNone()) {
            return List.of(ShardWarning.of(FORMAT, config.listenHost()));
        }
        return config.takesClientsForNodes() && config.tls().server().check() != TlsSettings.Check.NONE
                ? List.of(ShardWarning.of(OF_CLIENTS, config.listenHost()))
                : List.of();
    }
}

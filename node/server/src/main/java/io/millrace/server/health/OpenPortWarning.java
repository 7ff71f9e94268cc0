package io.millrace.server.health;

import io.millrace.database.system.ShardWarning;
import io.millrace.server.config.NodeConfig;
import java.util.List;
import java.util.regex.Pattern;

/** Between shards, the port for parts takes queries and rows. Tells when other machines can use it without proving anything. Pure. */
public final class OpenPortWarning {
    private static final String FORMAT = "The cluster has several shards, and this node serves other nodes on {} without a secret or a"
            + " certificate. Whoever can reach interserver_http_port can try to pass for a node, and then read and write all data as any"
            + " user. Set interserver_http_credentials without allow_empty on all nodes, and interserver_https_port to encrypt the traffic";
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[?::1]?");

    private OpenPortWarning() {}

    public static List<ShardWarning> of(NodeConfig config, long shardCount) {
        boolean isOpen = config.securePorts().isTransferPlain() && config.secret().allowsNone()
                && !LOOPBACK.matcher(config.listenHost()).matches();
        return isOpen && shardCount > 1 ? List.of(ShardWarning.of(FORMAT, config.listenHost())) : List.of();
    }
}

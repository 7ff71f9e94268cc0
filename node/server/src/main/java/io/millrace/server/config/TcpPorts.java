package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The ports of the native protocol; 0 takes a free one. Nothing about them stops a start, because older releases ignored their keys.
 *
 * @param isPlainNamed whether the configuration asks for {@code plain}; if not, it is no error when that port is taken
 * @param problems why ports that the configuration names stay closed
 */
public record TcpPorts(OptionalInt plain, boolean isPlainNamed, OptionalInt secure, List<String> problems) {
    public static final String PLAIN_KEY = "tcp_port";
    public static final String SECURE_KEY = "tcp_port_secure";

    private static final int USUAL_PORT = 9000;
    static final int USUAL_TRANSFER_PORT = 9009;
    static final int USUAL_RPC_PORT = 9100;

    public TcpPorts {
        problems = List.copyOf(problems);
    }

    /** @param isHttpPlain if not, the node must not open a port without TLS by itself */
    static TcpPorts parse(ConfigNode root, boolean isHttpPlain, boolean hasCertificate) {
        List<String> problems = new ArrayList<>();
        boolean isNamed = root.child(PLAIN_KEY).isPresent();
        OptionalInt unnamed = isHttpPlain && isOff(root, SECURE_KEY) ? usualPort(root) : OptionalInt.empty();
        OptionalInt plain = isNamed ? port(root, PLAIN_KEY, problems) : unnamed;
        OptionalInt secure = hasCertificate ? port(root, SECURE_KEY, problems) : OptionalInt.empty();
        return new TcpPorts(plain, isNamed, secure, problems);
    }

    private static OptionalInt usualPort(ConfigNode root) {
        if (SecurePorts.port(root, "http_port").equals(OptionalInt.of(0))) {
            return OptionalInt.of(0);
        }
        return isUsedByNode(root, USUAL_PORT) ? OptionalInt.empty() : OptionalInt.of(USUAL_PORT);
    }

    /** The node binds these ports later, and must find them free. */
    private static boolean isUsedByNode(ConfigNode root, int port) {
        return port != 0 && (SecurePorts.port(root, "interserver_http_port").orElse(USUAL_TRANSFER_PORT) == port
                || SecurePorts.port(root, "rpc_port").orElse(USUAL_RPC_PORT) == port
                || root.value("interserver_https_port").orElse("").strip().equals(String.valueOf(port)));
    }

    private static boolean isOff(ConfigNode root, String key) {
        return Set.of("", "none").contains(root.value(key).orElse(""));
    }

    private static OptionalInt port(ConfigNode root, String key, List<String> problems) {
        if (isOff(root, key)) {
            return OptionalInt.empty();
        }
        try {
            int port = SecurePorts.port(root, key).orElseThrow();
            if (!isUsedByNode(root, port)) {
                return OptionalInt.of(port);
            }
            problems.add(key + " is " + port + ", which the node needs for the admin RPC or for other nodes");
        } catch (ConfigException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        return OptionalInt.empty();
    }
}

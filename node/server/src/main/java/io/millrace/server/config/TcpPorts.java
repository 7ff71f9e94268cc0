package io.millrace.server.config;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The ports of the native protocol; 0 takes a free one.
 *
 * @param isPlainNamed whether the configuration asks for {@code plain}; if not, the node also starts when that port is taken
 */
public record TcpPorts(OptionalInt plain, boolean isPlainNamed, OptionalInt secure) {
    public static final String PLAIN_KEY = "tcp_port";
    public static final String SECURE_KEY = "tcp_port_secure";

    private static final int USUAL_PORT = 9000;

    /** @param isHttpPlain if not, the node must not open a port without TLS by itself */
    static TcpPorts parse(ConfigNode root, boolean isHttpPlain, boolean hasCertificate) {
        OptionalInt secure = port(root, SECURE_KEY);
        boolean isNamed = root.child(PLAIN_KEY).isPresent();
        OptionalInt unnamed = isHttpPlain && secure.isEmpty() ? usualPort(root) : OptionalInt.empty();
        return new TcpPorts(isNamed ? port(root, PLAIN_KEY) : unnamed, isNamed,
                hasCertificate ? secure : OptionalInt.empty());
    }

    private static OptionalInt usualPort(ConfigNode root) {
        if (SecurePorts.port(root, "http_port").equals(OptionalInt.of(0))) {
            return OptionalInt.of(0);
        }
        // The node binds these later, and must find them free.
        boolean isUsedByNode = Stream.of("interserver_http_port", "interserver_https_port", "rpc_port")
                .anyMatch(key -> root.value(key).map(String::strip).equals(Optional.of(String.valueOf(USUAL_PORT))));
        return isUsedByNode ? OptionalInt.empty() : OptionalInt.of(USUAL_PORT);
    }

    private static OptionalInt port(ConfigNode root, String key) {
        return Set.of("", "none").contains(root.value(key).orElse("")) ? OptionalInt.empty()
                : SecurePorts.port(root, key);
    }
}

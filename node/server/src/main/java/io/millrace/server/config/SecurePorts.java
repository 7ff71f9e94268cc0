package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Which of the node's ports speak TLS. As in ClickHouse, naming a TLS port closes the plain one, unless that is named too.
 *
 * @param https         HTTP over TLS; 0 takes a free one
 * @param transfer      parts between nodes over TLS, for those with a certificate; 0 takes a free one
 * @param transferHost  that other nodes reach {@code transfer} by; empty for the one of the plain port
 * @param isHttpPlain   whether there is a port for HTTP without TLS
 * @param isTransferPlain whether parts are given and taken without TLS
 * @param isRpcSecure   whether the admin RPC is over TLS, and then over nothing else
 * @param tcp           the native protocol, with and without TLS
 */
public record SecurePorts(OptionalInt https, OptionalInt transfer, Optional<String> transferHost, boolean isHttpPlain,
        boolean isTransferPlain, boolean isRpcSecure, TcpPorts tcp) {

    static SecurePorts parse(ConfigNode root) {
        OptionalInt https = isUnopened(root, "http") ? OptionalInt.empty() : port(root, "https_port");
        OptionalInt transfer = isUnopened(root, "interserver_http") ? OptionalInt.empty()
                : port(root, "interserver_https_port");
        boolean isHttpPlain = https.isEmpty() || root.child("http_port").isPresent();
        return new SecurePorts(https, transfer, root.value("interserver_https_host"),
                isHttpPlain,
                transfer.isEmpty() || root.child("interserver_http_port").isPresent(),
                NodeConfigParser.flag("rpc_secure", root.value("rpc_secure").orElse("false")),
                TcpPorts.parse(root, isHttpPlain, hasCertificate(root)));
    }

    /** The TLS ports that stay closed because there is no certificate, while a plain port keeps the node usable. */
    public static List<String> unopened(ConfigNode root) {
        return Stream.concat(
                Stream.of("http", "interserver_http")
                        .filter(port -> isUnopened(root, port))
                        .map(port -> port + "s_port"),
                Stream.of(TcpPorts.SECURE_KEY).filter(key -> root.child(key).isPresent() && !hasCertificate(root)))
                .toList();
    }

    private static boolean hasCertificate(ConfigNode root) {
        return root.at("openSSL.server.certificateFile") != null;
    }

    private static boolean isUnopened(ConfigNode root, String port) {
        return !hasCertificate(root) && root.child(port + "s_port").isPresent()
                && root.child(port + "_port").isPresent();
    }

    /** Whether the node needs a server certificate to start. The native protocol does not count. */
    public boolean isAny() {
        return https.isPresent() || transfer.isPresent() || isRpcSecure;
    }

    static OptionalInt port(ConfigNode root, String key) {
        return root.value(key)
                .map(text -> OptionalInt.of((int) NodeConfigParser.number(key, text, 0, 65_535)))
                .orElse(OptionalInt.empty());
    }
}

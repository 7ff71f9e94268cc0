package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The section {@code openSSL}, named as in ClickHouse, though it is Java's TLS that runs.
 *
 * @param server for incoming connections: this node's certificate, and what it requires of peers
 * @param client the same where it connects to others: to nodes, and to ZooKeeper
 */
public record TlsSection(TlsSettings server, TlsSettings client) {
    private static final Set<String> KEYS = Set.of("certificateFile", "privateKeyFile", "caConfig", "verificationMode",
            "disableProtocols", "privateKeyPassphraseHandler", "invalidCertificateHandler");
    private static final String ACCEPTING = "AcceptCertificateHandler";
    private static final String REJECTING = "RejectCertificateHandler";
    /** Keys that must not be ignored, because an operator who has set one relies on it. */
    private static final Map<String, String> UNSUPPORTED = Map.of(
            "fips", "TLS in this Java has no such mode",
            "extendedVerification", "nodes are verified by their certificate authority, not by name");

    static TlsSection parse(ConfigNode root) {
        ConfigNode section = root.section("openSSL");
        ConfigKeys.refuseUnknown("openSSL.", section, Set.of("server", "client"));
        return new TlsSection(side(section, "server", "none"), side(section, "client", "relaxed"));
    }

    private static TlsSettings side(ConfigNode section, String side, String usualMode) {
        ConfigNode node = section.section(side);
        String prefix = "openSSL." + side + ".";
        ConfigKeys.refuseUnknown(prefix, node, KEYS);
        UNSUPPORTED.forEach((key, why) -> refuseIfOn(prefix + key, node.value(key).orElse(""), why));
        Check check = check(prefix, node.value("verificationMode").orElse(usualMode));
        boolean acceptsAll = handler(prefix, node, "invalidCertificateHandler", Set.of(ACCEPTING, REJECTING))
                .filter(ACCEPTING::equals)
                .isPresent();
        var _ = handler(prefix, node, "privateKeyPassphraseHandler", Set.of("KeyFileHandler"));
        // One file may have both.
        Optional<String> key = text(node, "privateKeyFile");
        return new TlsSettings(
                new Names(prefix + "certificateFile", prefix + "privateKeyFile", prefix + "caConfig"),
                text(node, "certificateFile").or(() -> key).orElse(null), key.orElse(null),
                text(node.section("privateKeyPassphraseHandler").section("options"), "password").orElse(null),
                text(node, "caConfig").orElse(null), acceptsAll ? Check.NONE : check,
                node.value("disableProtocols").map(list -> protocols(prefix, list)).orElse(List.of()));
    }

    private static void refuseIfOn(String key, String text, String why) {
        if (text.equals("true") || text.equals("1")) {
            throw new ConfigException(key + " is " + text + ", which is not supported: " + why + ". Remove it");
        }
    }

    private static Optional<String> handler(String prefix, ConfigNode node, String key, Set<String> known) {
        Optional<String> name = node.section(key).value("name");
        if (name.isPresent() && !known.contains(name.get())) {
            throw new ConfigException(prefix + key + ".name is '" + name.get() + "', but may be "
                    + String.join(" or ", known.stream().sorted().toList())
                    + "; a node cannot prompt at a terminal");
        }
        return name;
    }

    private static Optional<String> text(ConfigNode node, String key) {
        return node.value(key).filter(text -> !text.isEmpty());
    }

    private static Check check(String prefix, String mode) {
        return switch (mode.toLowerCase(Locale.ROOT)) {
            case "none" -> Check.NONE;
            case "relaxed", "once" -> Check.RELAXED; // they differ only in renegotiation, which TLS 1.3 lacks
            case "strict" -> Check.STRICT;
            default -> throw new ConfigException(
                    prefix + "verificationMode is '" + mode + "', but must be none, relaxed, strict or once");
        };
    }

    private static List<String> protocols(String prefix, String list) {
        return Arrays.stream(list.split(","))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .map(each -> switch (each.toLowerCase(Locale.ROOT)) {
                    case "sslv2" -> "SSLv2Hello";
                    case "sslv3" -> "SSLv3";
                    case "tlsv1" -> "TLSv1";
                    case "tlsv1_1" -> "TLSv1.1";
                    case "tlsv1_2" -> "TLSv1.2";
                    case "tlsv1_3" -> "TLSv1.3";
                    default -> throw new ConfigException(prefix + "disableProtocols has '" + each
                            + "', but may have sslv2, sslv3, tlsv1, tlsv1_1, tlsv1_2 and tlsv1_3");
                })
                .toList();
    }
}

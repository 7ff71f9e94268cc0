package io.millrace.database.session;

import java.net.InetAddress;

/** Who sends statements, for {@code system.processes} and {@code query_log}. The strings are as the client sent them, or empty. */
public record ClientFacts(Interface door, InetAddress address, String name, String osUser, String hostName,
        String userAgent, String quotaKey, String forwardedFor) {
    /** The node itself. */
    public static final ClientFacts LOCAL = new ClientFacts(Interface.LOCAL, InetAddress.getLoopbackAddress(), "", "",
            "",
            "");

    /** The interface through which statements arrive. */
    public enum Interface {
        TCP(1), HTTP(2), GRPC(3), LOCAL(6);

        private final int number;

        Interface(int number) {
            this.number = number;
        }

        /** As in ClickHouse's column {@code interface}. */
        public int number() {
            return number;
        }
    }

    public static ClientFacts http(InetAddress address, String userAgent) {
        return new ClientFacts(Interface.HTTP, address, "", "", "", userAgent);
    }

    public ClientFacts(Interface door, InetAddress address, String name, String osUser, String hostName,
            String userAgent) {
        this(door, address, name, osUser, hostName, userAgent, "", "");
    }

    /** A copy with the values that a quota may be keyed by. */
    public ClientFacts keyed(String key, String forwarded) {
        return new ClientFacts(door, address, name, osUser, hostName, userAgent, key, forwarded);
    }
}

package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The section {@code zookeeper}: where the cluster's ZooKeeper is, and who this node is to it.
 *
 * @param servers      {@code host:port}
 * @param root         the znode that the cluster lives below
 * @param identity     {@code user:password}; never printed
 * @param closesZnodes whether the znodes that the node makes are for that identity alone
 * @param isSecure     whether connections are over TLS
 * @param ownServer    the one of {@code servers} that this node runs, if any
 */
public record ZooKeeperSection(List<String> servers, String root, Duration sessionTimeout, Optional<String> identity,
        boolean closesZnodes, boolean isSecure, Optional<OwnServer> ownServer) {
    private static final long DEFAULT_HEAP_BYTES = 512L << 20;
    /** A server's peers use the two ports after its client port. */
    private static final int PORT_COUNT = 3;
    /** ZooKeeper keeps the id of a server in one byte of its session ids. */
    private static final int MAX_SERVER_COUNT = 254;

    /** @param id its place in the list, from 1 */
    public record OwnServer(int id, long heapBytes) {}

    public ZooKeeperSection {
        servers = List.copyOf(servers);
    }

    public String connectString() {
        return String.join(",", servers);
    }

    static Optional<ZooKeeperSection> parse(ConfigNode root) {
        return root.child("zookeeper").map(section -> section(section, root.value("interserver_http_host")));
    }

    private static ZooKeeperSection section(ConfigNode section, Optional<String> ownHost) {
        ConfigKeys.refuseUnknown("zookeeper.", section,
                Set.of("node", "root", "session_timeout_ms", "identity", "acl", "secure", "server_id",
                        "server_heap_size"));
        List<ConfigNode> nodes = section.all("node");
        if (nodes.isEmpty()) {
            throw new ConfigException(
                    "The zookeeper section names no node; add <node><host>…</host><port>2181</port></node>, or"
                            + " leave the section out to run a ZooKeeper inside this node");
        }
        String root = section.value("root").orElse("/millrace");
        if (!root.startsWith("/") || root.endsWith("/")) {
            throw new ConfigException("zookeeper.root is '" + root + "', but must start with '/' and not end with it");
        }
        Optional<String> identity = section.value("identity").filter(text -> !text.isEmpty());
        if (identity.isPresent() && identity.get().indexOf(':') < 1) {
            throw new ConfigException("zookeeper.identity must have the form user:password");
        }
        List<String> servers = nodes.stream().map(ZooKeeperSection::server).toList();
        return new ZooKeeperSection(servers, root,
                Duration.ofMillis(NodeConfigParser.number("zookeeper.session_timeout_ms",
                        section.value("session_timeout_ms").orElse("10000"), 1000, 3_600_000)),
                identity, closesZnodes(section, identity), isSecure(section, nodes),
                ownServer(section, servers, ownHost));
    }

    private static Optional<OwnServer> ownServer(ConfigNode section, List<String> servers, Optional<String> ownHost) {
        Optional<Long> heapBytes = section.value("server_heap_size")
                .map(text -> NodeConfigParser.number("zookeeper.server_heap_size", text, 64L << 20, 1L << 40));
        String id = section.value("server_id").orElse(null);
        if (id == null) {
            if (heapBytes.isPresent()) {
                throw new ConfigException("zookeeper.server_heap_size needs zookeeper.server_id; remove it from a node"
                        + " that runs no ZooKeeper server");
            }
            return Optional.empty();
        }
        if (servers.size() > MAX_SERVER_COUNT) {
            throw new ConfigException("zookeeper.node has " + servers.size() + " servers; list three or five");
        }
        requireRoomForPeers(servers);
        return (id.equals("auto") ? placeOf(ownHost, servers) : Optional.of(place(id, servers)))
                .map(place -> new OwnServer(place, heapBytes.orElse(DEFAULT_HEAP_BYTES)));
    }

    private static int place(String id, List<String> servers) {
        if (!id.matches("[1-9][0-9]{0,2}") || Integer.parseInt(id) > servers.size()) {
            throw new ConfigException(
                    "zookeeper.server_id is '" + id + "', but must be auto or this node's place in the"
                            + " list zookeeper.node, from 1 to " + servers.size()
                            + ". Leave it out on a node that is only a client");
        }
        return Integer.parseInt(id);
    }

    /** Lets all nodes share one file. A node whose host is not in the list is a client. */
    private static Optional<Integer> placeOf(Optional<String> ownHost, List<String> servers) {
        String host = ownHost.orElseThrow(() -> new ConfigException(
                "zookeeper.server_id is auto, which needs interserver_http_host to find this node in zookeeper.node"));
        List<Integer> places = IntStream.rangeClosed(1, servers.size())
                .filter(place -> servers.get(place - 1).replaceFirst(":\\d+$", "").equalsIgnoreCase(host))
                .boxed()
                .toList();
        if (places.size() > 1) {
            throw new ConfigException("zookeeper.server_id is auto, but zookeeper.node has " + places.size()
                    + " servers on " + host + ". Give the number of this node's server");
        }
        return places.stream().findFirst();
    }

    private static void requireRoomForPeers(List<String> servers) {
        Set<String> taken = new HashSet<>();
        for (String server : servers) {
            int colon = server.lastIndexOf(':');
            int first = Integer.parseInt(server.substring(colon + 1));
            for (int port = first; port < first + PORT_COUNT; port++) {
                if (port > 65535 || !taken.add(server.substring(0, colon) + ":" + port)) {
                    throw new ConfigException("The server " + server + " of zookeeper.node also needs the next two"
                            + " ports, but " + port + (port > 65535 ? " is no port" : " belongs to another server")
                            + ". Give it another port");
                }
            }
        }
    }

    private static String server(ConfigNode node) {
        ConfigKeys.refuseUnknown("zookeeper.node.", node, Set.of("host", "port", "index", "secure"));
        String host = node.value("host")
                .orElseThrow(() -> new ConfigException("zookeeper.node has no host; give each node a host and a port"));
        return host + ":"
                + NodeConfigParser.number("zookeeper.node.port", node.value("port").orElse("2181"), 1, 65535);
    }

    private static boolean closesZnodes(ConfigNode section, Optional<String> identity) {
        String acl = section.value("acl").orElse(identity.isPresent() ? "closed" : "open");
        return switch (acl) {
            case "open" -> false;
            case "closed" -> {
                if (identity.isEmpty()) {
                    throw new ConfigException("zookeeper.acl is 'closed', which needs zookeeper.identity");
                }
                yield true;
            }
            default -> throw new ConfigException("zookeeper.acl is '" + acl + "', but must be open or closed");
        };
    }

    /** ClickHouse has the key at each server; ZooKeeper's client speaks TLS to all of them or to none. */
    private static boolean isSecure(ConfigNode section, List<ConfigNode> nodes) {
        boolean all = NodeConfigParser.flag("zookeeper.secure", section.value("secure").orElse("0"));
        List<Boolean> each = nodes.stream()
                .map(node -> node.value("secure")
                        .map(text -> NodeConfigParser.flag("zookeeper.node.secure", text))
                        .orElse(all))
                .distinct()
                .toList();
        if (each.size() > 1) {
            throw new ConfigException("zookeeper.node.secure is 1 at some nodes and not at others;"
                    + " set it for all ZooKeeper servers or for none");
        }
        return each.getFirst();
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "ZooKeeper[servers=" + servers + ", root=" + root + ", sessionTimeout=" + sessionTimeout + ", identity="
                + identity.map(text -> text.substring(0, text.indexOf(':'))).orElse("none") + ", closesZnodes="
                + closesZnodes + ", isSecure=" + isSecure + ownServer.map(own -> ", " + own).orElse("") + "]";
    }
}

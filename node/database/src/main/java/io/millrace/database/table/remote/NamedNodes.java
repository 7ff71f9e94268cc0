package io.millrace.database.table.remote;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the nodes that the addresses of {@code remote} mean. Only texts are compared: no name is resolved. Pure.
 *
 * @param nodes all of the cluster
 * @param self  the name of this node
 */
record NamedNodes(List<ShardNode> nodes, String self, AllowedHosts allowed) {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");
    private static final int NATIVE_PORT = 9000;
    private static final int NO_PORT = -1;

    private record Address(String host, int port) {
        static Address of(String text) {
            Matcher withPort = WITH_PORT.matcher(text);
            return withPort.matches() ? of(withPort.group(1), Integer.parseInt(withPort.group(2))) : of(text, NO_PORT);
        }

        /** Nodes write an IPv6 address without brackets. */
        static Address ofNode(String text) {
            int colon = text.lastIndexOf(':');
            return of(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
        }

        private static Address of(String host, int port) {
            return new Address(host.replaceAll("^\\[|]$", "").toLowerCase(Locale.ROOT), port);
        }
    }

    /** @throws UserException UNACCEPTABLE_URL (491) or NOT_IMPLEMENTED (48) for a host that is no node; BAD_ARGUMENTS (36) */
    List<AskedShard> shardsOf(String pattern) {
        List<AskedShard> shards = new ArrayList<>();
        boolean hasStopped = nodes.stream().anyMatch(node -> node.live().isEmpty());
        for (List<String> addresses : AddressPattern.expand(pattern)) {
            List<Optional<ShardNode>> found = addresses.stream().map(this::find).toList();
            List<ShardNode> replicas = found.stream().flatMap(Optional::stream).distinct().toList();
            // The addresses of a stopped node are not known, and that must not keep its replicas from being read.
            if (found.contains(Optional.<ShardNode> empty()) && (replicas.isEmpty() || !hasStopped)) {
                throw foreign(addresses.get(found.indexOf(Optional.<ShardNode> empty())));
            }
            shards.add(new AskedShard(shards.size() + 1, "'" + String.join("|", addresses) + "'", replicas));
        }
        return shards;
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) unless these nodes are called over TLS */
    void requireTls(List<AskedShard> shards) {
        List<ShardNode> others = shards.stream()
                .flatMap(shard -> shard.nodes().stream())
                .filter(node -> !node.name().equals(self))
                .toList();
        for (ShardNode node : nodes) {
            boolean isUsed = others.contains(node) || (node.name().equals(self) && !others.isEmpty());
            if (isUsed && node.live().filter(live -> !live.addresses().containsKey(PeerAddress.SECURE)).isPresent()) {
                throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                        "Table function remoteSecure needs TLS between the"
                                + " nodes, and node " + node.name()
                                + " has none. Set interserver_https_port, or use remote");
            }
        }
    }

    private Optional<ShardNode> find(String text) {
        Address wanted = Address.of(text);
        List<ShardNode> found = nodes.stream().filter(node -> isAt(node, wanted)).toList();
        if (found.size() <= 1) {
            return found.stream().findFirst();
        }
        return Optional.of(found.stream()
                .filter(node -> node.name().equalsIgnoreCase(wanted.host()))
                .findFirst()
                .or(() -> found.stream().filter(node -> node.name().equals(self)).findFirst())
                .or(() -> found.stream()
                        .filter(node -> isAt(node, new Address(wanted.host(), NATIVE_PORT)))
                        .findFirst())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Several nodes are at '" + text + "'. Add a port, or use a node's name: " + list(found))));
    }

    private boolean isAt(ShardNode node, Address wanted) {
        List<Address> own = addressesOf(node);
        boolean isHost = node.name().equalsIgnoreCase(wanted.host())
                || own.stream().anyMatch(address -> address.host().equals(wanted.host()))
                || (LOOPBACK.contains(wanted.host()) && (node.name().equals(self)
                        || own.stream().anyMatch(address -> LOOPBACK.contains(address.host()))));
        return isHost && (wanted.port() == NO_PORT || own.isEmpty()
                || own.stream().anyMatch(address -> address.port() == wanted.port()));
    }

    private static List<Address> addressesOf(ShardNode node) {
        return node.live()
                .map(NodeInfo::addresses)
                .stream()
                .flatMap(all -> all.values().stream())
                .map(Address::ofNode)
                .toList();
    }

    private UserException foreign(String text) {
        Address address = Address.of(text);
        boolean isAllowed = allowed.allows(address.host(), address.port() == NO_PORT ? NATIVE_PORT : address.port());
        return new UserException(isAllowed ? ErrorCode.NOT_IMPLEMENTED : ErrorCode.UNACCEPTABLE_URL,
                "'" + text + "' is no node of this cluster, and reading from another server is not supported"
                        + (isAllowed ? ", although remote_url_allow_hosts has it" : "") + ". The nodes are "
                        + list(nodes));
    }

    private static String list(List<ShardNode> some) {
        return some.stream()
                .map(node -> node.name() + node.live()
                        .map(live -> live.addresses().values().stream().collect(Collectors.joining(", ", " (", ")")))
                        .orElse(" (stopped, so only its name is known)"))
                .collect(Collectors.joining(", "));
    }
}

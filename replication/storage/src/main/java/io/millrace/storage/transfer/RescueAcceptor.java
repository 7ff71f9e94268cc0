package io.millrace.storage.transfer;

import io.millrace.storage.call.NodeCalls;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Accepts the calls of nodes that have no ZooKeeper, and so know neither the cluster's present id nor this process's. The secret and TLS
 * hold as for all calls. In the place of the instance id a caller shows keys: random ids that the port never reveals.
 *
 * @param isKey whether only a node of this cluster can know that id. It must not block
 */
public record RescueAcceptor(Predicate<String> isKey, NodeCalls calls) {
    /** What callers name as their cluster. */
    public static final String CLUSTER = "rescue";
    /** This many keys fit in a request. */
    private static final int MAX_KEYS = 90;

    /** What a caller gives as the callee's instance id. Connections are reused by it, so it has the address too. */
    public static String pass(String address, List<String> keys) {
        return Stream.concat(Stream.of(address), keys.stream().limit(MAX_KEYS)).collect(Collectors.joining(" "));
    }

    boolean opensFor(byte[] pass) {
        return Stream.of(new String(pass, StandardCharsets.UTF_8).split(" ", -1)).skip(1).anyMatch(isKey);
    }
}

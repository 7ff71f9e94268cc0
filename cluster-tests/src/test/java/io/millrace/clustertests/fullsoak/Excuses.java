package io.millrace.clustertests.fullsoak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Which faults have lasted when, and so which failures of a query they explain. Times are of {@link System#nanoTime}. For any thread. */
final class Excuses {
    /** In place of an error's code: the connection to the node failed. */
    static final int NO_CONNECTION = 0;
    /** In place of an error's code: an answer with a notice. */
    static final int NOTICE = -1;
    /** A fault may still show this long after every node has answered again, for example through a connection that broke unnoticed. */
    static final Duration AFTERMATH = Duration.ofSeconds(5);

    private static final int TIMEOUT_EXCEEDED = 159;
    private static final int NETWORK_ERROR = 210;
    private static final int ALL_CONNECTION_TRIES_FAILED = 279;
    private static final int ALL_REPLICAS_ARE_STALE = 369;
    private static final int QUERY_WAS_CANCELLED = 394;
    private static final int S3_ERROR = 499;
    private static final int KEEPER_EXCEPTION = 999;

    /** What a query may meet of a fault. */
    enum Kind {
        /**
         * A node is down, starting or frozen. Only queries that are sent to that node lose their connection, are cancelled, or
         * are told with KEEPER_EXCEPTION that it is not ready yet.
         */
        NODE_AWAY(NOTICE, TIMEOUT_EXCEEDED, NETWORK_ERROR, ALL_CONNECTION_TRIES_FAILED, ALL_REPLICAS_ARE_STALE),
        /** Connections between nodes are cut, slow or damaged. */
        PEERS(NOTICE, TIMEOUT_EXCEEDED, NETWORK_ERROR, ALL_CONNECTION_TRIES_FAILED, ALL_REPLICAS_ARE_STALE),
        ZOOKEEPER(NOTICE, TIMEOUT_EXCEEDED, ALL_REPLICAS_ARE_STALE, KEEPER_EXCEPTION),
        S3(TIMEOUT_EXCEEDED, S3_ERROR),
        /** Queries do not need Kafka. */
        KAFKA;

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
        private final Set<Integer> codes;

        Kind(Integer... codes) {
            this.codes = Set.of(codes);
        }
    }

    /** @param endNs from when on it explains no new query; 0 while it lasts */
    private record Fault(Kind kind, Set<String> nodes, long endNs) {
        boolean explains(String node, int code) {
            return kind.codes.contains(code) || (kind == Kind.NODE_AWAY && nodes.contains(node)
                    && (code == NO_CONNECTION || code == QUERY_WAS_CANCELLED || code == KEEPER_EXCEPTION));
        }
    }

    private final List<Fault> lasting = new ArrayList<>();
    private final List<Fault> ended = new ArrayList<>();

    /** @param nodes that the fault hits */
    synchronized void begin(Kind kind, List<?> nodes) {
        lasting.add(new Fault(kind, Set.copyOf(nodes.stream().map(Object::toString).toList()), 0));
    }

    /** All faults are healed, and every node has answered since. */
    synchronized void end(long nowNs) {
        lasting.forEach(
                fault -> ended.add(new Fault(fault.kind(), fault.nodes(), nowNs + AFTERMATH.toNanos())));
        lasting.clear();
    }

    /** Whether a fault explains what a query got that has just ended. */
    synchronized boolean explain(String node, int code, long sentNs) {
        return lasting.stream().anyMatch(fault -> fault.explains(node, code))
                || ended.stream().anyMatch(fault -> sentNs - fault.endNs() < 0 && fault.explains(node, code));
    }
}

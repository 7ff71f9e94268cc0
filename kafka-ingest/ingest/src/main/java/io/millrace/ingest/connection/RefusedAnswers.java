package io.millrace.ingest.connection;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses whose answers were refused lately for their length. Kafka's clients only say that the connection was lost, so the reason
 * is left here for the code that explains the failure. One for the process, like the class that reads the answers. For any thread.
 */
public final class RefusedAnswers {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedAnswers.class);
    /** Longer than the pause between two tries of a client. */
    private static final long KEPT_NS = Duration.ofSeconds(40).toNanos();
    private static final Map<Peer, Refusal> RECENT = new ConcurrentHashMap<>();

    /** Keyed by TLS too, so that a table that uses TLS is not blamed when another table connects without it. */
    private record Peer(InetSocketAddress address, boolean isTls) {}

    private record Refusal(String reason, long atNs) {
        boolean isOld() {
            return System.nanoTime() - atNs > KEPT_NS;
        }
    }

    private RefusedAnswers() {}

    public static void note(InetSocketAddress address, boolean isTls, int length, int limitBytes) {
        RECENT.values().removeIf(Refusal::isOld);
        String reason = Utils.formatAddress(address.getHostString(), address.getPort()) + " "
                + AnswerLimit.explain(length, limitBytes);
        Refusal refusal = new Refusal(reason, System.nanoTime());
        if (RECENT.put(new Peer(address, isTls), refusal) == null) {
            LOG.warn("Kafka: {}", reason);
        }
    }

    /** What is wrong with an address in the broker list of a client with these properties. */
    public static Optional<String> about(Map<String, ?> client) {
        return about(client, Stream.empty());
    }

    /** The same, or else with one of the brokers that the client has learnt of. */
    public static Optional<String> about(Map<String, ?> client, Collection<Node> brokers) {
        return about(client, brokers.stream().map(broker -> Utils.formatAddress(broker.host(), broker.port())));
    }

    private static Optional<String> about(Map<String, ?> client, Stream<String> more) {
        if (RECENT.isEmpty()) {
            return Optional.empty();
        }
        boolean isTls = String.valueOf(client.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)).endsWith("SSL");
        String listed = String.valueOf(client.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));
        return Stream.concat(Stream.of(listed.split(",")).map(String::strip), more)
                .filter(address -> Utils.getHost(address) != null && Utils.getPort(address) != null)
                .flatMap(address -> resolve(Utils.getHost(address), Utils.getPort(address)))
                .flatMap(address -> Stream.ofNullable(RECENT.get(new Peer(address, isTls))))
                .filter(refusal -> !refusal.isOld())
                .map(Refusal::reason)
                .findFirst();
    }

    /** A connection may know its peer by another name than the one that was listed. */
    private static Stream<InetSocketAddress> resolve(String host, int port) {
        if (RECENT.keySet().stream().noneMatch(peer -> peer.address().getPort() == port)) {
            return Stream.empty();
        }
        try {
            return Stream.of(InetAddress.getAllByName(host)).map(address -> new InetSocketAddress(address, port));
        } catch (UnknownHostException e) {
            return Stream.empty(); // then nothing was connected to it
        }
    }
}

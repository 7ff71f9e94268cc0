package io.millrace.server.link;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a broker is silent for this node only. A consumer that reaches its group's coordinator keeps its topic partitions, even
 * if it cannot reach their leader. Nothing is probed while all leaders answer. Owned by the thread {@code links}.
 */
final class BrokerProbes {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerProbes.class);

    private final Threads threads;
    private List<String> silent = List.of();
    private List<String> reached = List.of();

    BrokerProbes(Threads threads) {
        this.threads = threads;
    }

    /**
     * @param doubted   the leaders of this node's topic partitions that do not answer, as {@code host:port}
     * @param ofOthers  the brokers that are silent for other nodes
     * @param isDrained whether this node has no consumers, which could go on doubting
     */
    void look(Set<String> doubted, Set<String> ofOthers, boolean isDrained) throws InterruptedException {
        Set<String> needed = new HashSet<>(doubted);
        if (isDrained) {
            needed.addAll(silent);
        }
        Set<String> answering = ConcurrentHashMap.newKeySet();
        List<Task> probes = Stream.concat(needed.stream(), ofOthers.stream())
                .distinct()
                .map(broker -> threads.startLight("probe-broker", () -> {
                    if (takesConnection(broker)) {
                        answering.add(broker);
                    }
                }))
                .toList();
        for (Task probe : probes) {
            boolean _ = probe.join(PeerProbes.TIMEOUT);
        }
        silent = needed.stream().filter(broker -> !answering.contains(broker)).toList();
        reached = ofOthers.stream().filter(answering::contains).toList();
    }

    private static boolean takesConnection(String broker) {
        int colon = broker.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(broker.substring(0, colon), Integer.parseInt(broker.substring(colon + 1))),
                    (int) PeerProbes.TIMEOUT.toMillis() / 2);
            return true;
        } catch (IOException e) {
            LOG.debug("The broker at {} takes no connection: {}", broker, e.toString());
            return false;
        }
    }

    List<String> silent() {
        return silent;
    }

    List<String> reached() {
        return reached;
    }
}

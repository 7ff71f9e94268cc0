package io.millrace.ingest.connection;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.jspecify.annotations.Nullable;

/** The connections of one lane to one broker, and the requests that wait for one. Owned by the thread {@code kafka-link}. */
final class ConnectionPool {
    /** A quick request waits so long before another connection is opened. */
    static final long TIMEOUT_MS = 20;
    /** Connections of a quick lane; for the others, those that are being opened. */
    static final int MAX_CONNECTIONS = 32;
    private static final long FORGOTTEN_MS = 60_000;

    private final BrokerRequest.Route route;
    private final KafkaClient network;
    private final IntSupplier ids;
    private final Queue<BrokerRequest> waiting = new ArrayDeque<>();
    private final List<Line> lines = new ArrayList<>();
    /** A connection that failed to connect. The next try reuses it, because the client knows its back-off and the host's next address. */
    private @Nullable Node refused;
    private long askedMs;
    private int openCount;

    /** A connection. The network client takes each for a broker of its own. */
    private static final class Line {
        private final Node node;
        private boolean isOpen;
        private @Nullable BrokerRequest request;
        private long usedMs;

        Line(Node node, long nowMs) {
            this.node = node;
            this.usedMs = nowMs;
        }
    }

    ConnectionPool(BrokerRequest.Route route, KafkaClient network, IntSupplier ids) {
        this.route = route;
        this.network = network;
        this.ids = ids;
    }

    void add(BrokerRequest request) {
        waiting.add(request);
        askedMs = request.createdMs();
    }

    /** Sends what can be sent, and opens and closes connections. Does not wait. */
    void doWork(long nowMs) {
        lines.removeIf(line -> !serve(line, nowMs));
        if (hasWaiting()) {
            for (int i = missingLines(nowMs); i > 0; i--) {
                Node node = refused != null ? refused : new Node(ids.getAsInt(), route.host(), route.port());
                refused = null;
                lines.add(new Line(node, nowMs));
                boolean _ = network.ready(node, nowMs);
            }
        }
    }

    private int missingLines(long nowMs) {
        int opening = lines.size() - openCount;
        if (refused != null) {
            return opening == 0 && network.connectionDelay(refused, nowMs) == 0 ? 1 : 0;
        }
        if (openCount == 0) {
            return 1 - opening;
        }
        if (!route.lane().isQuick()) {
            return Math.min(waiting.size(), MAX_CONNECTIONS) - opening;
        }
        if (lines.stream().anyMatch(line -> line.isOpen && line.request == null)) {
            return 0; // it would have got the request, unless the broker throttles it; another connection would only evade the quota
        }
        return lines.size() < MAX_CONNECTIONS && nowMs - waiting.element().createdMs() >= TIMEOUT_MS ? 1 - opening : 0;
    }

    /** Returns whether the connection stays. */
    private boolean serve(Line line, long nowMs) {
        if (line.request != null) {
            if (line.request.answer().isCancelled()) {
                close(line); // the broker would answer that request first
                return false;
            }
            line.usedMs = nowMs;
            return true;
        }
        if (network.connectionFailed(line.node)) {
            if (line.isOpen) {
                close(line);
            } else {
                notConnected(line.node);
            }
            return false;
        }
        if (network.isReady(line.node, nowMs)) {
            if (!line.isOpen) {
                line.isOpen = true;
                openCount++;
            }
            if (hasWaiting()) {
                send(line, waiting.remove(), nowMs);
            } else if (nowMs - line.usedMs >= route.lane().keptMs()) {
                close(line);
                return false;
            }
        }
        return true;
    }

    private void close(Line line) {
        network.close(line.node.idString());
        openCount--;
    }

    private void notConnected(Node node) {
        AuthenticationException denied = network.authenticationException(node);
        if (openCount == 0) {
            failWaiting(
                    denied != null ? denied : new DisconnectException("no connection to broker " + route.address()));
        }
        forgetRefused();
        refused = node;
    }

    private void send(Line line, BrokerRequest request, long nowMs) {
        line.request = request;
        line.usedMs = nowMs;
        String id = line.node.idString();
        int correlationId = network.newClientRequest(id, request.body(), nowMs, true).correlationId();
        // The caller enforces the timeout.
        network.send(new ClientRequest(id, request.body(), correlationId, request.clientId(), nowMs, true,
                Integer.MAX_VALUE, response -> {
                    line.request = null;
                    if (response.hasResponse()) {
                        request.answer().complete(response.responseBody());
                    } else {
                        request.answer().completeExceptionally(failureOf(response));
                    }
                }), nowMs);
    }

    private KafkaException failureOf(ClientResponse response) {
        if (response.authenticationException() != null) {
            return response.authenticationException();
        }
        return response.versionMismatch() != null ? response.versionMismatch()
                : new DisconnectException("broker " + route.address() + " closed the connection");
    }

    boolean hasWaiting() {
        while (!waiting.isEmpty() && waiting.element().answer().isCancelled()) {
            waiting.remove();
        }
        return !waiting.isEmpty();
    }

    int openCount() {
        return openCount;
    }

    boolean isUnused(long nowMs) {
        return lines.isEmpty() && waiting.isEmpty() && nowMs - askedMs > FORGOTTEN_MS;
    }

    private void failWaiting(KafkaException why) {
        waiting.forEach(request -> request.answer().completeExceptionally(why));
        waiting.clear();
    }

    private void forgetRefused() {
        if (refused != null) {
            network.close(refused.idString());
        }
    }

    /** Fails all requests. The pool is not used again. */
    void close() {
        for (Line line : lines) {
            network.close(line.node.idString());
            if (line.request != null) {
                waiting.add(line.request);
            }
        }
        forgetRefused();
        failWaiting(new DisconnectException("the connections to broker " + route.address() + " were closed"));
    }
}

package io.millrace.storage.transfer;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.CallNetwork;
import io.millrace.storage.call.CallRequest;
import io.millrace.storage.call.CallWire;
import io.millrace.storage.call.PeerLostException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Carries calls to the transfer port of other nodes. Each call has a connection to itself, which the next one reuses. For any thread. */
public final class CallClient implements CallNetwork, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final String clusterId;
    private final ClientGuard guard;
    private final PeerWarnings complaints = new PeerWarnings();
    private final Set<CallerConnection> open = ConcurrentHashMap.newKeySet();
    /** By the callee's instance id, the last used first. Guarded by itself. Connections leave when they are old. */
    private final Map<String, Deque<CallerConnection>> idle = new HashMap<>();
    private volatile boolean isClosed;

    public CallClient(String clusterId, ClientGuard guard) {
        this.clusterId = clusterId;
        this.guard = guard;
    }

    @Override
    public CallWire connect(NodeInfo node, CallRequest request, CallWire back, Deadline deadline) {
        Idle pool = new Idle(node.instanceId());
        return pool.take().orElseGet(() -> dial(node, pool, deadline)).call(request, back);
    }

    private CallerConnection dial(NodeInfo node, Idle pool, Deadline deadline) {
        PeerAddress address = guard.address(node.addresses())
                .orElseThrow(() -> new PeerLostException("node " + node.name() + " has no port for parts"));
        Duration timeout = Duration
                .ofMillis(Math.clamp(deadline.remainingNs() / 1_000_000, 1, CONNECT_TIMEOUT.toMillis()));
        CallerConnection connection;
        try {
            connection = introduce(node, new PeerConnector(clusterId, timeout, timeout, guard).connect(address), pool);
        } catch (IOException | RefusedException e) {
            String message = "node " + node.name() + " cannot be reached at " + address + ": " + e.getMessage();
            if (e instanceof PeerAuthenticationException) {
                complaints.tell(node.name(), "The " + message);
            }
            throw new PeerLostException(message, e);
        }
        complaints.settled(node.name());
        open.add(connection);
        Threads.PLATFORM.start("caller-" + node.name(), () -> {
            try {
                connection.readAll();
            } finally {
                open.remove(connection);
            }
        });
        if (isClosed) {
            close();
        }
        return connection;
    }

    private CallerConnection introduce(NodeInfo node, Socket socket, Idle pool) throws IOException, RefusedException {
        try {
            byte[] instance = Frames.utf8(node.instanceId());
            Frames.send(socket, Frames.request(clusterId, Frames.OPEN_CALLS, instance.length).put(instance));
            Frames.receive(new DataInputStream(socket.getInputStream()), Frames.CALLS_OPEN);
            return new CallerConnection(node.name(), socket, pool);
        } catch (IOException | RefusedException e) {
            socket.close();
            throw e;
        }
    }

    private final class Idle implements CallerConnection.Pool {
        private final String instanceId;

        Idle(String instanceId) {
            this.instanceId = instanceId;
        }

        Optional<CallerConnection> take() {
            synchronized (idle) {
                Deque<CallerConnection> waiting = idle.get(instanceId);
                Optional<CallerConnection> found = waiting == null ? Optional.empty()
                        : waiting.stream().filter(CallerConnection::isUsable).findFirst();
                found.ifPresent(this::remove);
                return found;
            }
        }

        @Override
        public void put(CallerConnection connection) {
            synchronized (idle) {
                if (open.contains(connection)) {
                    idle.computeIfAbsent(instanceId, _ -> new ArrayDeque<>()).push(connection);
                }
            }
        }

        @Override
        public boolean remove(CallerConnection connection) {
            synchronized (idle) {
                Deque<CallerConnection> waiting = idle.get(instanceId);
                boolean wasThere = waiting != null && waiting.remove(connection);
                if (waiting != null && waiting.isEmpty()) {
                    idle.remove(instanceId);
                }
                return wasThere;
            }
        }
    }

    /** Breaks all calls. */
    @Override
    public void close() {
        isClosed = true;
        List.copyOf(open).forEach(connection -> connection.abort("this node is stopping"));
    }
}

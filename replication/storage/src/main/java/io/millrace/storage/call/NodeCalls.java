package io.millrace.storage.call;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls of one node, whatever carries them. Handlers run on the threads {@code call-<service>}. For any thread. */
public final class NodeCalls implements PeerCalls, AutoCloseable {
    /** A limit for each service, so that many queries cannot block inserts. */
    public static final int MAX_CALLS = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(NodeCalls.class);
    /** The longest wait at the gates. A caller that is refused can ask another replica. */
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final String node;
    private final CallNetwork network;
    private final Threads threads;
    private final Ticker ticker;
    private final Map<String, Handler> services = new ConcurrentHashMap<>();
    private final List<CallGate> gates = new CopyOnWriteArrayList<>();
    private final Set<String> ungated = ConcurrentHashMap.newKeySet();
    private volatile LongSupplier ddlIndex = () -> 0;
    // Guarded by this.
    private final Map<CallEnd.Inbox, Task> served = new LinkedHashMap<>();
    private boolean isClosed;

    private record Handler(Consumer<PeerCall> body, Semaphore places) {}

    public NodeCalls(String node, CallNetwork network, Threads threads, Ticker ticker) {
        this.node = node;
        this.network = network;
        this.threads = threads;
        this.ticker = ticker;
    }

    /** For a node that can call only itself. */
    public static NodeCalls alone(String node) {
        return new NodeCalls(node, CallNetwork.NONE, Threads.PLATFORM, Ticker.SYSTEM);
    }

    /** Holds for all calls that begin from now on, those of this node to itself too. */
    public void addGate(CallGate gate) {
        gates.add(gate);
    }

    /** Calls of this service wait neither at the gates nor for the DDL log. */
    public void openGatesFor(String service) {
        ungated.add(service);
    }

    /** @param applied the index of the last statement that this node's tables have followed */
    public void followDdl(LongSupplier applied) {
        ddlIndex = applied;
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public Threads threads() {
        return threads;
    }

    @Override
    public void serve(String service, Consumer<PeerCall> handler) {
        if (services.putIfAbsent(service, new Handler(handler, new Semaphore(MAX_CALLS))) != null) {
            throw new IllegalStateException("service " + service + " is served already");
        }
    }

    @Override
    public PeerCall open(NodeInfo callee, String service, Deadline deadline) {
        CallRequest request = new CallRequest(node, service, ddlIndex.getAsLong(), deadline.remainingNs() / 1_000_000);
        CallEnd.Inbox inbox = new CallEnd.Inbox(threads.newSignal());
        return new CallEnd(callee.name(), inbox,
                callee.name().equals(node) ? accept(request, inbox)
                        : network.connect(callee, request, inbox, deadline));
    }

    /**
     * Begins to serve a call. Never blocks.
     *
     * @param back the wire to the caller
     * @return gets what the caller sends, and never blocks
     */
    public CallWire accept(CallRequest request, CallWire back) {
        CallEnd.Inbox inbox = new CallEnd.Inbox(threads.newSignal());
        CallEnd call = new CallEnd(request.caller(), inbox, back);
        start(request, inbox, call).ifPresent(why -> call.close(refusal(why)));
        return inbox;
    }

    /** @return why the call is refused */
    private synchronized Optional<String> start(CallRequest request, CallEnd.Inbox inbox, CallEnd call) {
        Handler service = services.get(request.service());
        if (isClosed) {
            return Optional.of("is stopping");
        }
        if (service == null) {
            return Optional.of("does not serve '" + request.service() + "' yet");
        }
        if (!service.places().tryAcquire()) {
            return Optional.of("already serves " + MAX_CALLS + " calls of '" + request.service() + "'");
        }
        served.put(inbox, threads.start("call-" + request.service(), () -> {
            CallOutcome outcome = CallOutcome.lost("node " + node + " failed; see its log");
            try {
                outcome = run(request, service, inbox, call);
            } finally {
                service.places().release();
                forget(inbox);
                call.close(outcome);
            }
        }));
        return Optional.empty();
    }

    private synchronized void forget(CallEnd.Inbox inbox) {
        served.remove(inbox);
    }

    private CallOutcome run(CallRequest request, Handler service, CallEnd.Inbox inbox, CallEnd call) {
        try {
            Optional<String> closed = awaitGates(request, inbox); // step 2
            if (closed.isPresent()) {
                return refusal(closed.get());
            }
            service.body().accept(call); // step 3
            return CallOutcome.lost("node " + node + " has ended the call");
        } catch (UserException e) {
            return CallOutcome.of(e);
        } catch (RetriableException e) {
            return CallOutcome.retriable(String.valueOf(e.getMessage()));
        } catch (PeerLostException e) {
            return CallOutcome.lost("node " + node + " gave up: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("A call of '{}' from node {} failed", request.service(), request.caller(), e);
            return CallOutcome.lost("node " + node + " failed: " + e);
        }
    }

    private CallOutcome refusal(String why) {
        return CallOutcome.retriable("node " + node + " " + why);
    }

    /** @return why the call cannot be served */
    private Optional<String> awaitGates(CallRequest request, CallEnd.Inbox inbox) {
        Deadline deadline = Deadline.after(ticker,
                Duration.ofMillis(Math.clamp(request.timeoutMs(), 0, MAX_TIMEOUT.toMillis())));
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        Optional<String> closed = whyClosed(request);
        while (closed.isPresent() && !inbox.isOver() && retry.pause(deadline)) {
            closed = whyClosed(request);
        }
        return closed;
    }

    private Optional<String> whyClosed(CallRequest request) {
        if (ungated.contains(request.service())) {
            return Optional.empty();
        }
        for (CallGate gate : gates) {
            Optional<String> why = gate.whyClosed(request.service());
            if (why.isPresent()) {
                return why;
            }
        }
        long applied = ddlIndex.getAsLong();
        return applied >= request.ddlIndex() ? Optional.empty()
                : Optional.of("has applied the DDL log up to statement " + applied + ", and node " + request.caller()
                        + " up to " + request.ddlIndex());
    }

    /** How many calls of these services are being served. */
    public int servedCount(Set<String> names) {
        return names.stream()
                .map(services::get)
                .filter(Objects::nonNull)
                .mapToInt(service -> MAX_CALLS - service.places().availablePermits())
                .sum();
    }

    /** Refuses new calls, breaks those that are being served, and waits for their handlers. */
    @Override
    public void close() {
        Map<CallEnd.Inbox, Task> running;
        synchronized (this) {
            isClosed = true;
            running = new LinkedHashMap<>(served);
        }
        running.keySet().forEach(inbox -> inbox.end(CallOutcome.lost("node " + node + " is stopping")));
        Deadline deadline = Deadline.after(ticker, STOP_TIMEOUT);
        try {
            for (Task task : running.values()) {
                if (!task.join(Duration.ofNanos(Math.max(0, deadline.remainingNs())))) {
                    LOG.warn("A call from another node has not ended within {} s", STOP_TIMEOUT.toSeconds());
                    task.interrupt();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

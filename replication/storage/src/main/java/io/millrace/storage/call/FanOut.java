package io.millrace.storage.call;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Calls of one service to several nodes, at most one to each, for an exchange of one or more rounds. All nodes are connected to and work
 * at the same time, so a slow node delays no other. A node that fails is left out from then on. Owned by one thread; closing ends all calls.
 */
public final class FanOut<Q, A> implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    private final Service<Q, A> service;
    private final PeerCalls peers;
    private final Runnable checkCancelled;
    private final BiConsumer<String, RuntimeException> onFailure;
    /** A light thread completes each, and then raises the signal. */
    private final Map<String, CompletableFuture<TypedCall<Q, A>>> calls = new LinkedHashMap<>();
    private final Signal connected;
    private final Map<String, RuntimeException> failures = new LinkedHashMap<>();

    /**
     * @param checkCancelled runs several times a second during each wait, and throws to give up
     * @param onFailure      gets the name of a node as soon as it has failed, and throws if the exchange cannot go on without it
     */
    public FanOut(Service<Q, A> service, PeerCalls peers, Runnable checkCancelled,
            BiConsumer<String, RuntimeException> onFailure) {
        this.service = service;
        this.peers = peers;
        this.checkCancelled = checkCancelled;
        this.onFailure = onFailure;
        this.connected = peers.threads().newSignal();
    }

    /** Begins calls to further nodes, or to nodes that have failed. Does not wait. */
    public void open(Collection<NodeInfo> nodes, Function<NodeInfo, Q> first) {
        for (NodeInfo node : nodes) {
            Q message = first.apply(node);
            CompletableFuture<TypedCall<Q, A>> call = new CompletableFuture<>();
            if (calls.putIfAbsent(node.name(), call) != null) {
                throw new IllegalStateException("node " + node.name() + " is called already");
            }
            failures.remove(node.name());
            var _ = peers.threads().startLight("ask-" + service.name(), () -> {
                try {
                    call.complete(service.open(peers, node, message));
                } catch (RuntimeException | Error e) {
                    call.completeExceptionally(e);
                }
                connected.raise();
            });
        }
    }

    /** Sends a further message to all nodes that have not failed. */
    public void send(Q message) {
        List.copyOf(calls.keySet()).forEach(node -> send(node, message));
    }

    /** Does nothing if the node has failed. */
    public void send(String node, Q message) {
        while (calls.containsKey(node) && !isConnected(node, Deadline.after(peers.ticker(), POLL))) {
            checkCancelled.run();
        }
        attempt(node, call -> {
            call.send(message);
            return Optional.empty();
        });
    }

    /**
     * Waits for one answer of each node that has not failed. A node that is still silent at the deadline fails.
     *
     * @param takesAsProgress sees each message first, with the name of its node, and returns true if it is not the answer yet
     */
    public Replies<A> await(Deadline deadline, BiPredicate<String, A> takesAsProgress) {
        Map<String, A> answers = new HashMap<>();
        List<String> waiting = new ArrayList<>(calls.keySet());
        while (!waiting.isEmpty()) {
            checkCancelled.run();
            boolean isLate = deadline.isPassed();
            Deadline round = Deadline.after(peers.ticker(),
                    Duration.ofNanos(Math.clamp(deadline.remainingNs(), 0, POLL.toNanos())));
            for (String node : waiting) {
                answerOf(node, round, takesAsProgress).ifPresent(answer -> answers.put(node, answer));
                if (isLate && !answers.containsKey(node) && calls.containsKey(node)) {
                    fail(node,
                            new PeerLostException("node " + node + " did not answer in time", new TimeoutException()));
                }
            }
            waiting.removeIf(node -> answers.containsKey(node) || !calls.containsKey(node));
        }
        Map<String, A> inOrder = new LinkedHashMap<>();
        calls.keySet().forEach(node -> inOrder.put(node, answers.get(node)));
        return new Replies<>(inOrder, failures);
    }

    /** As {@link #await(Deadline, BiPredicate)}, for as long as the nodes live. */
    public Replies<A> await(BiPredicate<String, A> takesAsProgress) {
        return await(Deadline.after(peers.ticker(), Service.NO_TIMEOUT), takesAsProgress);
    }

    private Optional<A> answerOf(String node, Deadline deadline, BiPredicate<String, A> takesAsProgress) {
        Optional<A> message = calls.containsKey(node) && isConnected(node, deadline)
                ? attempt(node, call -> call.poll(deadline))
                : Optional.empty();
        while (message.isPresent() && takesAsProgress.test(node, message.get())) {
            checkCancelled.run();
            message = attempt(node, call -> call.poll(deadline));
        }
        return message;
    }

    /** Also true if connecting has failed. An interrupt fails the node, as it does in {@link PeerCall#poll}. */
    private boolean isConnected(String node, Deadline deadline) {
        CompletableFuture<TypedCall<Q, A>> call = Objects.requireNonNull(calls.get(node));
        try {
            for (long seen = connected.count(); !call.isDone() && !deadline.isPassed(); seen = connected.count()) {
                connected.awaitBeyond(seen, Duration.ofNanos(Math.max(1, deadline.remainingNs())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(node, new PeerLostException("interrupted while connecting to node " + node, e));
        }
        return call.isDone();
    }

    private Optional<A> attempt(String node, Function<TypedCall<Q, A>, Optional<A>> action) {
        CompletableFuture<TypedCall<Q, A>> call = calls.get(node);
        try {
            return call == null ? Optional.empty() : action.apply(opened(call));
        } catch (PeerLostException | RetriableException | UserException e) {
            fail(node, e);
            return Optional.empty();
        }
    }

    private TypedCall<Q, A> opened(CompletableFuture<TypedCall<Q, A>> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private void fail(String node, RuntimeException cause) {
        end(Objects.requireNonNull(calls.remove(node)));
        failures.put(node, cause);
        onFailure.accept(node, cause);
    }

    /** A call that is still connecting is closed when it has connected. */
    private void end(CompletableFuture<TypedCall<Q, A>> call) {
        var _ = call.thenAccept(TypedCall::close);
    }

    @Override
    public void close() {
        calls.values().forEach(this::end);
        calls.clear();
    }
}

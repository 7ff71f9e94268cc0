package io.millrace.storage.call;

import io.millrace.coordination.codec.Codec;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One kind of call between nodes. The caller sends {@code Q}, and the callee {@code A}. Immutable.
 *
 * @param connectTimeout for connecting, for the callee's wait at its gates, and for the first message to arrive
 */
public record Service<Q, A>(String name, Codec<Q> questions, Codec<A> answers, Duration connectTimeout) {
    /** Waits as long as the node lives. One that has died or is paused is still found within about 10 s. */
    public static final Duration NO_TIMEOUT = Duration.ofDays(10_000);

    public Service(String name, Codec<Q> questions, Codec<A> answers) {
        this(name, questions, answers, Duration.ofSeconds(10));
    }

    /** From now on this node gives one answer to each call. */
    public void serve(PeerCalls calls, Function<Q, A> handler) {
        serve(calls, (question, call) -> call.send(handler.apply(question)));
    }

    /** The handler gets the first message and the call, for a longer exchange. See {@link PeerCalls#serve}. */
    public void serve(PeerCalls calls, BiConsumer<Q, TypedCall<A, Q>> handler) {
        calls.serve(name, raw -> {
            TypedCall<A, Q> call = new TypedCall<>(raw, answers, questions);
            handler.accept(call.receive(Deadline.after(calls.ticker(), connectTimeout)), call);
        });
    }

    /** Begins a call to one node with its first message. Throws as {@link PeerCalls#open} does. */
    public TypedCall<Q, A> open(PeerCalls calls, NodeInfo node, Q first) {
        byte[] message = questions.encode(first);
        PeerCall raw = calls.open(node, name, Deadline.after(calls.ticker(), connectTimeout));
        try {
            raw.send(message);
        } catch (RuntimeException e) {
            raw.close();
            throw e;
        }
        return new TypedCall<>(raw, questions, answers);
    }

    /**
     * Asks all these nodes at once. A node that has not answered in time counts as failed.
     *
     * @param checkCancelled runs several times a second, and throws to give up
     */
    public Replies<A> askAll(PeerCalls calls, Collection<NodeInfo> nodes, Q question, Duration timeout,
            Runnable checkCancelled) {
        Deadline deadline = Deadline.after(calls.ticker(), timeout);
        try (FanOut<Q, A> all = new FanOut<>(this, calls, checkCancelled, (_, _) -> {})) {
            all.open(nodes, _ -> question);
            return all.await(deadline, (_, _) -> false);
        }
    }
}

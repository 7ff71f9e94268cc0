package io.millrace.storage.call;

import io.millrace.coordination.codec.Codec;
import io.millrace.coordination.time.Deadline;
import java.util.Optional;

/** A {@link PeerCall} whose messages are values: it sends {@code S} and receives {@code R}. */
public record TypedCall<S, R>(PeerCall raw, Codec<S> sent, Codec<R> received) implements AutoCloseable {
    public String peer() {
        return raw.peer();
    }

    public void send(S message) {
        raw.send(sent.encode(message));
    }

    public R receive(Deadline deadline) {
        return received.decode(raw.receive(deadline));
    }

    public Optional<R> poll(Deadline deadline) {
        return raw.poll(deadline).map(received::decode);
    }

    @Override
    public void close() {
        raw.close();
    }
}

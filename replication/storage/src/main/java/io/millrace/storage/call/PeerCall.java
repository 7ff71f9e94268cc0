package io.millrace.storage.call;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.values.error.UserException;
import java.util.Optional;

/**
 * One side of a call. For any thread; one may send while another receives. A peer that has died or is paused is found within about 10 s.
 * An interrupt ends a wait with a {@link PeerLostException}, and stays set.
 */
public interface PeerCall extends AutoCloseable {
    int MAX_MESSAGE_BYTES = 256 << 20;
    /** {@link #send} waits while so much is unread. Two sides that both send more without receiving wait for each other. */
    int WINDOW_BYTES = 1 << 20;

    /** The name of the node at the other side. */
    String peer();

    /**
     * Takes ownership of the array: nobody may change it any more, the receiver neither. If the call is over, throws what
     * {@link #receive} would throw after the last message.
     *
     * @throws UserException also for more than {@link #MAX_MESSAGE_BYTES}
     */
    void send(byte[] message);

    /**
     * The next message. What the other side sent before its end comes first.
     *
     * @throws UserException      the handler threw it
     * @throws RetriableException the handler threw it, or the call was refused
     * @throws PeerLostException  either side has closed the call, the peer is gone, or the deadline has passed
     */
    default byte[] receive(Deadline deadline) {
        return poll(deadline).orElseThrow(() -> new PeerLostException("node " + peer() + " did not answer in time"));
    }

    /** As {@link #receive}, but empty when the deadline has passed. The call goes on. */
    Optional<byte[]> poll(Deadline deadline);

    /**
     * Runs the action once when the other side closes the call or is lost, unless this side has closed it before; at once if that has
     * happened. Messages may still be unread then. The action runs on a thread of the network, and must not block.
     */
    void onBroken(Runnable action);

    /** Ends the call, and all waits of this side. What was sent is still delivered. */
    @Override
    void close();
}

package io.millrace.coordination.ephemeral;

import io.millrace.coordination.loop.Loop;

/** One ephemeral that is being kept. For any thread. */
public interface Hold extends Loop.Lease {
    /** As of the latest round; a hint. */
    HoldState state();

    @Override
    default boolean isHeld() {
        return state() == HoldState.HELD;
    }

    /** The value written by the present owner, when blocked; empty text otherwise. */
    String blockedBy();

    /** Stops keeping it and deletes it if it is ours; if the service cannot be reached, in a later round or with the session. */
    @Override
    void close();
}

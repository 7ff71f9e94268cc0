package io.millrace.storage.transfer;

import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.Set;

/** Bounds the connections of one port. Calls have a limit of their own, so that they cannot block fetches. Used by all event loops. */
final class ConnectionPlaces {
    /** Also counts connections that have not sent a request yet. */
    static final int FOR_PARTS = 512;
    static final int FOR_CALLS = 4096;

    // Guarded by this.
    private final Set<Channel> forParts = new HashSet<>();
    private final Set<Channel> forCalls = new HashSet<>();

    @SuppressWarnings("FutureReturnValueIgnored") // the close listener runs in any case
    synchronized boolean admit(Channel channel) {
        if (forParts.size() >= FOR_PARTS) {
            return false;
        }
        forParts.add(channel);
        channel.closeFuture().addListener(_ -> leave(channel));
        return true;
    }

    synchronized boolean moveToCalls(Channel channel) {
        return forCalls.size() < FOR_CALLS && forParts.remove(channel) && forCalls.add(channel);
    }

    private synchronized void leave(Channel channel) {
        forParts.remove(channel);
        forCalls.remove(channel);
    }
}

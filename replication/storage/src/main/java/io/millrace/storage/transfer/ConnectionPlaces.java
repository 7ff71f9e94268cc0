package io.millrace.storage.transfer;

import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.Set;

/** Bounds the connections of one port. Calls have places of their own, so that they keep no fetch out. Used by all event loops. */
final class ConnectionPlaces {
    /** Also for those who have not said yet what they want. */
    static final int FOR_PARTS = 512;
    static final int FOR_CALLS = 4096;

    // Guarded by this.
    private final Set<Channel> forParts = new HashSet<>();
    private final Set<Channel> forCalls = new HashSet<>();

    @SuppressWarnings("FutureReturnValueIgnored") // a listener hears of the end in any case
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

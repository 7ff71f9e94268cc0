package io.millrace.coordination.zkrecovery;

import io.millrace.coordination.failure.NotConnectedException;

/** The node has left ZooKeeper for good. To background work that is an outage; the message tells people the way out. */
public final class RescueModeException extends NotConnectedException {
    private static final long serialVersionUID = 1L;

    RescueModeException(String message) {
        super(message);
    }
}

package io.millrace.coordination.zkrecovery;

import io.millrace.coordination.failure.NotConnectedException;

/** The node has left ZooKeeper for good. Background work treats it as an outage; the message tells the operator how to recover. */
public final class RescueModeException extends NotConnectedException {
    private static final long serialVersionUID = 1L;

    RescueModeException(String message) {
        super(message);
    }
}

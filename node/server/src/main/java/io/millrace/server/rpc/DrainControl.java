package io.millrace.server.rpc;

import io.millrace.api.rpc.proto.DrainStatus;

/** The drain of this node, as the admin RPC sees it. For any thread; no call waits for the work. */
public interface DrainControl {
    /** Harmless to repeat. @throws io.millrace.values.error.UserException the node is still starting */
    void start();

    /** Harmless to repeat. */
    void undo();

    DrainStatus status();
}

package io.millrace.storage.call;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;

/** Carries calls to other nodes, where it hands them to {@link NodeCalls#accept}. For any thread. */
@FunctionalInterface
public interface CallNetwork {
    /** Reaches nobody. */
    CallNetwork NONE = (node, _, _, _) -> {
        throw new PeerLostException("node " + node.name() + " cannot be reached: this node has no network");
    };

    /**
     * @param back gets what the callee sends, and never blocks
     * @return the wire to the callee
     * @throws PeerLostException the node cannot be reached
     */
    CallWire connect(NodeInfo node, CallRequest request, CallWire back, Deadline deadline);
}

package io.millrace.storage.call;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.UserException;
import java.util.function.Consumer;

/** How this node calls others, and is called. For any thread. */
public interface PeerCalls {
    /**
     * Begins a call, also to this node itself. Does not wait for the callee: if that refuses the call (it is starting, behind in the DDL
     * log, has a closed gate or too many calls), the first {@link PeerCall#receive} throws a {@link RetriableException}.
     *
     * @param deadline for connecting, and for the callee's wait at its gates; not for the call
     * @throws PeerLostException the node cannot be reached; nothing was sent
     * @throws UserException     the node runs a release without calls
     */
    PeerCall open(NodeInfo node, String service, Deadline deadline);

    /**
     * Serves each call of that name on a thread of its own, which may block. The call is closed when the handler returns. A
     * {@link UserException} or {@link RetriableException} that it throws reaches the caller as such, with its code and text; anything else
     * as a {@link PeerLostException}.
     */
    void serve(String service, Consumer<PeerCall> handler);

    /** The clock of the deadlines. */
    Ticker ticker();

    Threads threads();
}

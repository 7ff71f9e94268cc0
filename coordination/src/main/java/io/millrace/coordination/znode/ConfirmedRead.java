package io.millrace.coordination.znode;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Confirms a bad finding before it is acted on: a lagging server shows a tree from which things seem to be missing. */
public final class ConfirmedRead {
    private ConfirmedRead() {}

    /**
     * What the reads find. If they find something, they are repeated after a request that went through the leader, and so see all
     * that was written before this call.
     *
     * @throws RetriableException not known now
     */
    public static <T> Optional<T> of(Znodes znodes, Supplier<Optional<T>> reads) {
        if (reads.get().isEmpty()) {
            return Optional.empty();
        }
        long session = znodes.sessionId();
        passThroughLeader(znodes);
        Optional<T> found = reads.get();
        if (znodes.sessionId() != session) {
            throw new RetriableException("the ZooKeeper session changed while reading: before=" + session);
        }
        return found;
    }

    /**
     * Later reads of the same session see all that was written before this call.
     *
     * @throws RetriableException not done
     */
    public static void passThroughLeader(Znodes znodes) {
        try {
            znodes.multi(List.of(new ZnodeOp.Check("/", Znodes.ANY_VERSION)));
        } catch (ZnodeConflictException rootIsGone) {
            // The leader has put the refusal into its order of changes, which serves as well.
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("ZooKeeper's leader did not answer", e);
        }
    }
}

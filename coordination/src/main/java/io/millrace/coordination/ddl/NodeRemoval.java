package io.millrace.coordination.ddl;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.stream.Stream;

/** Forgets a node that is gone for good, so that it holds back neither the DDL log nor the format level. Stateless; for any thread. */
public final class NodeRemoval {
    private final Znodes znodes;

    public NodeRemoval(Znodes znodes) {
        this.znodes = znodes;
    }

    /** @throws ConflictException the node is running */
    public void requireStopped(String node) {
        if (Members.live(znodes).stream().anyMatch(live -> live.name().equals(node))) {
            throw new ConflictException(
                    "node " + node + " is running; stop it, and wait until its ZooKeeper session has expired");
        }
    }

    /**
     * Deletes the node's fence, so a process that still runs under this name exits. Harmless to repeat.
     *
     * @throws ConflictException  the node is running
     * @throws RetriableException perhaps not done
     */
    public void remove(String node) {
        List<ZnodeOp> ops = Stream.of(KnownWriter.path(node), DdlProgress.path(node))
                .<ZnodeOp> flatMap(
                        path -> znodes.read(path).map(found -> new ZnodeOp.Delete(path, found.version())).stream())
                .toList();
        requireStopped(node); // a node that starts after this check changes the version of the fence
        if (!ops.isEmpty()) {
            znodes.multiOrRetryLater(ops, "node " + node + " may not be removed yet");
        }
    }
}

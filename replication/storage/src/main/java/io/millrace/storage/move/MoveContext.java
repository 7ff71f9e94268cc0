package io.millrace.storage.move;

import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.Service;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.function.Supplier;

/** What all moves of a node share. */
record MoveContext(ReplicaContext node, PeerCalls calls, Placements placements, Supplier<Allowance> allowances,
        MoveLimits limits) {

    Service<MoveMessage, MoveMessage> service() {
        return new Service<>("move-2", MoveMessage.CODEC, MoveMessage.CODEC, limits.maxWait());
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(node.ticker(), timeout);
    }

    Deadline maxWait() {
        return deadline(limits.maxWait());
    }

    void reach(String failpoint) {
        node.failpoints().reach(failpoint);
    }
}

package io.millrace.storage.partrepair;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;

/**
 * What the repairs of a node share.
 *
 * @param maxWait how long Kafka must have been unable to give a part before it is declared lost
 */
record RepairContext(ReplicaContext replicas, BlockReplay replay, Duration maxWait, Counter replayedParts) {
    void reach(String failpoint) {
        replicas.failpoints().reach(failpoint);
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(replicas.ticker(), timeout);
    }
}

package io.millrace.coordination.replica;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;

/** Who holds a replica: a run of a node on a data directory. Also the value of the {@code alive} znode. */
public record ReplicaOwner(String node, @Stored("installation") String installationId,
        @Stored("instance") String instanceId) {
    public static final JsonCodec<ReplicaOwner> CODEC = JsonCodec.of("alive", 1, ReplicaOwner.class);

    public ReplicaOwner {
        if (node.isEmpty() || installationId.isEmpty() || instanceId.isEmpty()) {
            throw new IllegalArgumentException(
                    "node='" + node + "' installationId='" + installationId + "' instanceId='" + instanceId + "'");
        }
    }
}

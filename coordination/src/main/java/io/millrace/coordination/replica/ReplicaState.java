package io.millrace.coordination.replica;

import io.millrace.coordination.codec.JsonCodec;
import java.util.Objects;

/**
 * What a replica publishes.
 *
 * @param node         the node that has it
 * @param appliedIndex log index of the last entry it has applied; -1 for none
 * @param stateHash    hash of its part set at that index, as the replica prints it
 */
public record ReplicaState(String node, long appliedIndex, String stateHash) {
    public static final JsonCodec<ReplicaState> CODEC = JsonCodec.of("replica", 1, ReplicaState.class);

    public ReplicaState {
        Objects.requireNonNull(stateHash, "stateHash");
        if (node.isEmpty() || appliedIndex < -1) {
            throw new IllegalArgumentException("node='" + node + "' appliedIndex=" + appliedIndex);
        }
    }

    /** The hash is a sum over the parts, so it is all zeros without parts. */
    public boolean hasParts() {
        return stateHash.chars().anyMatch(digit -> digit != '0');
    }

    /** The znode's text. */
    public String encode() {
        return CODEC.text(this);
    }
}

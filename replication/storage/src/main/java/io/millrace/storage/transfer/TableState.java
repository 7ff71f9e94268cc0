package io.millrace.storage.transfer;

import io.millrace.coordination.log.MutationList;
import java.util.List;

/**
 * A table's part set at an index of its log.
 *
 * @param stateHash as the replica publishes it for that index
 * @param parts encoded part records, local and known ones
 */
public record TableState(long appliedIndex, String stateHash, List<byte[]> parts, MutationList mutations) {
    public TableState {
        parts = List.copyOf(parts);
    }

    /** Of a table without mutations. */
    public TableState(long appliedIndex, String stateHash, List<byte[]> parts) {
        this(appliedIndex, stateHash, parts, MutationList.NONE);
    }
}

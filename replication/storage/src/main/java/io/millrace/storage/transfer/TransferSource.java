package io.millrace.storage.transfer;

import io.millrace.coordination.log.PartId;
import java.util.Optional;
import java.util.UUID;

/** What a node serves to other nodes. Called on the server's event loops: answers from memory, at once. */
public interface TransferSource {
    /** The part's file, held; empty when it is not here. The server closes it. */
    Optional<ServedFile> part(PartId part);

    /** Whether the part is missing here, but this node has all its sources and can merge them again. */
    default boolean isCovered(PartId part) {
        return false;
    }

    /** The table's state; empty when the table is not here, or not whole yet. */
    Optional<TableState> state(UUID tableId);

    /**
     * The table's local parts and stand-ins, and those known parts of which this node certainly has no file, not even a damaged one.
     * Empty if it cannot tell now.
     */
    default Optional<TableState> holdings(UUID tableId) {
        return Optional.empty();
    }

    /** Whether this node is that replica and has all those rows, verified and synced. */
    default boolean holds(CopyQuestion question) {
        return false;
    }
}

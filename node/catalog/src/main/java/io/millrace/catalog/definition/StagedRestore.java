package io.millrace.catalog.definition;

import java.util.Set;
import java.util.UUID;

/**
 * The definitions of a RESTORE that is under way. No statement sees them, and nothing of them runs.
 *
 * @param node runs the RESTORE, in the process {@code instanceId}; without that process, any node discards it
 * @param contents under their final names
 * @param heldTables published Kafka tables that no node consumes until the RESTORE has ended
 */
public record StagedRestore(UUID id, String node, String instanceId, Catalog contents, Set<UUID> heldTables) {
    public StagedRestore {
        heldTables = Set.copyOf(heldTables);
    }

    /** Whether all nodes open this table while it is staged, so that it can be filled. */
    public static boolean isOpened(TableEntry table) {
        return table.kind().has(TableKind.Feature.REPLICA) || table.kind() == TableKind.KEEPER_MAP;
    }
}

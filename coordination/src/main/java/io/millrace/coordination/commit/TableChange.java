package io.millrace.coordination.commit;

import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

/**
 * The request to append an entry other than an insert, such as a merge, a drop or a schema change, to a table's log.
 *
 * @param entry the entry to append; never {@code PartsAdded}
 * @param structureVersions for each table partition that the change depends on, the version of the znode that guards its parts against
 *     concurrent changes, as read before the change was decided. The multi checks and increments each
 * @param expectedSchemaVersion for a schema change, the version of the schema's znode that was read; the multi writes the new schema too.
 *     Empty for other entries
 * @param forgottenHashes the hashes of blocks whose rows this change removes. The multi deletes them, so that the rows can be inserted
 *     again
 * @param alongside more operations for the multi. A conflict in one of them is reported as {@link ChangeOutcome.StructureMoved}
 */
public record TableChange(LogPosition after, LogEntry entry, Map<String, Integer> structureVersions,
        OptionalInt expectedSchemaVersion, List<BlockHash> forgottenHashes, List<ZnodeOp> alongside) {

    public TableChange(LogPosition after, LogEntry entry, Map<String, Integer> structureVersions,
            OptionalInt expectedSchemaVersion, List<BlockHash> forgottenHashes) {
        this(after, entry, structureVersions, expectedSchemaVersion, forgottenHashes, List.of());
    }

    public TableChange {
        Objects.requireNonNull(after, "after");
        structureVersions = Map.copyOf(structureVersions);
        forgottenHashes = List.copyOf(forgottenHashes);
        alongside = List.copyOf(alongside);
        boolean isSchema = entry instanceof LogEntry.SchemaChanged;
        if (entry instanceof LogEntry.PartsAdded || isSchema != expectedSchemaVersion.isPresent()) {
            throw new IllegalArgumentException(
                    "parts are added by a block commit, and a schema change expects a schema version: " + entry);
        }
    }

    public TablePath table() {
        return after.table();
    }
}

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
 * A fact that is not an insert.
 *
 * @param entry                 the fact; never parts-added
 * @param structureVersions     for each table partition that the fact rests on: the version read before deciding. Each
 *                              is bumped
 * @param expectedSchemaVersion for a schema-changed: the version of the schema's znode that was read; it is then
 *                              written in the same multi. Empty otherwise
 * @param forgottenHashes       block hashes whose rows go with this fact, so that they can be inserted again
 * @param alongside             more operations of the multi. A conflict in one counts as a structure that has moved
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

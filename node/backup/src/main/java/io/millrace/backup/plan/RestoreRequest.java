package io.millrace.backup.plan;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.catalog.access.AccessConfig;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.BackupElement;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * What a RESTORE statement asks for.
 *
 * @param id new for each statement. All new UUIDs follow from it, so planning again gives the same ones
 * @param elements with their databases
 * @param maxTableBytesToDrop in one shard; 0 is no limit, as for the next
 * @param config of the node that has the statement
 */
public record RestoreRequest(UUID id, List<BackupElement> elements, RestoreSettings settings, long maxTableBytesToDrop,
        long maxPartitionBytesToDrop, Principal author, AccessConfig config) {
    public RestoreRequest {
        elements = List.copyOf(elements);
    }

    UUID uuidFor(Object what) {
        return UUID.nameUUIDFromBytes((id + "/" + what).getBytes(StandardCharsets.UTF_8));
    }
}

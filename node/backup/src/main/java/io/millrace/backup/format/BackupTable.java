package io.millrace.backup.format;

import io.millrace.coordination.shard.Placement;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What is saved of a table, view or dictionary beside its definition.
 *
 * @param partitions the ids that BACKUP was limited to; empty for the whole table
 * @param rows       for each shard, also an empty one; none for a table without a replica, or with {@code structure_only}. Those of a Kafka
 *                   table are its outbox
 * @param mayRepeat  whether it may have rows of messages after the saved ledgers, or of ledgers that are not saved
 * @param hadPolicies whether row policies guarded it, saved or not
 */
public record BackupTable(UUID uuid, List<String> partitions, Optional<Placement> placement, List<BackupRows> rows,
        Optional<BackupFile> keeperRows, boolean mayRepeat, boolean hadPolicies) {
    public BackupTable {
        partitions = List.copyOf(partitions);
        rows = List.copyOf(rows);
    }

    public Optional<BackupRows> rowsIn(String shard) {
        return rows.stream().filter(each -> each.shard().equals(shard)).findFirst();
    }

    /** In parts, on all shards. */
    public long rowCount() {
        return rows.stream().mapToLong(BackupRows::rowCount).sum();
    }

    public long sizeBytes() {
        return rows.stream().mapToLong(BackupRows::sizeBytes).sum();
    }
}

package io.millrace.backup.format;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.shard.Placement;
import java.nio.charset.StandardCharsets;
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
public record BackupTable(UUID uuid, List<String> partitions, @Stored(last = true) Optional<Placement> placement,
        List<BackupRows> rows, @Stored(last = true) Optional<BackupFile> keeperRows,
        @Stored(last = true, orElse = "false", omitDefault = true) boolean mayRepeat,
        @Stored(last = true, orElse = "false", omitDefault = true) boolean hadPolicies) {
    static final JsonCodec<BackupTable> CODEC = JsonCodec.bare(BackupTable.class,
            StoredAs.text(Placement.class, Placement::encode, text -> Placement.decode(text, "placement")),
            StoredAs.text(MutationList.class, list -> new String(list.encode(), StandardCharsets.UTF_8),
                    text -> MutationList.decode(text.getBytes(StandardCharsets.UTF_8))));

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
}

package io.millrace.backup.format;

import io.millrace.catalog.definition.Catalog;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * All that a backup says, but for the lists of parts and the rows of KeeperMap tables. Immutable.
 *
 * @param time    of the cut
 * @param shards  in the order of their numbers
 * @param tables  one for each entry of {@link #catalog}, by UUID
 * @param ledgers of the Kafka tables in {@link #withFeeders}; none with {@code structure_only}
 * @param notices what BACKUP said that it lacks
 */
public record BackupManifest(Instant time, boolean isStructureOnly, BackupDefinitions definitions,
        List<BackupShard> shards,
        Map<UUID, BackupTable> tables, List<BackupLedger> ledgers, List<String> notices) {
    public BackupManifest {
        shards = List.copyOf(shards);
        tables = Collections.unmodifiableMap(new TreeMap<>(tables));
        ledgers = List.copyOf(ledgers);
        notices = List.copyOf(notices);
    }

    /** What was saved, and can be restored. */
    public Catalog catalog() {
        return definitions.catalog();
    }

    public Catalog withFeeders() {
        return definitions.withFeeders();
    }

    public List<String> shardNames() {
        return shards.stream().map(BackupShard::name).toList();
    }

    /** @throws IllegalArgumentException the UUID is not of {@link #catalog} */
    public BackupTable table(UUID uuid) {
        BackupTable table = tables.get(uuid);
        if (table == null) {
            throw new IllegalArgumentException("the backup has no table " + uuid);
        }
        return table;
    }
}

package io.millrace.backup.plan;

import io.millrace.backup.place.BackupPlace;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.syntax.DdlStatement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a plan needs to know of the backup. The same question always gets the same answer. */
public interface RestoreSource {
    /** Only what was backed up. */
    Catalog catalog();

    /** Where the bases lie that have files of this backup. */
    List<BackupPlace> holders();

    /** In the order of their numbers. */
    List<String> shards();

    /**
     * What the backup has of a table, by shard.
     *
     * @param partitions empty for all
     */
    Map<String, RowAmount> rows(TableEntry table, Optional<Set<String>> partitions);

    /** What of {@link #rows} goes straight to S3, by shard: the parts that were cold, if the resulting table has a cold disk here. */
    Map<String, ColdAmount> coldParts(RestoredTable table);

    /** Whether secrets were left out of this table, or cannot be decrypted. */
    boolean lacksSecrets(TableEntry table);

    boolean lacksSecrets(NamedCollection collection);

    /** Whether row policies guarded it at the time of the backup. */
    boolean hadPolicies(TableEntry table);

    /** Whether it has no rows. */
    boolean isStructureOnly();

    /** The table partitions that BACKUP was limited to; empty for the whole table. */
    Optional<Set<String>> partitions(TableEntry table);

    /** The id that a PARTITION clause means in a table; empty for ALL. */
    Optional<String> partitionId(TableEntry table, DdlStatement.PartitionChoice choice);

    /** The definition of a Kafka table with the consumer group that it is to have. */
    DdlStatement.CreateTable withGroup(TableEntry saved, DdlStatement.CreateTable renamed);
}

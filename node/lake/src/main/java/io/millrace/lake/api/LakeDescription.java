package io.millrace.lake.api;

import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An Iceberg table, as a definition gives it.
 *
 * @param partitioning     for a table that has to be created. One that exists keeps its own
 * @param key              the columns that tell its rows apart; empty for a table that is only appended to
 * @param binaryColumns    the names of columns whose strings are any bytes. Only a column of String, or of arrays of them, is affected
 * @param formatVersion    for a table that has to be created
 * @param fileBytes        a data file ends when it has about this size
 * @param snapshotLifetime unless the table has a property for it; zero if snapshots are left to others
 */
public record LakeDescription(Schema columns, List<LakePartitionField> partitioning, Optional<List<String>> key,
        Set<String> binaryColumns, int formatVersion, LakePlace place, long fileBytes,
        Duration snapshotLifetime) {
    public static final long USUAL_FILE_BYTES = 256L << 20;

    public LakeDescription {
        partitioning = List.copyOf(partitioning);
        key = key.map(List::copyOf);
        binaryColumns = Set.copyOf(binaryColumns);
        if (fileBytes <= 0 || snapshotLifetime.isNegative()) {
            throw new IllegalArgumentException("fileBytes=" + fileBytes + " snapshotLifetime=" + snapshotLifetime);
        }
    }

    /** Describes a table that is only appended to. */
    public LakeDescription(Schema columns, List<LakePartitionField> partitioning, LakePlace place, long fileBytes,
            Duration snapshotLifetime) {
        this(columns, partitioning, Optional.empty(), Set.of(), 2, place, fileBytes, snapshotLifetime);
    }
}

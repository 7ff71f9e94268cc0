package io.millrace.lake.iceberg;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.TableMetadata;

/** What other engines have done to a table since a writer's last commit. */
sealed interface LaterSnapshots {
    /** They have added no snapshot. */
    record None() implements LaterSnapshots {}

    /** They have moved rows between files, and changed none. */
    record Compacted() implements LaterSnapshots {}

    /**
     * They have only moved rows between files, but the snapshot that they began with has expired. It may have been an older one than the
     * writer's last.
     */
    record Expired() implements LaterSnapshots {}

    /** @param how what the table "has", to complete a sentence */
    record Changed(String how) implements LaterSnapshots {}

    /** @param own the writer's progress; empty before its first commit */
    static LaterSnapshots of(TableMetadata table, Optional<UpsertProgress> own) {
        Snapshot snapshot = table.currentSnapshot();
        if (own.isEmpty()) {
            return snapshot == null || "0".equals(summaryOf(snapshot).get(SnapshotSummary.TOTAL_RECORDS_PROP))
                    ? new None()
                    : new Changed("has rows that this table has not written");
        }
        long sequence = own.get().sequence();
        LaterSnapshots found = new None();
        while (snapshot != null && snapshot.sequenceNumber() > sequence) {
            if (changesRows(snapshot)) {
                return new Changed("has been changed by another writer, in snapshot " + snapshot.snapshotId() + " ("
                        + snapshot.operation() + ", "
                        + Instant.ofEpochMilli(snapshot.timestampMillis()) + ")");
            }
            found = new Compacted();
            Snapshot parent = snapshot.parentId() == null ? null : table.snapshot(snapshot.parentId());
            if (parent == null) {
                return snapshot.sequenceNumber() == sequence + 1 ? new Expired()
                        : new Changed(
                                "has had commits of another writer, which may have changed rows: they have expired");
            }
            snapshot = parent;
        }
        return snapshot != null && snapshot.sequenceNumber() == sequence ? found
                : new Changed("has been rolled back or replaced");
    }

    /** Some engines commit a snapshot also for a statement that has found no row. */
    private static boolean changesRows(Snapshot snapshot) {
        Map<String, String> summary = summaryOf(snapshot);
        return !DataOperations.REPLACE.equals(snapshot.operation())
                && (!summary.containsKey(SnapshotSummary.TOTAL_RECORDS_PROP)
                        || Stream
                                .of(SnapshotSummary.ADDED_FILES_PROP, SnapshotSummary.DELETED_FILES_PROP,
                                        SnapshotSummary.ADDED_DELETE_FILES_PROP,
                                        SnapshotSummary.REMOVED_DELETE_FILES_PROP)
                                .anyMatch(name -> !summary.getOrDefault(name, "0").equals("0")));
    }

    private static Map<String, String> summaryOf(Snapshot snapshot) {
        return Objects.requireNonNullElse(snapshot.summary(), Map.of());
    }
}

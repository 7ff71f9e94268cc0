package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.replica.TableReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Where a table puts rows that come from a backup, another shard or another table. Rows that were cold stay cold if the table has a cold
 * disk, so that they need no room on the local one. All others land locally, and move later by the table's rules. For any thread.
 *
 * @param coldDisks those of the table's storage policy on this node, in its order
 */
public record TargetDisk(List<String> coldDisks) {
    public static final TargetDisk LOCAL = new TargetDisk(List.of());

    public TargetDisk {
        coldDisks = List.copyOf(coldDisks);
    }

    /** The disk that the rows of these parts count as coming from: that of the largest cold one. Empty if none is cold. */
    public static Optional<String> coldDiskOf(List<PartFact> sources) {
        return sources.stream()
                .filter(PartFact::isCold)
                .max(Comparator.comparingLong(PartFact::sizeBytes))
                .flatMap(PartFact::coldDisk);
    }

    public boolean keepsCold() {
        return !coldDisks.isEmpty();
    }

    /**
     * Where to write a new part of a table: on the disk of the same name, or else on the first. Empty for the local disk.
     *
     * @param sourceDisk the cold disk that the rows come from; empty if they were local
     * @throws io.millrace.values.error.UserException              the disk is known to be unreachable
     * @throws io.millrace.coordination.failure.RetriableException ZooKeeper cannot be asked
     */
    public Optional<ColdPlace> placeIn(TableReplica table, Optional<String> sourceDisk) {
        return sourceDisk.filter(_ -> keepsCold())
                .map(disk -> coldDisks.contains(disk) ? disk : coldDisks.getFirst())
                .map(disk -> MergeContext.placeOn(table.changes().context(), disk, table.tableId()));
    }
}

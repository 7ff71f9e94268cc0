package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.detached.PartLabel;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A table that a command reads or changes, at one version of its schema.
 *
 * @param name    for messages
 * @param recipe  reads its parts; the rule is not used
 */
public record PartitionTable(String name, TableReplica replica, TableMerges merges, MergeRecipe recipe,
        RowAdapter adapter, TargetDisk targetDisk) {
    /** The chosen parts of the set that begin at or before this block, in order. */
    List<PartFact> parts(PartChoice choice, long lastBlock) {
        return replica.storage()
                .partSet()
                .stream()
                .map(PartRecord::fact)
                .filter(part -> part.minBlock() <= lastBlock && choice.hasPart(part))
                .toList();
    }

    /**
     * Holds parts whose files have just the rows that queries see. Close the result.
     *
     * @throws RetriableException not possible yet
     */
    PartSnapshot hold(List<PartFact> parts) {
        PartIndex index = replica.storage().index();
        for (PartFact part : parts) {
            if (part.schemaVersion() > recipe.layout().schemaVersion()) {
                throw new UserException(ErrorCode.ABORTED,
                        "Table " + name + " was altered meanwhile. Send the statement again");
            }
            if (!index.mutations().pendingFor(part).isEmpty()) {
                throw new RetriableException(
                        "part " + part.name() + " of " + name + " waits for a mutation; see system.mutations");
            }
        }
        return index.snapshotOf(parts.stream().map(PartFact::partId).toList())
                .orElseThrow(() -> new RetriableException(
                        "some parts of " + name + " are not on this node; see system.replication_queue"));
    }

    Map<String, Integer> columnIds() {
        return recipe.layout().columns().stream().collect(Collectors.toMap(TableColumn::name, TableColumn::id));
    }

    /** A table that is created again with the same UUID may number its columns differently, so the creation of the znode counts too. */
    String readOrigin(Znodes znodes) {
        Znode root = znodes.read(replica.path().path())
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED, "Table " + name + " was dropped"));
        return replica.tableId() + "/" + root.writtenTxn() + "/" + root.writtenAtMs();
    }

    /** @throws UserException NOT_ENOUGH_SPACE to download the cold ones */
    List<PartFolder.Source> label(List<VisiblePart> parts, String origin) {
        long coldBytes = parts.stream()
                .map(VisiblePart::fact)
                .filter(PartFact::isCold)
                .mapToLong(PartFact::sizeBytes)
                .sum();
        if (coldBytes > 0) {
            replica.changes().context().store().room().refusal(coldBytes, 0).ifPresent(why -> {
                throw new UserException(ErrorCode.NOT_ENOUGH_SPACE,
                        "Cannot download the cold parts of " + name + ". " + why);
            });
        }
        Map<String, Integer> columns = columnIds();
        return parts.stream()
                .map(part -> new PartFolder.Source(part.name(), part.stored(),
                        new PartLabel(origin, part.partId(), part.fact().fileChecksum(), columns)))
                .toList();
    }

    JointCommit.Entries entries(Map<String, Integer> structureVersions, List<LogEntry> entries) {
        return new JointCommit.Entries(replica.path(), replica.tableId(), structureVersions, entries);
    }
}

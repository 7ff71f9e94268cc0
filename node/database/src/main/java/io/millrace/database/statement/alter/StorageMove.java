package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.tier.PolicyVolume;
import io.millrace.storage.tier.RequestedMove;
import io.millrace.storage.tier.Tiers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.function.Supplier;

/** ALTER TABLE with MOVE PARTITION or PART, TO DISK or TO VOLUME. This node copies the parts, for all replicas. */
record StorageMove(TargetTables targets, Tiers tiers, TableEntry table, PartitionCommand.MoveToStorage command) {
    /** Checks the command. Nothing changes until the result is run. */
    Runnable prepare(QueryContext context) {
        MergeTreeSource source = targets.sourceOf(table);
        PolicyVolume target = new StorageNames(table, tiers.policies()).destination(command.isVolume(), command.name());
        RequestedMove request = tiers.request(source.replica(), targets.mergesOf(table), context.allowance());
        Supplier<List<PartFact>> parts = switch (command.parts()) {
            case PartitionCommand.NamedPart(String name) -> {
                AlterParts.requirePartName(name);
                yield () -> part(request, name, target);
            }
            case PartitionCommand.InPartition in -> {
                String partition = source.partitionOf(in.partition(), context)
                        .orElseThrow(() -> new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                                "MOVE takes one partition, not PARTITION ALL"));
                yield () -> partition(request, partition, target);
            }
        };
        return () -> {
            request.move(parts.get(), target, TargetTables.TIMEOUT);
            targets.awaitReplicas(table, true, TargetTables.alterSync(context));
        };
    }

    private List<PartFact> part(RequestedMove request, String name, PolicyVolume target) {
        List<PartFact> found = request.find(part -> part.name().equals(name), TargetTables.TIMEOUT);
        if (found.isEmpty()) {
            throw AlterParts.noSuchPart(table, name);
        }
        if (target.holds(found.getFirst())) {
            throw alreadyThere("Part " + name + " is");
        }
        return found;
    }

    private List<PartFact> partition(RequestedMove request, String partition, PolicyVolume target) {
        List<PartFact> found = request.find(part -> part.tablePartition().equals(partition) && !target.holds(part),
                TargetTables.TIMEOUT);
        // An ON CLUSTER statement also goes to shards that lack the partition, and is run again after a crash.
        if (found.isEmpty() && targets.order().isEmpty()) {
            throw alreadyThere("All parts of partition " + SqlText.string(partition) + " are");
        }
        return found;
    }

    /** With ClickHouse's code, which scripts look for. */
    private UserException alreadyThere(String subject) {
        return new UserException(ErrorCode.UNKNOWN_DISK,
                subject + " already on " + (command.isVolume() ? "volume " : "disk ") + SqlText.string(command.name()));
    }
}

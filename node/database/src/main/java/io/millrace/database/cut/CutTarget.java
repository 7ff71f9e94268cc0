package io.millrace.database.cut;

import io.millrace.catalog.definition.BackingTable;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.storage.cut.CutPart;
import io.millrace.storage.cut.WantedLog;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.UUID;

/**
 * A table log that a cut includes, and the catalog table that it belongs to. Pure.
 *
 * @param shard as in {@link CutTable}
 */
record CutTarget(TableEntry table, String shard, WantedLog log) {
    boolean isOutbox() {
        return table.kind().has(TableKind.Feature.OUTBOX);
    }

    CutTable with(List<CutPart> parts, MutationList mutations) {
        return new CutTable(table.uuid(), shard, parts, mutations);
    }

    /**
     * None for a table that has no replica.
     *
     * @throws UserException the table is detached, so that no replica follows its log
     */
    static List<CutTarget> of(TableEntry table, Topology topology) {
        if (table.kind().has(TableKind.Feature.OUTBOX)) {
            return inEachShard(table, Outbox.idOf(table.uuid()), "the outbox of " + table.name(), topology);
        }
        if (!table.kind().has(TableKind.Feature.REPLICA)) {
            return List.of();
        }
        String name = "table " + table.name();
        if (table.isDetached()) {
            throw new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                    "Cannot back up " + name + ": it is detached. Attach it, or leave it out");
        }
        if (!ShardPaths.isOneLog(table)) {
            return inEachShard(table, table.uuid(), name, topology);
        }
        // The nodes of an emptied shard still write to it.
        List<NodeInfo> nodes = topology.withEmptied().flatMap(shard -> shard.liveNodes().stream()).toList();
        return List.of(new CutTarget(table, CutTable.ALL_SHARDS,
                new WantedLog(table.uuid(), name, nodes, combinesRows(table))));
    }

    private static List<CutTarget> inEachShard(TableEntry table, UUID id, String name, Topology topology) {
        boolean combinesRows = combinesRows(table);
        return topology.shards()
                .stream()
                .map(shard -> new CutTarget(table, shard.name(),
                        new WantedLog(id, name + " in shard " + shard.name(), shard.liveNodes(), combinesRows)))
                .toList();
    }

    private static boolean combinesRows(TableEntry table) {
        return !table.kind().has(TableKind.Feature.OUTBOX)
                && EngineArguments.of(BackingTable.entryOf(table).engine().orElseThrow())
                        .variant() != MergeVariant.PLAIN;
    }
}

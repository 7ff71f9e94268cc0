package io.millrace.backup.restore;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ShardPaths;
import java.util.List;
import java.util.OptionalLong;

/**
 * The tables that a RESTORE replaces only because they are empty. A node takes INSERTs for one until it has applied the publishing entry,
 * so the ends of their logs are noted before the last count, and compared afterwards. Asks ZooKeeper.
 */
record EmptyTables(Znodes znodes, List<LogEnd> ends) {
    record LogEnd(TableEntry table, TablePath path, OptionalLong index) {}

    static EmptyTables of(RestorePlan plan, RestoreSettings settings, StorageServices storage) {
        Znodes znodes = storage.context().znodes();
        ShardPaths paths = new ShardPaths(znodes, storage.macros());
        List<Shard> shards = storage.topologies().current().shards();
        return new EmptyTables(znodes, plan.tables()
                .stream()
                .filter(table -> table.action() == RestoredTable.Action.REPLACE
                        && (!settings.replacesExistingTables() || table.partitions().isPresent()))
                .map(table -> table.existing().orElseThrow())
                .filter(table -> table.kind().has(TableKind.Feature.REPLICA))
                .flatMap(table -> shards.stream()
                        .map(shard -> paths.pathIn(table, shard))
                        .distinct()
                        .map(path -> new LogEnd(table, path, new TableLog(znodes, path).lastIndex())))
                .toList());
    }

    List<TableEntry> filledSince() {
        return ends.stream()
                .filter(end -> new TableLog(znodes, end.path()).lastIndex().orElse(TableLog.START) > end.index()
                        .orElse(TableLog.START))
                .map(LogEnd::table)
                .distinct()
                .toList();
    }
}

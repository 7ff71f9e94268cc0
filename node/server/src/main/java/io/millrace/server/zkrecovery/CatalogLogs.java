package io.millrace.server.zkrecovery;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.distributed.ShardRemains;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.storage.zkrecovery.DiskSurvey.Seat;
import io.millrace.values.error.UserException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The logs that a catalog's tables have. Pure. */
final class CatalogLogs {
    private CatalogLogs() {}

    /** By the id under which nodes store the parts. Tables that are detached, staged or kept for UNDROP count, and so do outboxes. */
    static Map<UUID, TableEntry> of(Catalog catalog) {
        Map<UUID, TableEntry> logs = new LinkedHashMap<>();
        catalog.storedTables()
                .filter(table -> table.kind().has(TableKind.Feature.REPLICA)
                        || table.kind().has(TableKind.Feature.OUTBOX))
                .forEach(table -> logs.putIfAbsent(ShardRemains.logId(table), table));
        return logs;
    }

    static Map<UUID, Seat> seats(Catalog catalog, Macros macros) {
        Map<UUID, Seat> seats = new LinkedHashMap<>();
        of(catalog).forEach((id, table) -> seat(table, macros).ifPresent(seat -> seats.put(id, seat)));
        return seats;
    }

    /** Empty if a node with these macros cannot open the table. */
    static Optional<Seat> seat(TableEntry table, Macros macros) {
        if (table.kind() != TableKind.MERGE_TREE) {
            return Optional.of(new Seat(TablePath.of(ShardRemains.logId(table), macros.shard()), macros.replica()));
        }
        try {
            MergeTreeDefinition meaning = MergeTreeDefinition.of(table, macros);
            return Optional.of(new Seat(meaning.path(), meaning.replica()));
        } catch (UserException e) {
            // The table reports this error itself. It may still have rows.
            return MergeTreeDefinition.path(table, macros).map(path -> new Seat(path, macros.replica()));
        }
    }
}

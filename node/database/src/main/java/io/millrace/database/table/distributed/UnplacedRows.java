package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Finds the Distributed tables that a statement has left unable to take rows, by giving them another destination. Any thread. */
public record UnplacedRows(StorageServices storage, Supplier<QueryContext> contexts) {
    /** A sentence for each. A keyed table whose rows are in several shards by no known key takes no rows through a Distributed table. */
    public List<String> notices(Catalog before, Catalog after, Principal reader) {
        if (storage.isOneShard()) {
            return List.of();
        }
        return after.tables()
                .filter(table -> table.kind() == TableKind.DISTRIBUTED && !table.isDetached()
                        && before.byUuid(table.uuid()).isPresent())
                .filter(table -> !ShardingKey.tableBehind(before, table)
                        .map(TableEntry::uuid)
                        .equals(ShardingKey.tableBehind(after, table).map(TableEntry::uuid)))
                .map(table -> new DistributedTarget(after, table, contexts))
                .filter(this::isStopped)
                .map(target -> "Writes through "
                        + (reader.maySee(Objects.requireNonNull(target.name().database()), target.name().name())
                                ? target.name()
                                : HiddenNames.SOMETHING)
                        + " now fail, and its consumers wait: the rows that "
                        + target.table().name() + " has in several shards were not placed by its sharding key."
                        + " Run `millrace admin rebalance start`. Or bring the former table back and change it with"
                        + " REBUILD TABLE, which keeps the placement.")
                .toList();
    }

    private boolean isStopped(DistributedTarget target) {
        return target.keyed().isPresent()
                && storage.placements().read(target.table().uuid()).filter(found -> found.value().hasKey()).isEmpty()
                && new TablePlacements(storage, target.catalog()).shardsWithRows(target.table()).size() > 1;
    }
}

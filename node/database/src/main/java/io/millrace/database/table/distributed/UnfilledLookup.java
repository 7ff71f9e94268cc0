package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/** A Set or Join table that users fill by hand is empty in a new shard, where joinGet and IN would silently find nothing. Any thread. */
public record UnfilledLookup(StorageServices storage, Catalog catalog) {

    /**
     * For a table that has no rows here. Asks ZooKeeper, on several shards.
     *
     * @throws UserException NOT_IMPLEMENTED (48) if only other shards have rows
     */
    public void refuse(QualifiedName name) {
        Optional<Topology> topology = storage.topologies().known().filter(known -> !known.isOneShard());
        Optional<TableEntry> table = catalog.attached(name);
        if (topology.isEmpty() || table.isEmpty() || storage.rescue().isOn() || isFedByShard(name)) {
            return;
        }
        List<String> filled = new TablePlacements(storage, catalog).shardsWithRows(table.get());
        String own = topology.get().ownShard();
        if (!filled.isEmpty() && !filled.contains(own)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Table " + name + " was filled in the shards " + filled
                    + ", but not in this node's shard " + own + ", and joinGet and IN read only that. On this node, run"
                    + " INSERT INTO " + name + " SELECT * FROM cluster(default, " + name + "). Or use a dictionary");
        }
    }

    /** Then each shard is meant to have other rows, and may have none. */
    private boolean isFedByShard(QualifiedName name) {
        return catalog.tables()
                .anyMatch(other -> other.passesTo()
                        .filter(name::equals)
                        .isPresent());
    }
}

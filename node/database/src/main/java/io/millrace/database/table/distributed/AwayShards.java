package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.shard.Shard;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the shards that have left the cluster with their last node, and may return with it. Nothing records them: such a shard is not in
 * the topology, and still has its logs in ZooKeeper. Every method asks ZooKeeper, and may throw {@link RetriableException}. For any thread.
 */
public record AwayShards(StorageServices storage, Catalog catalog) {
    /**
     * Refuses a job that would read or replace these tables without the rows of a shard that is away.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if such a shard may have rows of one of them
     */
    public void requireNoRowsOf(List<TableEntry> tables) {
        for (String shard : withLogsOf(tables.stream())) {
            ShardRemains remains = remainsOf(shard);
            ShardRemains.named(tables.stream().filter(remains::mayHaveRowsOf)).ifPresent(names -> {
                String node = remains.nodes().stream().findFirst().orElse("");
                throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                        "Shard " + shard + " has left the cluster with rows of " + names
                                + ", which the job would miss. Start its node " + node
                                + ", or give up the shard's rows with SYSTEM DROP REPLICA " + SqlText.string(node)
                                + " FORCE");
            });
        }
    }

    /** Whether the logs of a shard have rows, with which it would come back after it has left. */
    public boolean hasRows(String shard) {
        return remainsOf(shard).tablesWithRows().isPresent();
    }

    /** Returns what is left of the shards that have left with this node. */
    public List<ShardRemains> leftWith(String node) {
        return withLogsOf(catalog.storedTables()).stream()
                .map(this::remainsOf)
                .filter(remains -> remains.nodes().contains(node))
                .toList();
    }

    private List<String> withLogsOf(Stream<TableEntry> tables) {
        Set<String> present = storage.topologies().fresh().withEmptied().map(Shard::name).collect(Collectors.toSet());
        ShardPaths paths = new ShardPaths(storage.context().znodes(), storage.macros());
        return tables.flatMap(table -> paths.of(table).stream())
                .map(ShardPaths.ShardPath::shard)
                .filter(shard -> !present.contains(shard))
                .distinct()
                .sorted()
                .toList();
    }

    private ShardRemains remainsOf(String shard) {
        return new ShardRemains(storage.context().znodes(), storage.placements(), storage.macros(), catalog, shard);
    }
}

package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.shard.ShardSearch;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The macros of a stopped node were deleted with its session, so its shard is read from the paths under which it has replicas; every
 * release leaves those. Any thread.
 */
public final class ReplicaSearch implements ShardSearch {
    private final Znodes znodes;
    private final ShardPaths paths;
    private final Supplier<Catalog> catalog;
    private volatile Search last = new Search(List.of(), -1, Set.of(), Map.of());

    /** A stopped node gains no replicas, so no table is searched twice while the same nodes are stopped. */
    private record Search(List<KnownWriter> stopped, long ddlIndex, Set<UUID> tables,
            Map<String, String> shardByNode) {}

    public ReplicaSearch(Znodes znodes, Macros macros, Supplier<Catalog> catalog) {
        this.znodes = znodes;
        this.paths = new ShardPaths(znodes, macros);
        this.catalog = catalog;
    }

    @Override
    public Map<String, String> shardsOf(List<KnownWriter> stopped) {
        Catalog now = catalog.get();
        Search known = last;
        Search earlier = known.stopped().equals(stopped) ? known : new Search(stopped, -1, Set.of(), Map.of());
        if (earlier.ddlIndex() == now.ddlIndex()) {
            return earlier.shardByNode();
        }
        Map<String, String> found = new HashMap<>(earlier.shardByNode());
        for (TableEntry table : now.tables().filter(each -> !earlier.tables().contains(each.uuid())).toList()) {
            if (stopped.stream().allMatch(node -> found.containsKey(node.node()))) {
                break;
            }
            for (ShardPaths.ShardPath place : paths.of(table)) {
                new ReplicaRegistry(znodes, place.path()).list()
                        .forEach(replica -> found.putIfAbsent(replica.state().node(), place.shard()));
            }
        }
        found.keySet().retainAll(stopped.stream().map(KnownWriter::node).collect(Collectors.toSet()));
        last = new Search(stopped, now.ddlIndex(), now.tables().map(TableEntry::uuid).collect(Collectors.toSet()),
                Map.copyOf(found));
        return found;
    }
}

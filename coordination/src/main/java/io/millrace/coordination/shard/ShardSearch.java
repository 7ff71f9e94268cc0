package io.millrace.coordination.shard;

import io.millrace.coordination.fence.KnownWriter;
import java.util.List;
import java.util.Map;

/** Finds the shards of stopped nodes that were never entered, as those of format level 6, by their replicas. For any thread. */
@FunctionalInterface
public interface ShardSearch {
    ShardSearch NONE = _ -> Map.of();

    /**
     * @return the shards by node; without the nodes that have no replica in any shard, and so no rows that could be missed
     * @throws io.millrace.coordination.failure.RetriableException ZooKeeper cannot be asked
     */
    Map<String, String> shardsOf(List<KnownWriter> stopped);
}

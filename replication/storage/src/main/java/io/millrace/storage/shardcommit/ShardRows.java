package io.millrace.storage.shardcommit;

import io.millrace.coordination.member.NodeInfo;
import java.util.List;
import java.util.function.Consumer;

/**
 * The rows of one block for all tables of one other shard.
 *
 * @param replicas the shard's live nodes
 * @param messages gives the rows to its argument, for an {@link Intake}; called again for each replica that is tried
 */
public record ShardRows(String shard, List<NodeInfo> replicas, Consumer<Consumer<byte[]>> messages) {
    public ShardRows {
        replicas = List.copyOf(replicas);
    }
}

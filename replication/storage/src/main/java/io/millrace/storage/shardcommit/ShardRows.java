package io.millrace.storage.shardcommit;

import io.millrace.coordination.member.NodeInfo;
import java.util.List;
import java.util.function.Consumer;

/**
 * The rows that one insert sends to one other shard, for all of its target tables.
 *
 * @param replicas the shard's live nodes
 * @param messages encodes the rows as messages for an {@link Intake}, and passes each message to the given consumer. It is called again for
 *     each replica that is tried
 */
public record ShardRows(String shard, List<NodeInfo> replicas, Consumer<Consumer<byte[]>> messages) {
    public ShardRows {
        replicas = List.copyOf(replicas);
    }
}

package io.millrace.database.table.remote;

import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import java.util.List;

/**
 * Nodes of which one has to answer.
 *
 * @param number its {@code _shard_num}
 * @param title  for messages, such as {@code shard 02}
 */
record AskedShard(int number, String title, List<ShardNode> nodes) {
    AskedShard {
        nodes = List.copyOf(nodes);
    }

    static AskedShard of(Shard shard) {
        return new AskedShard(shard.number(), "shard " + shard.name(), shard.nodes());
    }
}

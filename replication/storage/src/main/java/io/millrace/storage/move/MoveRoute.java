package io.millrace.storage.move;

import io.millrace.coordination.member.NodeInfo;
import java.util.List;
import java.util.function.Supplier;

/**
 * From this node's shard to another.
 *
 * @param receivers the live nodes of the target. It is asked again after each fence token, and throws if the target takes no rows any more
 */
public record MoveRoute(String fromShard, String toShard, Supplier<List<NodeInfo>> receivers) {
    public MoveRoute {
        if (fromShard.equals(toShard)) {
            throw new IllegalArgumentException("a move within shard " + toShard);
        }
    }
}

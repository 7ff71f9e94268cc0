package io.millrace.coordination.shard;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A node as the text of the topology's znode has it, for those who work on copies of the tree. */
public record TopologyNode(String node, String shard, String installationId) {
    public static final String TOPOLOGY = ShardRoster.PATH;

    /** By name. Nodes of emptied shards are among them. */
    public static List<TopologyNode> in(String topology) {
        return ShardRoster.decode(topology)
                .nodes()
                .entrySet()
                .stream()
                .map(each -> new TopologyNode(each.getKey(), each.getValue().shard(), each.getValue().installationId()))
                .sorted(Comparator.comparing(TopologyNode::node))
                .toList();
    }

    /** Whether the topology says that all rows have left the shard. */
    public static boolean isEmptied(String topology, String shard) {
        return ShardRoster.decode(topology).shards().getOrDefault(shard, ShardRoster.Terms.NEW).isEmptied();
    }

    /** A topology of exactly these nodes. Shards keep the weights and states that the former one gave them. */
    public static String topology(Collection<TopologyNode> seats, Optional<String> former) {
        return new ShardRoster(former.map(ShardRoster::decode).orElse(ShardRoster.EMPTY).shards(), seats.stream()
                .collect(Collectors.toMap(TopologyNode::node,
                        seat -> new ShardRoster.Seat(seat.shard, seat.installationId))))
                .encode();
    }
}

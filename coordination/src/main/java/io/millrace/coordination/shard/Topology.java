package io.millrace.coordination.shard;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All shards and their nodes, stopped ones too, as one node sees them. Immutable.
 *
 * @param shards   in the order of their numbers; never empty
 * @param emptied  shards whose rows were moved away. They are not read and take no rows, but their nodes still answer queries. Each has
 *                 the number 0 and is {@link ShardState#LEAVING}
 * @param ownShard the name of this node's shard, which is in one of the lists
 */
public record Topology(List<Shard> shards, List<Shard> emptied, String ownShard) {

    public Topology {
        shards = List.copyOf(shards);
        emptied = List.copyOf(emptied);
    }

    /** Empty if there is no such shard, or it is emptied. */
    public Optional<Shard> find(String name) {
        return shards.stream().filter(shard -> shard.name().equals(name)).findFirst();
    }

    /** This node's shard, also if it is emptied. */
    public Shard own() {
        return withEmptied().filter(shard -> shard.name().equals(ownShard)).findFirst().orElseThrow();
    }

    public boolean isOwnEmptied() {
        return find(ownShard).isEmpty();
    }

    /** Whether this node's shard is the only one, so that its tables hold all rows. Never true on a node of an emptied shard. */
    public boolean isOneShard() {
        return shards.size() == 1 && shards.getFirst().name().equals(ownShard);
    }

    /** The names of {@link #shards}. */
    public List<String> names() {
        return shards.stream().map(Shard::name).toList();
    }

    /** The shards, then the emptied ones. */
    public Stream<Shard> withEmptied() {
        return Stream.concat(shards.stream(), emptied.stream());
    }

    /** The shard of a node, also if it is emptied. */
    public Optional<Shard> shardOf(String node) {
        return withEmptied().filter(shard -> shard.nodes().stream().anyMatch(each -> each.name().equals(node)))
                .findFirst();
    }
}

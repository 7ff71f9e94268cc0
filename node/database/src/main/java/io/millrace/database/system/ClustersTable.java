package io.millrace.database.system;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.Topology;
import java.util.List;
import java.util.Optional;

/** {@code system.clusters}: the nodes that a Distributed table reads, stopped ones too. */
final class ClustersTable {
    static final String CLUSTER = "default";

    private ClustersTable() {}

    /** The columns of earlier releases keep their places. */
    static RowTable of(NodeFacts facts) {
        return new RowTable("clusters", Disclosure.GRANTED, """
                cluster String
                shard_num UInt32
                shard_weight UInt32
                replica_num UInt32
                host_name String
                host_address String
                port UInt16
                is_local UInt8
                user String
                default_database String
                errors_count UInt32
                slowdowns_count UInt32
                shard_name String
                internal_replication UInt8
                database_shard_name String
                database_replica_name String
                is_active Nullable(UInt8)
                name String
                """, (sink, _) -> {
            for (Shard shard : facts.topology().map(Topology::shards).orElse(List.of())) {
                int replicaNumber = 0;
                for (ShardNode node : shard.nodes()) {
                    // The addresses of a stopped node were deleted with its session.
                    Optional<String> address = node.live().flatMap(ClustersTable::httpAddress);
                    Optional<String> host = address.map(text -> text.substring(0, text.lastIndexOf(':')));
                    sink.row(CLUSTER, shard.number(), shard.weight(), ++replicaNumber,
                            host.orElse(node.name()), host.orElse(""), portOf(node),
                            node.name().equals(facts.nodeName()),
                            "default", "", facts.errorsOf(node.name()), facts.slowdownsOf(node.name()), shard.name(),
                            true, shard.name(),
                            node.name(), node.live().isPresent(), CLUSTER);
                }
            }
        });
    }

    /** 0 for a stopped node. */
    static int portOf(ShardNode node) {
        return node.live()
                .flatMap(ClustersTable::httpAddress)
                .map(text -> Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)))
                .orElse(0);
    }

    private static Optional<String> httpAddress(NodeInfo node) {
        return Optional.ofNullable(node.addresses().getOrDefault("http", node.addresses().get("https")));
    }
}

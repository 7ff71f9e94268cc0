package io.millrace.database.system;

import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.coordination.shard.Topology;
import io.millrace.sql.syntax.SecretText;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** {@code system.distributed_ddl_queue}: one row for each retained ON CLUSTER statement and each of its shards. Asks ZooKeeper. */
final class ClusterQueueTable {

    private ClusterQueueTable() {}

    static RowTable of(NodeFacts node) {
        return new RowTable("distributed_ddl_queue",
                Disclosure.OPEN.ownRowsUnlessGranted("user").quotingAnything("exception_text"), """
                entry String
                initiator_host String
                user String
                query String
                query_create_time DateTime
                shard String
                host String
                status String
                exception_code UInt16
                exception_text String
                cluster String
                port UInt16
                """, (sink, _) -> node.orders()
                        .ifPresent(orders -> orders.numbers()
                                .forEach(number -> orders.read(number)
                                        .ifPresent(logged -> rows(orders, logged, node, sink)))));
    }

    /** {@code system.distribution_queue}. It is always empty, because a Distributed table writes to its shards before it answers. */
    static RowTable ofInserts() {
        return new RowTable("distribution_queue", Disclosure.OPEN, """
                database String
                table String
                data_path String
                is_blocked UInt8
                error_count UInt64
                data_files UInt64
                data_compressed_bytes UInt64
                broken_data_files UInt64
                broken_data_compressed_bytes UInt64
                last_exception String
                last_exception_time DateTime
                """, (_, _) -> {});
    }

    /** The port, as in {@code system.clusters}, of the shard's first live node that the statement has reached, or else of any live one. */
    private static int portIn(String shard, Collection<String> doneBy, NodeFacts facts) {
        return facts.topology()
                .map(Topology::shards)
                .orElse(List.of())
                .stream()
                .filter(each -> each.name().equals(shard))
                .flatMap(each -> each.nodes().stream())
                .filter(node -> node.live().isPresent() && (doneBy.isEmpty() || doneBy.contains(node.name())))
                .findFirst()
                .map(ClustersTable::portOf)
                .orElse(0);
    }

    private static void rows(ClusterQueue orders, ClusterQueue.Logged logged, NodeFacts node, RowSink sink) {
        ClusterStatement order = logged.order();
        String query = SecretText.hide(order.statement());
        orders.progress(logged.number(), order.shards()).forEach((shard, progress) -> {
            DdlResult result = progress.result().orElse(DdlResult.OK);
            String status = progress.result().isPresent() ? "Finished"
                    : progress.doneBy().isEmpty() ? "Inactive" : "Active";
            sink.row("query-%010d".formatted(logged.number()), order.initiator(),
                    order.attributes().getOrDefault("user", ""), query, Instant.ofEpochMilli(logged.atMs()), shard,
                    String.join(", ", progress.doneBy()), status, result.errorCode(), result.message(),
                    ClustersTable.CLUSTER, portIn(shard, progress.doneBy(), node));
        });
    }
}

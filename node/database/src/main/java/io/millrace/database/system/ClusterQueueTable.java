package io.millrace.database.system;

import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.sql.syntax.SecretText;
import java.time.Instant;

/** {@code system.distributed_ddl_queue}: one row for each retained ON CLUSTER statement and each of its shards. Asks ZooKeeper. */
final class ClusterQueueTable {

    private ClusterQueueTable() {}

    static RowTable of(NodeFacts node) {
        return new RowTable("distributed_ddl_queue", Disclosure.OPEN.ownRowsUnlessGranted("user"), """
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
                """, (sink, _) -> node.orders()
                .ifPresent(orders -> orders.numbers()
                        .forEach(number -> orders.read(number).ifPresent(logged -> rows(orders, logged, sink)))));
    }

    private static void rows(ClusterQueue orders, ClusterQueue.Logged logged, RowSink sink) {
        ClusterStatement order = logged.order();
        String query = SecretText.hide(order.statement());
        orders.progress(logged.number(), order.shards()).forEach((shard, progress) -> {
            DdlResult result = progress.result().orElse(DdlResult.OK);
            String status = progress.result().isPresent() ? "Finished"
                    : progress.doneBy().isEmpty() ? "Inactive" : "Active";
            sink.row("query-%010d".formatted(logged.number()), order.initiator(),
                    order.attributes().getOrDefault("user", ""), query, Instant.ofEpochMilli(logged.atMs()), shard,
                    String.join(", ", progress.doneBy()), status, result.errorCode(), result.message());
        });
    }
}

package io.millrace.rebalance.feature;

import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowTable;
import io.millrace.rebalance.run.Rebalance;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.time.Instant;
import java.util.List;

/** {@code system.rebalance}: the last rebalance. It asks ZooKeeper. */
final class RebalanceTable {
    /** The row names tables, so it needs what the admin RPC's status needs. */
    private static final Disclosure SHOWN = Disclosure.OPEN
            .where((viewer, _) -> viewer.may(new Need(Privilege.SYSTEM_REBALANCE, GrantTarget.ALL)));
    private static final String COLUMNS = """
            id String
            state LowCardinality(String)
            start_time DateTime
            runner String
            max_bytes_per_second UInt64
            moves UInt64
            moved_bytes UInt64
            sent_bytes UInt64
            left_bytes UInt64
            activity String
            waiting_for String
            refusals Array(Tuple(table String, reason String, statements Array(String)))
            leaving_shards Array(String)
            removed_shards Array(Tuple(shard String, nodes Array(String)))
            """;

    private RebalanceTable() {}

    static RowTable of(Rebalancer rebalancer) {
        return new RowTable("rebalance", SHOWN, COLUMNS, (sink, _) -> rebalancer.status().ifPresent(rebalance -> {
            Rebalance.Progress progress = rebalance.progress();
            sink.row(rebalance.id(), rebalance.state().name(), Instant.ofEpochMilli(rebalance.startedAtMs()),
                    progress.runner(),
                    rebalance.bytesPerSecond(), progress.moveCount(), progress.movedBytes(), progress.sentBytes(),
                    progress.leftBytes(), progress.activity(), progress.waitingFor(),
                    progress.refusals().stream().map(it -> List.of(it.table(), it.reason(), it.statements())).toList(),
                    rebalancer.leavingShards(),
                    progress.removed().stream().map(it -> List.of(it.name(), it.nodes())).toList());
        }));
    }
}

package io.millrace.rebalance.feature;

import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowTable;
import io.millrace.rebalance.job.RebalanceJob;
import io.millrace.rebalance.job.Rebalancer;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.time.Instant;
import java.util.List;

/** {@code system.rebalance}: the last job. It asks ZooKeeper. */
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
        return new RowTable("rebalance", SHOWN, COLUMNS, (sink, _) -> rebalancer.status().ifPresent(job -> {
            RebalanceJob.Progress progress = job.progress();
            sink.row(job.id(), job.state().name(), Instant.ofEpochMilli(job.startedAtMs()), progress.runner(),
                    job.bytesPerSecond(), progress.moveCount(), progress.movedBytes(), progress.sentBytes(),
                    progress.leftBytes(), progress.activity(), progress.waitingFor(),
                    progress.refusals().stream().map(it -> List.of(it.table(), it.reason(), it.statements())).toList(),
                    rebalancer.leavingShards(),
                    progress.removed().stream().map(it -> List.of(it.name(), it.nodes())).toList());
        }));
    }
}

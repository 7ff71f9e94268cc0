package io.millrace.database.table.distributed;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** For reads whose result is kept: a replica that lags would leave rows out of it for good. */
public final class ReplicaCatchUp {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private ReplicaCatchUp() {}

    /**
     * Waits until this node shows all rows that were committed before the call. Does nothing for a table without a replica, or in
     * rescue mode, where no more rows will come and nothing is stored.
     *
     * @throws RetriableException it does not yet
     */
    public static void await(TableSource source, StorageServices storage) {
        TableDefinition table = (source instanceof ForwardedSource forwarded ? forwarded.storing() : source)
                .definition();
        Optional<TableMerges> merges = storage.merging().merges().find(table.uuid());
        TableStorage parts = storage.replicas().find(table.uuid()).map(TableReplica::storage).orElse(null);
        if (merges.isEmpty() || parts == null || storage.rescue().isOn()) {
            return;
        }
        long lastBlock = merges.get().sync(TIMEOUT);
        Deadline deadline = Deadline.after(storage.ticker(), TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(10), Duration.ofMillis(500));
        BooleanSupplier hasAll = () -> !parts.swap().isPending() && missing(parts, lastBlock).isEmpty();
        if (!retry.await(deadline, hasAll, Allowance::checkCurrent)) {
            throw new RetriableException("this node is still fetching parts of " + table.fullName());
        }
    }

    /** The parts up to this block whose rows a query on this node would not see. */
    public static List<PartRecord> missing(TableStorage parts, long lastBlock) {
        return parts.partSet()
                .stream()
                .filter(part -> part.state() == PartState.KNOWN && part.fact().minBlock() <= lastBlock
                        && parts.index().wholeCover(part.partId()).isEmpty())
                .toList();
    }
}

package io.millrace.storage.replica;

import io.millrace.coordination.commit.BlockWindow;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.RoundRobin;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tables' trees in ZooKeeper small: truncates logs, forgets old block hashes, rolls logs. Owned by the thread {@code chores}; one
 * node does it at a time, by a lease that only saves work: doing it twice does no harm. Each node also checks that no other process has
 * taken its name.
 */
public final class LogMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);
    private static final String LEASE = "chores";
    private static final int IDLE_TABLES_PER_ROUND = 50;

    private final Replicas replicas;
    private final ReplicaContext context;
    private final MaintenanceLimits limits;
    private final Runnable clusterMaintenance;
    private final Hold lease;
    private final Map<UUID, BlockWindow> windows = new HashMap<>();
    private final RoundRobin roundRobin = new RoundRobin(IDLE_TABLES_PER_ROUND);
    /** The applied index at which each table was maintained last. */
    private final Map<UUID, Long> tidiedAt = new HashMap<>();
    private final Map<UUID, LogRetention> retentions = new HashMap<>();
    private final BooleanSupplier hasAllDefinitions;
    private final Loop loop;

    /**
     * @param shard of this node: the lease owner maintains the tables that it has replicas of, so each shard has a lease of its own
     * @param hasAllDefinitions false while the node catches up with the DDL log, where a later statement may enlarge a dedup window
     * @param clusterMaintenance maintenance that belongs to no table; may fail as that of a table does, and several nodes may do it at once
     */
    public LogMaintenance(Replicas replicas, ReplicaContext context, Leases leases, String shard,
            MaintenanceLimits limits,
            BooleanSupplier hasAllDefinitions, Runnable clusterMaintenance) {
        this.hasAllDefinitions = hasAllDefinitions;
        this.limits = limits;
        this.clusterMaintenance = clusterMaintenance;
        this.replicas = replicas;
        this.context = context;
        this.lease = leases.contend(shard.isEmpty() ? LEASE : LEASE + "-" + shard, context.fence().node());
        this.loop = context.loops()
                .create(LoopSpec.of("chores", "doing chores", OnFailure.STOP_NODE, limits.interval()),
                        _ -> doRound())
                .start();
    }

    private void doRound() {
        checkFence();
        replicas.finishDrops();
        if (lease.state() == HoldState.HELD) {
            tidiedAt.keySet().removeIf(table -> replicas.find(table).isEmpty());
            retentions.keySet().retainAll(tidiedAt.keySet());
            roundRobin.next(replicas.all(), this::mayHaveWork)
                    .forEach(replica -> attempt(String.valueOf(replica.path()), () -> tidy(replica)));
            attempt("the cluster", clusterMaintenance);
        }
    }

    /** A node that writes nothing would never learn that another process has taken its name. */
    private void checkFence() {
        try {
            context.fence().readSettled(() -> true);
        } catch (RetriableException e) {
            LOG.debug("The fence cannot be read now: {}", e.getMessage());
        }
    }

    private boolean mayHaveWork(TableReplica replica) {
        return !Objects.equals(tidiedAt.get(replica.tableId()), replica.view().appliedIndex())
                || retentionOf(replica).keepsMore() || replicas.windowOf(replica.tableId()).maxAge().isPresent();
    }

    private void tidy(TableReplica replica) {
        tidiedAt.put(replica.tableId(), replica.view().appliedIndex());
        TableLog log = replica.log();
        OptionalLong lowest = replica.registry().lowestAppliedOfLive();
        if (lowest.isPresent()) {
            long firstKept = retentionOf(replica).firstKept(replica.view().appliedIndex(), lowest.getAsLong(),
                    context.ticker().nanoTime());
            if (firstKept > 0 && log.entryCount() > 2L * limits.keptEntries()) {
                int deleted = log.truncateBelow(firstKept);
                LOG.debug("Log of {}: {} entries deleted", replica.path(), deleted);
            }
        }
        log.rollIfNeeded();
        if (hasAllDefinitions.getAsBoolean()) {
            windows.computeIfAbsent(replica.tableId(),
                    id -> new BlockWindow(context.znodes(), replica.path(), id.toString(), limits.maxHashes()))
                    .prune(replicas.windowOf(replica.tableId()), context.links().clock().millis());
        }
    }

    private LogRetention retentionOf(TableReplica replica) {
        return retentions.computeIfAbsent(replica.tableId(), _ -> new LogRetention(limits));
    }

    private static void attempt(String of, Runnable chore) {
        try {
            chore.run();
        } catch (NotConnectedException e) {
            LOG.debug("Maintenance of {} is postponed: {}", of, e.getMessage());
        } catch (RetriableException | ConflictException e) {
            LOG.info("Maintenance of {} is postponed: {}", of, e.getMessage());
        } catch (CorruptionException e) {
            LOG.error("Maintenance of {} failed: {}", of, e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        loop.close();
        lease.close();
    }
}

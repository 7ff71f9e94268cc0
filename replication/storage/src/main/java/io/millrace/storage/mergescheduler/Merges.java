package io.millrace.storage.mergescheduler;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The merges of a node, and the threads that run them: {@code merge-<i>}, and {@code merge-cold} for merges that may have to wait for S3.
 * For any thread. Close it before the replicas.
 */
public final class Merges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Merges.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration HELD_BACK = Duration.ofSeconds(1);

    private final MergeContext context;
    private final Map<UUID, TableMerges> tables = new ConcurrentHashMap<>();
    private final List<Task> threads = new ArrayList<>();
    private volatile boolean isHeldBack;

    /** @param memory where background merges take their memory from */
    public Merges(ReplicaContext replicas, MergeLimits limits, MemoryBudget memory) {
        this.context = new MergeContext(replicas, limits, memory,
                new MergeQueue(replicas.ticker(), replicas.threads().newSignal()),
                new MergeQueue(replicas.ticker(), replicas.threads().newSignal()), new MergeHistory(),
                new InsertLoad(replicas.ticker().nanoTime()), new Semaphore(Math.max(1, limits.threadCount() - 1)),
                new MergeMemory(limits));
        replicas.store().deletion().start(replicas.loops());
        for (int i = 0; i < limits.threadCount(); i++) {
            threads.add(replicas.threads().start("merge-" + i, () -> run(context.mergeQueue())));
        }
        threads.add(replicas.threads().start("merge-cold", () -> run(context.coldMergeQueue())));
    }

    /**
     * Starts to merge a table. Close the result before the replica is closed or dropped.
     *
     * @param recipe gives the recipe of the current schema; a merge keeps the one that it started with
     */
    public TableMerges register(TableReplica replica, Supplier<MergeRecipe> recipe) {
        TableMerges table = new TableMerges(context, replica, recipe,
                closed -> tables.remove(replica.tableId(), closed));
        if (tables.putIfAbsent(replica.tableId(), table) != null) {
            throw new IllegalStateException("table " + replica.tableId() + " is registered already");
        }
        replica.storage().onChange(table::changed);
        table.reconsider();
        return table;
    }

    public Optional<TableMerges> find(UUID tableId) {
        return Optional.ofNullable(tables.get(tableId));
    }

    public List<TableMerges> all() {
        return List.copyOf(tables.values());
    }

    /** The memory of one background merge. The caller closes it. */
    public Allowance newAllowance() {
        return new Allowance(context.memory(), context.limits().totalBytes(), 0, false);
    }

    /** While it is held back, no background merge starts. Mutations go on, since statements wait for them. */
    public void holdBack(boolean heldBack) {
        isHeldBack = heldBack;
    }

    public MergeHistory history() {
        return context.history();
    }

    /** Whether this node inserts so fast that other work should give way. */
    public boolean isInsertingFast() {
        return context.load().isHeavy(context.nowNs());
    }

    private void run(MergeQueue mergeQueue) {
        try {
            for (MergeQueue.Visit visit = mergeQueue.take(); visit != null; visit = mergeQueue.take()) {
                TableMerges table = tables.get(visit.tableId());
                if (table != null && isHeldBack && !visit.partition().equals(TableStorage.MUTATIONS)) {
                    mergeQueue.plan(visit, HELD_BACK);
                } else if (table != null) {
                    table.visit(visit);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            context.replicas().faults().fault("merging parts", e);
        }
    }

    /** Cancels all merges and waits briefly for the threads. */
    @Override
    public void close() {
        context.mergeQueue().close();
        context.coldMergeQueue().close();
        all().forEach(TableMerges::cancel);
        Deadline deadline = context.deadline(STOP_TIMEOUT);
        context.replicas().store().deletion().stop(STOP_TIMEOUT);
        try {
            for (Task thread : threads) {
                if (!thread.join(Duration.ofNanos(Math.max(1, deadline.remainingNs())))) {
                    LOG.info("A merge still waits for another server; it will end in the background");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

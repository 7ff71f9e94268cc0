package io.millrace.storage.mergescheduler;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The merges of a node, and the threads that run them: {@code merge-<i>}, and {@code merge-cold} for merges that may have to wait for S3.
 * For any thread. Close it before the replicas.
 */
public final class Merges implements AutoCloseable {
    /** A smaller merge is done sooner than another replica is asked. */
    public static final long LEAST_SHARED_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Merges.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration HELD_BACK = Duration.ofSeconds(1);

    private final MergeContext context;
    private final Map<UUID, TableMerges> tables = new ConcurrentHashMap<>();
    private final MergeThreads threads;
    private final Task coldThread;
    /** For the merges that other replicas offer. */
    private final Semaphore offered;
    private volatile boolean isHeldBack;

    /** @param memory where background merges take their memory from */
    public Merges(ReplicaContext replicas, MergeLimits limits, MemoryBudget memory) {
        this.context = new MergeContext(replicas, limits, memory,
                new MergeQueue(replicas.ticker(), replicas.threads().newSignal()),
                new MergeQueue(replicas.ticker(), replicas.threads().newSignal()), new MergeHistory(),
                new InsertLoad(replicas.ticker().nanoTime()), new Semaphore(Math.max(1, limits.threadCount() - 1)),
                new MergeMemory(limits), new AtomicReference<>());
        this.offered = new Semaphore(Math.max(1, limits.threadCount() - 1));
        replicas.store().deletion().start(replicas.loops());
        this.threads = new MergeThreads(context, visit -> visit(visit, context.mergeQueue()));
        threads.start();
        this.coldThread = replicas.threads()
                .start("merge-cold", () -> MergeThreads.serve(context, context.coldMergeQueue(), visit -> {
                    visit(visit, context.coldMergeQueue());
                    return true;
                }));
    }

    /** Where background merges take their memory from. */
    public MemoryBudget memory() {
        return context.memory();
    }

    /** From now on this node gives merges of at least this size to other replicas, and takes theirs. */
    public void share(PeerCalls calls, long leastBytes) {
        MergeOffer.SERVICE.serve(calls, (offer, call) -> {
            try (Allowance allowance = newAllowance()) {
                call.raw().onBroken(allowance::cancel); // the executor gives it to another replica then
                call.send(new MergeOffer.Answer(take(offer, allowance)));
            }
        });
        context.line().set(new MergeOffers.Line(calls, leastBytes));
    }

    private boolean take(MergeOffer offer, Allowance allowance) {
        TableMerges table = tables.get(offer.tableId());
        if (table == null || isHeldBack || history().running().size() >= context.limits().threadCount()
                || !offered.tryAcquire()) {
            return false;
        }
        try {
            return table.mergeOffered(offer.sources(), allowance);
        } finally {
            offered.release();
        }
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

    private void visit(MergeQueue.Visit visit, MergeQueue mergeQueue) {
        TableMerges table = tables.get(visit.tableId());
        if (table != null && isHeldBack && !visit.partition().equals(TableStorage.MUTATIONS)) {
            mergeQueue.plan(visit, HELD_BACK);
        } else if (table != null) {
            table.visit(visit);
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
            for (Task thread : Stream.concat(threads.all().stream(), Stream.of(coldThread)).toList()) {
                if (!thread.join(Duration.ofNanos(Math.max(1, deadline.remainingNs())))) {
                    LOG.info("A merge still waits for another server; it will end in the background");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

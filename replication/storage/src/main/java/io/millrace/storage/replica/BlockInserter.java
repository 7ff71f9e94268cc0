package io.millrace.storage.replica;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.TableStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Starts the inserts of a node by writing their parts to disk, which is step 1 of the commit. The {@link PreparedParts} that it returns do
 * steps 3 and 4. Thread-safe; each call blocks its thread.
 */
public final class BlockInserter {
    /**
     * The least size of rows that are written on a second thread, in parallel with an insert's other parts. Smaller parts are faster if
     * they share one sync of the disk with the others.
     */
    private static final long LEAST_BYTES_BESIDE = 2 << 20;

    private final ReplicaContext context;
    private final Duration visibleTimeout;

    /**
     * Creates the inserter of a node.
     *
     * @param visibleTimeout how long a committed insert waits to become visible on this node before it is acknowledged anyway
     */
    public BlockInserter(ReplicaContext context, Duration visibleTimeout) {
        this.context = context;
        this.visibleTimeout = visibleTimeout;
    }

    /** Returns the node's services for replicas, for callers that commit something other than parts. */
    public ReplicaContext context() {
        return context;
    }

    /**
     * Writes the parts of all targets to disk, where no query sees them until they are committed (step 1).
     *
     * @param token a random identifier of the commit that is new for each block
     * @throws io.millrace.coordination.failure.RetriableException if the disk is full or fails; the parts written so far are discarded
     */
    public PreparedParts prepare(String token, List<InsertTarget> targets) {
        return prepare(token, targets, Set.of());
    }

    /**
     * Writes the parts of all targets to disk, still uncommitted. If the tables in {@code beside} get many rows, their parts are written
     * and synced in parallel with those of the other tables.
     */
    public PreparedParts prepare(String token, List<InsertTarget> targets, Set<TableReplica> beside) {
        Failpoints failpoints = context.failpoints();
        failpoints.reach(ReplicaFailpoints.BEFORE_PREPARE);
        List<PreparedParts.OfTarget> prepared = Collections.synchronizedList(new ArrayList<>());
        long startNs = context.ticker().nanoTime();
        List<InsertTarget> filled = targets.stream().filter(t -> t.rows().block().rowCount() > 0).toList();
        List<InsertTarget> second = filled.stream().filter(t -> beside.contains(t.table())).toList();
        try {
            if (second.stream().mapToLong(t -> t.rows().block().sizeBytes()).sum() < LEAST_BYTES_BESIDE) {
                prepareAll(token, filled, prepared);
            } else {
                try (ThreadPool pool = context.threads().newPool("write")) {
                    pool.forEach(List.of(filled.stream().filter(t -> !beside.contains(t.table())).toList(), second),
                            some -> prepareAll(token, some, prepared));
                }
            }
        } catch (RuntimeException | Error e) {
            discard(prepared, e);
            throw e;
        }
        if (!prepared.isEmpty()) {
            context.meters().write.record(context.ticker().nanoTime() - startNs);
        }
        failpoints.reach(ReplicaFailpoints.AFTER_PREPARE);
        return new PreparedParts(context, visibleTimeout, token, prepared);
    }

    private void prepareAll(String token, List<InsertTarget> targets, List<PreparedParts.OfTarget> prepared) {
        for (List<InsertTarget> left = targets; !left.isEmpty();) {
            left = prepareDistinctTables(token, left, prepared);
        }
    }

    /**
     * Writes the parts of the first target of each table, and returns the remaining targets for the next round. One round can hold only one
     * target for each table.
     */
    private List<InsertTarget> prepareDistinctTables(String token, List<InsertTarget> targets,
            List<PreparedParts.OfTarget> prepared) {
        List<InsertTarget> now = new ArrayList<>();
        List<InsertTarget> later = new ArrayList<>();
        Map<TableStorage, InsertRows> rows = new LinkedHashMap<>();
        for (InsertTarget target : targets) {
            (rows.putIfAbsent(target.table().storage(), target.rows()) == null ? now : later).add(target);
        }
        Map<TableStorage, List<PartFact>> parts = TableStorage.prepare(context.store(), token, rows);
        for (InsertTarget target : now) {
            prepared.add(
                    new PreparedParts.OfTarget(target, Objects.requireNonNull(parts.get(target.table().storage()))));
        }
        return later;
    }

    private static void discard(List<PreparedParts.OfTarget> prepared, Throwable cause) {
        for (PreparedParts.OfTarget target : prepared) {
            try {
                target.discard();
            } catch (RuntimeException e) {
                cause.addSuppressed(e);
            }
        }
    }
}

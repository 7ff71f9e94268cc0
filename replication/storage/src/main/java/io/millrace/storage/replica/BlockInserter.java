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

/** Starts inserts of a node: step 1 of the commit here, 3 and 4 in {@link PreparedParts}. For any thread; each call blocks its own. */
public final class BlockInserter {
    /** Smaller parts are better off sharing one sync. */
    private static final long LEAST_BYTES_BESIDE = 2 << 20;

    private final ReplicaContext context;
    private final Duration visibleTimeout;

    /** @param visibleTimeout how long an insert that is committed waits to be visible here before it is acknowledged anyway */
    public BlockInserter(ReplicaContext context, Duration visibleTimeout) {
        this.context = context;
        this.visibleTimeout = visibleTimeout;
    }

    /** For targets that commit something other than parts. */
    public ReplicaContext context() {
        return context;
    }

    /**
     * Writes the parts of all targets, visible to nobody. // step 1
     *
     * @param token random and new for each block
     * @throws io.millrace.coordination.failure.RetriableException the disk is full or fails; nothing is left
     */
    public PreparedParts prepare(String token, List<InsertTarget> targets) {
        return prepare(token, targets, Set.of());
    }

    /** The same. If these tables get many rows, they are written and synced at the same time as the others. */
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

    /** All targets but the second and further ones of a table, which are left for the next round. */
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

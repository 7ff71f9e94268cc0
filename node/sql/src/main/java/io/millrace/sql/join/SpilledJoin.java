package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.spill.Room;
import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.spill.SpillFile.Extent;
import io.millrace.sql.table.Workers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Steps 2 to 5: a join whose build side does not fit into memory. Owned by the thread that runs the query. */
final class SpilledJoin implements Workers.Results<Batch> {
    private static final int MAX_PARTITIONS = 128;
    /** Only keys that were crafted to have equal hashes get this deep. */
    private static final int MAX_DEPTH = 8;
    /** The room is for the present table, those that are built ahead, and a margin. */
    private static final int TABLES_IN_ROOM = 3;
    private static final long MIN_TABLE_BYTES = 64 << 10;
    private static final long MAX_CHUNK_BYTES = 6 << 20;
    /** Of {@link SpilledRows#tableBytes}: some ten thousand short rows. */
    private static final long MAX_PROBE_BYTES = 1 << 20;
    private static final int BYTES_PER_EXTENT = 48;

    private final JoinShape shape;
    private final Room room;
    private final SpillFile file;
    private final Workers workers;
    private final long mostTableBytes;
    private final List<Planned> planned = new ArrayList<>();
    /** Memory for the plan: the extents, and the notes of matched rows. */
    private long planBytes;
    private Workers.@Nullable Results<Built> tables;
    private @Nullable Pass pass;

    /** @param matched null unless these rows meet several tables */
    private record StreamRun(SpilledRows rows, @Nullable BitSet matched) {}

    private record Planned(SpilledRows held, List<StreamRun> stream) {}

    private record Built(JoinTable table, Planned planned) {}

    /** Takes ownership of the file. */
    SpilledJoin(JoinShape shape, Room room, SpillFile file, Workers workers) {
        this.shape = shape;
        this.room = room;
        this.file = file;
        this.workers = workers;
        this.mostTableBytes = Math.max(MIN_TABLE_BYTES, room.limitBytes() / TABLES_IN_ROOM / shape.memoryFactor());
    }

    /** Step 2. Reads both sides to their ends. */
    void write(Batch heldSample, Supplier<@Nullable Batch> held, Supplier<@Nullable Batch> stream) {
        split(new KeyRouter(shape, heldSample, MAX_PARTITIONS, 0), held, stream, Long.MAX_VALUE, 0);
    }

    private void split(Router router, Supplier<@Nullable Batch> heldSource, Supplier<@Nullable Batch> streamSource,
            long heldRowCount, int depth) {
        long chunkBytes = Math.min(MAX_CHUNK_BYTES, mostTableBytes / 8);
        List<SpilledRows> held = new Partitioner(shape.held(), heldSource, chunkBytes).write(router::ofHeld,
                router.partitionCount(), file, workers);
        List<SpilledRows> stream = new Partitioner(shape.stream(), streamSource, chunkBytes).write(router::ofStream,
                router.partitionCount(), file, workers);
        for (int partition = 0; partition < held.size(); partition++) {
            holdPlan((long) BYTES_PER_EXTENT
                    * (held.get(partition).extents().size() + stream.get(partition).extents().size()));
            // Splitting by value copies rows, so it may not make a partition smaller.
            boolean isInVain = router instanceof ValueRouter && held.get(partition).rowCount() > heldRowCount / 4 * 3;
            plan(held.get(partition), stream.get(partition), router.isOneKey(partition),
                    isInVain ? MAX_DEPTH : depth + 1);
        }
    }

    private void holdPlan(long moreBytes) {
        planBytes += moreBytes;
        room.hold(planBytes);
    }

    /** Steps 3 and 4. */
    private void plan(SpilledRows held, SpilledRows stream, boolean isOneKey, int depth) {
        if ((stream.isEmpty() && shape.kind() != JoinNode.Kind.FULL)
                || (held.isEmpty() && !shape.kind().keepsUnmatched())) {
            return;
        }
        AsofCondition asof = shape.asof();
        if (held.tableBytes() > mostTableBytes && isOneKey && asof == null) {
            planOneKey(held, stream);
        } else if (held.tableBytes() <= mostTableBytes || depth >= MAX_DEPTH) {
            planned.add(new Planned(held, runsOf(stream, false)));
        } else {
            int count = (int) Math.min(MAX_PARTITIONS, 2 * held.tableBytes() / mostTableBytes + 2);
            split(isOneKey && asof != null ? new ValueRouter(shape, asof, held.sample(), count)
                    : new KeyRouter(shape, held.sample(), count, depth), batchesOf(held), batchesOf(stream),
                    held.rowCount(), depth);
        }
    }

    /** Without a condition on pairs, each row of the stream matches each build row. */
    private void planOneKey(SpilledRows held, SpilledRows stream) {
        boolean hasCondition = shape.pairCondition() != null;
        List<StreamRun> runs = runsOf(stream, hasCondition);
        SpilledRows needed = shape.stopsAtFirstMatch() && !hasCondition ? held.first(1) : held;
        needed.cut(mostTableBytes).forEach(some -> planned.add(new Planned(some, runs)));
        if (hasCondition && shape.kind().keepsUnmatched()) {
            planned.add(new Planned(held.first(0), runs));
        }
        holdPlan(hasCondition ? stream.rowCount() / Byte.SIZE : 0);
    }

    private List<StreamRun> runsOf(SpilledRows stream, boolean sharesMatches) {
        return stream.cut(Math.min(MAX_PROBE_BYTES, mostTableBytes))
                .stream()
                .map(rows -> new StreamRun(rows, sharesMatches ? new BitSet() : null))
                .toList();
    }

    private static Supplier<@Nullable Batch> batchesOf(SpilledRows rows) {
        Iterator<Extent> extents = rows.extents().iterator();
        return () -> extents.hasNext() ? rows.read(extents.next()) : null;
    }

    /** Step 5. */
    @Override
    public @Nullable Batch next() {
        if (tables == null) {
            tables = workers.inOrder(planned, this::building, built -> built.table().sizeBytes());
        }
        while (true) {
            Batch batch = pass == null ? null : pass.next();
            if (batch != null) {
                return batch;
            }
            endPass();
            Built built = tables.next();
            if (built == null) {
                return null;
            }
            room.hold(planBytes + built.table().sizeBytes());
            Iterator<StreamRun> runs = built.planned().stream().iterator();
            pass = new Pass(built.table(), () -> runs.hasNext() ? probing(built, runs.next()) : null, workers);
        }
    }

    private Supplier<Built> building(Planned next) {
        return Workers.PureTask.of(next.held().tableBytes(),
                () -> new Built(new JoinTable(shape, IndexedRows.of(shape, next.held().read(), workers), workers),
                        next));
    }

    private Supplier<List<Probe>> probing(Built built, StreamRun run) {
        return Workers.PureTask.of(run.rows().sizeBytes(), () -> {
            Probe probe = new Probe(built.table(), shape.stream().concat(run.rows().read()));
            if (run.matched() != null) {
                probe.shareMatches(run.matched(), built.planned().held().isEmpty());
            }
            return List.of(probe);
        });
    }

    private void endPass() {
        if (pass != null) {
            pass.close();
            pass = null;
            room.hold(planBytes);
        }
    }

    @Override
    public void close() {
        try (file) {
            if (pass != null) {
                pass.close();
            }
            if (tables != null) {
                tables.close();
            }
        }
    }
}

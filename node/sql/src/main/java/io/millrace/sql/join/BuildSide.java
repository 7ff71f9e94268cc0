package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.spill.Room;
import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.SubplanCache;
import io.millrace.sql.table.Workers;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Step 1, and this package's entry point: the build side of one join. Owned by the thread that runs the query. */
public final class BuildSide implements AutoCloseable {
    /** How much a batch may grow inside a task of the stream. */
    private static final int MAX_MATCHES_IN_TASK = 4;
    private static final int MAX_BYTES_OF_MATCHES_IN_TASK = 256;
    private static final int SAMPLE_ROWS = 1024;

    private final JoinShape shape;
    private final QueryContext context;
    private final Room room;
    private final SizeLimit limit;
    private final Supplier<@Nullable Batch> source;
    private final Runnable closeSource;
    private final List<Batch> loaded = new ArrayList<>();
    private long rowCount;
    /** As {@code max_bytes_in_join} counts them. */
    private long shownBytes;
    private boolean isSourceOver;
    private @Nullable JoinTable table;

    /**
     * @param source batches of the plan of {@link JoinShape#held}; null at the end
     * @param closeSource is run as soon as no more batches are needed
     */
    public BuildSide(JoinShape shape, Supplier<@Nullable Batch> source, Runnable closeSource, QueryContext context) {
        this.shape = shape;
        this.source = source;
        this.closeSource = closeSource;
        this.context = context;
        this.room = Room.open(Room.Use.JOIN, context);
        this.limit = SizeLimit.of(SizeLimit.Kind.JOIN, context);
    }

    /** Once. Reads until all is in a table, or until the rest has to be spilled. */
    public void load(boolean maySpill) {
        read(maySpill).ifPresent(this::hold);
    }

    /** As {@link #load}, but reads nothing if an earlier run has kept the rows under this key. Rows that spill are not kept. */
    public void loadOrReuse(boolean maySpill, SubplanCache.Use cache, Object key) {
        cache.find(key, IndexedRows.class).or(() -> {
            Optional<IndexedRows> read = read(maySpill);
            read.ifPresent(rows -> cache.keep(key, rows, rows.sizeBytes()));
            return read;
        }).ifPresent(this::hold);
    }

    private void hold(IndexedRows rows) {
        table = Allowance.leaving(_ -> 0, () -> new JoinTable(shape, rows, context.workers()));
        room.hold(table.sizeBytes());
    }

    /** Empty if the rest has to be spilled. */
    private Optional<IndexedRows> read(boolean maySpill) {
        long loadedBytes = 0;
        for (Batch batch = nextOfSource(); batch != null; batch = nextOfSource()) {
            loaded.add(batch);
            loadedBytes += JoinSide.sizeBytes(batch.columns());
            if (!maySpill || !room.canSpill()) {
                room.hold(loadedBytes);
            } else if (!room.tryHold(JoinTable.estimatedBytes(rowCount, loadedBytes) * shape.memoryFactor())) {
                return Optional.empty();
            }
        }
        room.hold(loadedBytes); // building the table requests the rest of its memory itself
        return Optional.of(Allowance.leaving(_ -> 0, () -> IndexedRows.of(shape, loaded, context.workers())));
    }

    private @Nullable Batch nextOfSource() {
        if (isSourceOver) {
            return null;
        }
        Batch batch = source.get();
        if (batch != null) {
            rowCount += batch.rowCount();
            shownBytes += batch.columns().stream().limit(shape.held().shownCount()).mapToLong(Column::sizeBytes).sum();
        }
        isSourceOver = batch == null || !limit.allows(rowCount, shownBytes);
        if (isSourceOver) {
            closeSource.run();
        }
        return batch;
    }

    /** Whether {@link #joinAlone} may be used: the rows of a batch do not depend on other batches, and are not many more. */
    public boolean joinsBatchesAlone() {
        if (table == null || shape.kind() == JoinNode.Kind.FULL || shape.kind() == JoinNode.Kind.INNER_ANY
                || shape.isVolatile()) {
            return false;
        }
        int matchCount = shape.stopsAtFirstMatch() ? 1 : table.maxRowsOfKey();
        return matchCount <= MAX_MATCHES_IN_TASK && matchCount * table.bytesPerRow() <= MAX_BYTES_OF_MATCHES_IN_TASK;
    }

    /** Passes on the batches with rows that one batch of the stream gives. Any thread. */
    public void joinAlone(Batch batch, Consumer<Batch> action) {
        Probe probe = new Probe(Objects.requireNonNull(table), batch);
        for (Piece piece = probe.nextPiece(); piece != null; piece = probe.nextPiece()) {
            Batch joined = piece.get();
            if (joined.rowCount() > 0) {
                action.accept(joined);
            }
        }
    }

    /**
     * The rows of the join, in batches that have some. A table in memory may be joined again, unless the join is FULL or INNER ANY.
     *
     * @param stream the ranges of the plan of {@link JoinShape#stream}; null at the end
     */
    public Workers.Results<Batch> join(Supplier<@Nullable RowRange> stream) {
        JoinTable whole = table;
        if (whole == null) {
            return spill(stream);
        }
        return new Pass(whole, () -> {
            RowRange range = stream.get();
            return range == null ? null
                    : Workers.PureTask.of(range.inputBytes(),
                            () -> range.toList().stream().map(batch -> new Probe(whole, batch)).toList());
        }, context.workers());
    }

    private SpilledJoin spill(Supplier<@Nullable RowRange> stream) {
        SpilledJoin join = new SpilledJoin(shape, room, SpillFile.open(context), context.workers());
        try (BatchReader streamed = new BatchReader(stream, context.workers())) {
            Deque<Batch> first = new ArrayDeque<>(loaded);
            loaded.clear();
            room.hold(Math.min(room.heldBytes(),
                    first.stream().mapToLong(batch -> JoinSide.sizeBytes(batch.columns())).sum()));
            int sampleRows = Math.min(SAMPLE_ROWS, first.getLast().rowCount());
            join.write(first.getLast().slice(0, sampleRows), () -> nextToSpill(first), streamed::next);
            return join;
        } catch (RuntimeException | Error e) {
            join.close();
            throw e;
        }
    }

    private @Nullable Batch nextToSpill(Deque<Batch> first) {
        if (first.size() == 1) {
            room.hold(0);
        }
        return first.isEmpty() ? nextOfSource() : first.removeFirst();
    }

    /** Gives the memory back. Close the results of {@link #join} first. */
    @Override
    public void close() {
        table = null;
        loaded.clear();
        room.close();
    }
}

package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.order.BatchCopies;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.order.Cutoff;
import io.millrace.sql.order.FirstRows;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.spill.Room;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * ORDER BY with a small LIMIT over granules. It reads the sort keys first, from the most promising granules on, and the other columns only
 * for the rows that win. The result is that of a {@link SortOperator}, also among equal rows.
 *
 * <p>It reads in rounds of doubling size, and the tasks of a round know the cutoff from the rounds before. So what is read does not depend
 * on the threads.
 */
final class TopOperator implements Operator {
    static final int MAX_LIMIT = 10_000;
    /** The granule in the high half, the row in the low half. No slot of a query has a negative id. */
    private static final Bound.Slot PLACE = new Bound.Slot(-1, NumberType.INT64, "place");
    private static final OrderColumn BY_PLACE = new OrderColumn(PLACE, false, false);

    private final SortNode node;
    private final GranuleSteps steps;
    private final Run run;
    private final Layout keys;
    private final BatchOrder order;
    private final Layout placed;
    private final long limit;
    private final Room room;
    private long passedCount;
    private boolean isDone;

    /** Takes ownership of the granules. */
    TopOperator(SortNode node, GranuleSteps steps, Run run) {
        this.node = node;
        this.steps = steps;
        this.run = run;
        this.keys = new BatchOrder(node.keys()).layout();
        this.order = new BatchOrder(with(node.keys(), BY_PLACE));
        this.placed = order.layout();
        this.limit = Math.max(1, node.limit());
        this.room = Room.open(Room.Use.SORT, run.context());
    }

    private static <T> List<T> with(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    @Override
    public @Nullable Batch next() {
        if (isDone) {
            return null;
        }
        isDone = true;
        Optional<Batch> winners = findWinners();
        run.countBeforeLimit(passedCount);
        return winners.map(this::complete).orElse(null);
    }

    /** Their keys and places, in order. */
    private Optional<Batch> findWinners() {
        GranuleBounds bounds = bounds();
        int[] sequence = bounds.order().rowsInOrder(bounds.first());
        FirstRows winners = new FirstRows(order, limit, null);
        SizeLimit most = SizeLimit.of(SizeLimit.Kind.SORT, run.context());
        int at = 0;
        while (at < sequence.length) {
            Cutoff cutoff = winners.cutoff();
            int[] round = IntStream.of(Arrays.copyOfRange(sequence, at, Math.min(sequence.length, 2 * at + 1)))
                    .takeWhile(granule -> mayWin(granule, bounds, cutoff))
                    .toArray();
            if (round.length == 0) {
                countRows(Arrays.copyOfRange(sequence, at, sequence.length));
                break;
            }
            try (GranuleReader reader = new GranuleReader(steps, keys, round,
                    (granule, rows) -> best(granule, rows, cutoff), run.context())) {
                for (GranuleReader.Read read = reader.next(); read != null; read = reader.next()) {
                    passedCount += read.passedCount();
                    read.rows().ifPresent(winners::add);
                    room.hold(winners.sizeBytes());
                    if (!most.allows(winners.rowCount(), winners.sizeBytes())) {
                        return winners.sorted();
                    }
                }
                if (reader.isEnough()) {
                    break;
                }
            }
            winners.cut();
            at += round.length;
        }
        return winners.sorted();
    }

    /** If all keys have bounds, the row position has one too: then granules that could only equal the cutoff are skipped too. */
    private GranuleBounds bounds() {
        GranuleBounds bounds = GranuleBounds.of(steps, node.keys());
        if (!bounds.hasAll(node.keys())) {
            return bounds;
        }
        long[] places = LongStream.range(0, bounds.first().rowCount())
                .map(granule -> granule << Integer.SIZE)
                .toArray();
        return new GranuleBounds(order, withPlaces(bounds.first(), places));
    }

    private static boolean mayWin(int granule, GranuleBounds bounds, @Nullable Cutoff cutoff) {
        return cutoff == null || bounds.order().between(bounds.first(), cutoff.row()).compare(granule, 0) <= 0;
    }

    /** Any thread. */
    private Optional<Batch> best(int granule, Batch rows, @Nullable Cutoff cutoff) {
        long[] places = new long[rows.rowCount()];
        long first = (long) granule << Integer.SIZE;
        for (int row = 0; row < places.length; row++) {
            places[row] = first + row;
        }
        FirstRows best = new FirstRows(order, limit, cutoff);
        best.add(withPlaces(rows, places));
        return best.sorted();
    }

    private Batch withPlaces(Batch rows, long[] places) {
        return new Batch(placed, with(rows.columns(), new LongColumn(places, 0, places.length)), places.length);
    }

    /** Counts the rows of granules that cannot win. They are filtered only if the client may page by the rows before the limit. */
    private void countRows(int[] skipped) {
        if (!steps.hasFilter()) {
            passedCount += IntStream.of(skipped).mapToLong(steps.granules()::rowCount).sum();
        } else if (run.context().showsRowsBeforeLimit() && !node.readsInOrder()) {
            try (GranuleReader reader = new GranuleReader(steps, new Layout(List.of()), skipped,
                    GranuleReader.Step.NONE, run.context())) {
                for (GranuleReader.Read read = reader.next(); read != null; read = reader.next()) {
                    passedCount += read.passedCount();
                }
            }
        }
    }

    /** The winners with all their columns. */
    private Batch complete(Batch winners) {
        Layout others = new Layout(node.layout().slots().stream().filter(slot -> !keys.has(slot.id())).toList());
        Batch late = others.size() == 0 ? winners
                : read(others, ((LongColumn) winners.column(PLACE.id())).copyValues());
        return new Batch(node.layout(),
                node.layout()
                        .slots()
                        .stream()
                        .map(slot -> (keys.has(slot.id()) ? winners : late).column(slot.id()))
                        .toList(),
                winners.rowCount());
    }

    /** Rows in the order of their places. */
    private Batch read(Layout layout, long[] places) {
        long[] ascending = LongStream.of(places).sorted().toArray();
        int[] starts = IntStream.rangeClosed(0, places.length)
                .filter(i -> i == 0 || i == places.length || granuleOf(ascending[i]) != granuleOf(ascending[i - 1]))
                .toArray();
        Batch[] pieces = new Batch[starts.length - 1];
        AtomicLong heldBytes = new AtomicLong(room.heldBytes());
        run.context().workers().forEach(pieces.length, number -> {
            int[] rows = IntStream.range(starts[number], starts[number + 1]).map(i -> (int) ascending[i]).toArray();
            GranuleSteps.Piece piece = steps.apply(granuleOf(ascending[starts[number]]), layout.slots(), rows);
            run.context().addRead(0, piece.readBytes());
            Batch read = new Batch(layout, piece.columns(), piece.rowCount());
            pieces[number] = BatchCopies.withOwnDictionaries(read);
            room.hold(heldBytes.addAndGet(pieces[number].sizeBytes()));
        });
        return BatchCopies.concat(List.of(pieces))
                .gather(LongStream.of(places).mapToInt(place -> Arrays.binarySearch(ascending, place)).toArray(),
                        places.length);
    }

    private static int granuleOf(long place) {
        return (int) (place >>> Integer.SIZE);
    }

    @Override
    public void close() {
        room.close();
        steps.granules().close();
    }
}

package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.ReadAhead;
import io.millrace.sql.table.ReadAhead.Piece;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * ORDER BY with a small LIMIT over granules. It reads the sort keys first, from the most promising granules on, and the other columns only
 * for the rows that win. The result is that of a {@link SortOperator}, also among equal rows.
 */
final class TopOperator implements Operator {
    private static final int MAX_LIMIT = 10_000;
    /** The granule in the high half, the row in the low half. No slot of a query has a negative id. */
    private static final Bound.Slot PLACE = new Bound.Slot(-1, NumberType.INT64, "place");

    private final SortNode node;
    private final GranuleSteps steps;
    private final Run run;
    private final List<Bound.Slot> keySlots;
    private final Layout placed;
    private final FirstRows winners;
    private final HeldRows whole;
    private boolean isDone;

    private TopOperator(SortNode node, GranuleSteps steps, Run run) {
        this.node = node;
        this.steps = steps;
        this.run = run;
        this.keySlots = node.keys().stream().map(OrderColumn::slot).distinct().toList();
        this.placed = new Layout(with(keySlots, PLACE));
        this.winners = new FirstRows(placed, with(node.keys(), new OrderColumn(PLACE, false, false)), node.limit(),
                run);
        this.whole = new HeldRows(node.layout(), run.allowance());
    }

    /** Empty if the sort is of another kind. */
    static Optional<Operator> open(SortNode node, Run run) {
        if (node.limit() > MAX_LIMIT) {
            return Optional.empty();
        }
        return GranuleSteps.open(node.input(), run.context())
                .map(steps -> steps.granules().count() > 1 ? new TopOperator(node, steps, run)
                        : new SortOperator(node, GranuleOperator.over(steps, node.layout(), run), run));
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
        run.countBeforeLimit(findWinners());
        LongColumn places = (LongColumn) winners.sorted().column(PLACE.id());
        winners.clear();
        return places.rowCount() == 0 ? null
                : read(IntStream.range(0, places.rowCount()).mapToLong(places::valueAt).toArray());
    }

    /** Returns the number of rows before the limit. Clients page by it, so a filter has to see every granule. */
    private long findWinners() {
        Granules granules = steps.granules();
        List<OrderColumn> firstKey = node.keys().subList(0, 1);
        Batch bounds = bestValues(firstKey.getFirst()).orElse(null);
        int[] order = bounds == null ? ColumnShapes.sequence(granules.count())
                : RowSort.sort(granules.count(), BatchOrder.of(bounds, firstKey));
        GranuleOperator keys = new GranuleOperator(steps, new Layout(keySlots), order, run.context());
        long rowCount = 0;
        boolean isDecided = false;
        try {
            for (Piece piece = keys.nextPiece(); piece != null; piece = keys.nextPiece()) {
                rowCount += piece.rowCount();
                Batch cutoff = winners.cutoff();
                isDecided = isDecided || (bounds != null && cutoff != null
                        && BatchOrder.between(bounds.slice(piece.granule(), piece.granule() + 1), cutoff, firstKey)
                                .compare(0, 0) > 0);
                if (isDecided && !steps.hasFilter()) {
                    return IntStream.of(order).mapToLong(granules::rowCount).sum();
                }
                if (!isDecided && !winners.add(withPlaces(piece))) {
                    break;
                }
            }
            return rowCount;
        } finally {
            keys.stop();
        }
    }

    /** For each granule, a value that none of its rows comes before. Bounds say nothing of NULL, and put NaN last. */
    private Optional<Batch> bestValues(OrderColumn key) {
        DataType type = key.slot().type();
        OptionalInt column = steps.columnOf(key.slot());
        boolean isBounded = type.shape() instanceof Shape.OfInteger
                || (type.shape() instanceof Shape.OfFloat && !key.nullsFirst())
                || (TypeTraits.plain(type) == StringType.STRING && !type.isNullable());
        if (column.isEmpty() || !isBounded) {
            return Optional.empty();
        }
        return steps.granules()
                .bounds(column.getAsInt(), key.descending())
                .map(values -> new Batch(new Layout(List.of(key.slot())), List.of(values), values.rowCount()));
    }

    private Batch withPlaces(Piece piece) {
        long[] places = new long[piece.rowCount()];
        for (int row = 0; row < places.length; row++) {
            places[row] = (long) piece.granule() << Integer.SIZE | row;
        }
        return new Batch(placed, with(piece.columns(), new LongColumn(places, 0, places.length)), places.length);
    }

    /** Whole rows, in the order of the places. */
    private Batch read(long[] places) {
        long[] ascending = LongStream.of(places).sorted().toArray();
        Map<Integer, List<Long>> byGranule = LongStream.of(ascending)
                .boxed()
                .collect(Collectors.groupingBy(place -> (int) (place >>> Integer.SIZE)));
        int[] order = byGranule.keySet().stream().mapToInt(granule -> granule).sorted().toArray();
        IntFunction<Piece> work = granule -> steps.apply(granule, node.layout().slots(),
                Objects.requireNonNull(byGranule.get(granule)).stream().mapToInt(Long::intValue).toArray());
        try (ReadAhead.Pieces pieces = run.context().readAhead().open(steps.granules(), order, work, run.context())) {
            for (Piece piece = pieces.next(); piece != null; piece = pieces.next()) {
                run.context().addRead(0, piece.readBytes());
                whole.addFew(new Batch(node.layout(), piece.columns(), piece.rowCount()));
                run.allowance().nextBatch();
            }
        }
        return whole.join()
                .gather(LongStream.of(places).mapToInt(place -> Arrays.binarySearch(ascending, place)).toArray(),
                        places.length);
    }

    @Override
    public void close() {
        winners.clear();
        whole.clear();
        steps.granules().close();
    }
}

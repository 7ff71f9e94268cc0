package io.millrace.sql.group;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.spill.Room;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.Workers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One run of an aggregation: it reads its input once, and then gives the groups. Owned by the thread that runs the query. */
public final class Aggregator implements Workers.Results<GroupRows> {
    private static final int RANGE_ROWS = 65_536;
    private static final long RANGE_BYTES = 4 << 20;
    private static final int MAX_FIRST_GROUPS = 16_384;
    private static final int MERGES_PER_CHECK = 256;

    private final GroupBy groupBy;
    private final Thresholds thresholds;
    private final QueryContext context;
    private final Room room;
    private Exchange exchange;
    private Workers.@Nullable Results<GroupRows> results;
    private boolean keepsStates;

    public Aggregator(GroupBy groupBy, QueryContext context) {
        this(groupBy, Thresholds.of(context), context);
    }

    Aggregator(GroupBy groupBy, Thresholds thresholds, QueryContext context) {
        this.groupBy = groupBy;
        this.thresholds = thresholds;
        this.context = context;
        this.room = Room.open(Room.Use.GROUP_BY, context);
        this.exchange = new Exchange(groupBy, thresholds, new RoomShare(room, 1), context);
    }

    /** A caller that will use {@link #finishAsStates} must call this before the input is read. */
    void keepStates() {
        keepsStates = true;
    }

    /**
     * Reads into one table, on this thread and in memory, so that the limit holds at an exact batch.
     *
     * @param batches gives null at the end
     */
    public void readInOrder(Supplier<@Nullable Batch> batches, SizeLimit limit) {
        Function<Batch, GroupPiece.Rows> reader = groupBy.reader(0);
        boolean isFull = false;
        for (Batch batch = batches.get(); batch != null; batch = batches.get()) {
            int groupCount = exchange.addToFront(reader.apply(batch), !isFull);
            if (!groupBy.keys().isEmpty() && !isFull && !limit.allows(groupCount, 0)) {
                if (limit.overflow() == SizeLimit.Overflow.BREAK) {
                    return;
                }
                isFull = true;
            }
        }
    }

    /**
     * Reads on all threads.
     *
     * @param ranges gives null at the end
     * @param enoughGroups any this many groups will do
     */
    public void read(Supplier<@Nullable RowRange> ranges, long enoughGroups) {
        RowRange first = ranges.get();
        if (first == null) {
            return;
        }
        RowRange second = ranges.get();
        if (second == null) {
            Function<Batch, GroupPiece.Rows> reader = groupBy.reader(0);
            first.forEach(batch -> exchange.addToFront(reader.apply(batch), true));
            return;
        }
        Optional<UnaryOperator<Batch>> filter = Optional.empty();
        if (enoughGroups <= MAX_FIRST_GROUPS && !groupBy.keys().isEmpty()) {
            List<Batch> start = first.toList();
            first = RowRange.of(start);
            filter = FirstGroups.filter(groupBy, (int) enoughGroups, start);
        }
        Deque<RowRange> taken = new ArrayDeque<>(List.of(first, second));
        UnaryOperator<Batch> wanted = filter.orElse(UnaryOperator.identity());
        readLevels(() -> {
            RowRange range = taken.isEmpty() ? ranges.get() : taken.removeFirst();
            return range == null ? null : range.through((batch, action) -> action.accept(wanted.apply(batch)));
        });
    }

    /** Takes one input's rows of each batch to an exchange. */
    private record Route(Function<Batch, GroupPiece.Rows> reader, GroupBy groupBy, Exchange exchange) {}

    private void readLevels(Supplier<@Nullable RowRange> ranges) {
        LowerLevel.Levels levels = keepsStates ? new LowerLevel.Levels(groupBy, List.of())
                : LowerLevel.split(groupBy);
        GroupBy upper = levels.upper();
        exchange.close();
        int shareCount = levels.lower().size() + 1;
        exchange = new Exchange(upper, thresholds, new RoomShare(room, shareCount), context);
        List<Route> routes = new ArrayList<>();
        try {
            for (LowerLevel count : levels.lower()) {
                GroupBy lower = count.groupBy();
                Function<Batch, GroupPiece.Rows> reader = lower.reader(0);
                routes.add(new Route(batch -> count.counted(reader.apply(batch), batch), lower,
                        new Exchange(lower, thresholds, new RoomShare(room, shareCount), context)));
            }
            List<Route> all = new ArrayList<>(routes);
            if (levels.needsRows()) {
                all.add(new Route(upper.reader(0), upper, exchange));
            }
            send(ranges, all);
            for (int i = 0; i < routes.size(); i++) {
                countUp(routes.get(i), new Route(upper.reader(i + 1), upper, exchange));
            }
        } finally {
            routes.forEach(route -> route.exchange().close());
        }
    }

    /** Makes the groups of a lower level an input of the upper one. */
    private void countUp(Route lower, Route upper) {
        Layout layout = new Layout(lower.groupBy().keys());
        try (Exchange below = lower.exchange();
                Workers.Results<Batch> groups = below.finish(
                        table -> new Batch(layout, table.keys(), table.size()), Batch::sizeBytes)) {
            send(() -> RowRange.pull(groups::next, RANGE_ROWS, RANGE_BYTES), List.of(upper));
        }
    }

    /** Steps 1 and 2. */
    private void send(Supplier<@Nullable RowRange> ranges, List<Route> routes) {
        Bundles bundles = new Bundles(ranges, Math.max(1, thresholds.taskRanges() / routes.size()));
        try (Workers.Results<List<List<Partial>>> made = context.workers().inOrder(() -> {
            List<RowRange> bundle = bundles.next();
            return bundle.isEmpty() ? null
                    : Workers.PureTask.of(Math.max(bundle.size() * RANGE_BYTES / 4, inputBytes(bundle)),
                            () -> partials(bundle, routes));
        }, partials -> partials.stream().flatMap(List::stream).mapToLong(Partial::sizeBytes).sum())) {
            for (List<List<Partial>> partials = made.next(); partials != null; partials = made.next()) {
                for (int i = 0; i < routes.size(); i++) {
                    partials.get(i).forEach(routes.get(i).exchange()::add);
                }
            }
        }
    }

    private static long inputBytes(List<RowRange> bundle) {
        return bundle.stream().mapToLong(RowRange::inputBytes).sum();
    }

    /** The ranges of each task. The first go singly, to keep many threads busy; later ones together, as more rows shrink better. */
    private static final class Bundles {
        private static final int GROWS_EVERY = 4;

        private final Supplier<@Nullable RowRange> ranges;
        private final int maxRanges;
        private long takenCount;
        private boolean isAtEnd;

        Bundles(Supplier<@Nullable RowRange> ranges, int maxRanges) {
            this.maxRanges = maxRanges;
            this.ranges = ranges;
        }

        /** Empty at the end. */
        List<RowRange> next() {
            List<RowRange> bundle = new ArrayList<>();
            while (!isAtEnd && bundle.size() < Math.clamp(takenCount / GROWS_EVERY, 1, maxRanges)
                    && inputBytes(bundle) < RANGE_BYTES) {
                RowRange range = ranges.get();
                if (range == null) {
                    isAtEnd = true;
                } else {
                    bundle.add(range);
                }
            }
            takenCount += bundle.size();
            return bundle;
        }
    }

    /** For each route. */
    private List<List<Partial>> partials(List<RowRange> bundle, List<Route> routes) {
        List<PartialStep> steps = routes.stream().map(route -> new PartialStep(route.groupBy(), thresholds)).toList();
        for (RowRange range : bundle) {
            range.forEach(batch -> {
                for (int i = 0; i < steps.size(); i++) {
                    steps.get(i).add(routes.get(i).reader().apply(batch));
                }
            });
            steps.forEach(PartialStep::endRange);
        }
        return steps.stream().map(PartialStep::finish).toList();
    }

    /** Reads states that an aggregation of the same calls has made. A piece is asked for on any thread. */
    void readStates(List<Supplier<GroupPiece.States>> pieces, boolean isOnThisThread) {
        if (isOnThisThread) {
            pieces.forEach(piece -> mergeInOrder(piece.get()));
            return;
        }
        try (Workers.Results<Partial> made = context.workers()
                .inOrder(pieces,
                        piece -> Workers.PureTask.of(0, () -> new PartialStep(groupBy, thresholds).of(piece.get())),
                        Partial::sizeBytes)) {
            for (Partial partial = made.next(); partial != null; partial = made.next()) {
                exchange.add(partial);
            }
        }
    }

    private void mergeInOrder(GroupPiece piece) {
        for (int from = 0; from < piece.rowCount(); from += MERGES_PER_CHECK) {
            context.allowance().nextBatch();
            exchange.addToFront(piece.slice(from, Math.min(piece.rowCount(), from + MERGES_PER_CHECK)), true);
        }
    }

    /** Some of the groups, at least one; null at the end. Only after the input is read. */
    @Override
    public @Nullable GroupRows next() {
        if (results == null) {
            results = exchange.finish(GroupTable::result, GroupRows::sizeBytes);
        }
        GroupRows rows = results.next();
        if (rows == null) {
            close();
        }
        return rows;
    }

    /** In place of {@link #next}. The caller closes the results first. */
    Workers.Results<GroupPiece.States> finishAsStates() {
        return exchange.finish(GroupTable::toPiece, GroupPiece::sizeBytes);
    }

    /** Idempotent. */
    @Override
    public void close() {
        if (results != null) {
            results.close();
        }
        exchange.close();
        room.close();
    }
}

package io.millrace.sql.group;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.function.logic.Truths;
import io.millrace.sql.spill.Room;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import io.millrace.values.column.Column;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * DISTINCT: the first row of each key, in the order of the input. It reads in rounds of ranges, which start small, and gives the new rows
 * of each round at once, so a LIMIT ends it early. Owned by the thread that runs the query.
 */
public final class DistinctRows implements AutoCloseable {
    private static final int PARTITION_BITS = 6;
    private static final int MAX_ROUND_RANGES = 32;
    /** The memory that a round requests per range: this much, or a multiple of what the last round's ranges took. */
    private static final long RANGE_BYTES = 12 << 20;
    private static final int ROUND_PART = 4;

    private final GroupBy byKeys;
    private final Supplier<@Nullable RowRange> ranges;
    private final Thresholds thresholds;
    private final QueryContext context;
    private final Room room;
    private final Deque<Batch> ready = new ArrayDeque<>();
    /** The keys so far: in one index, and when they are many in one for each partition. */
    private final List<KeyIndex> seen = new ArrayList<>();
    private long rangeCount;
    private long rangeBytes = RANGE_BYTES;
    /** What the rows of the last round hold of the query's memory. */
    private long roundBytes;
    private boolean isAtEnd;
    private @Nullable SpilledDistinct rest;

    /** @param ranges gives null at the end */
    public DistinctRows(List<Bound.Slot> keys, Supplier<@Nullable RowRange> ranges, QueryContext context) {
        this.byKeys = new GroupBy(keys.stream().distinct().toList(), List.of());
        this.ranges = ranges;
        this.thresholds = Thresholds.of(context);
        this.context = context;
        this.room = Room.open(Room.Use.DISTINCT, context);
        seen.add(new KeyIndex(byKeys.keyTypes()));
    }

    /** With at least one row; null at the end. */
    public @Nullable Batch next() {
        while (ready.isEmpty() && !isAtEnd && rest == null) {
            readRound();
        }
        if (!ready.isEmpty()) {
            return ready.removeFirst();
        }
        holdForRound(-roundBytes);
        return rest == null ? null : rest.next();
    }

    private void readRound() {
        holdForRound(-roundBytes);
        long most = Math.min(Math.min(rangeCount, context.mayReadAhead() ? MAX_ROUND_RANGES : 1),
                room.limitBytes() / rangeBytes);
        List<RowRange> round = new ArrayList<>();
        while (!isAtEnd && (round.isEmpty() || round.size() < most)) {
            RowRange range = ranges.get();
            if (range == null) {
                isAtEnd = true;
            } else {
                round.add(range);
            }
        }
        rangeCount += round.size();
        if (seen.size() == 1) {
            siftInOrder(round);
        } else {
            siftByPartition(round);
        }
        context.allowance().nextBatch();
        long usedBytes = Math.max(roundBytes, round.stream().mapToLong(RowRange::inputBytes).sum());
        rangeBytes = Math.max(RANGE_BYTES, ROUND_PART * usedBytes / Math.max(1, round.size()));
        long bytes = seen.stream().mapToLong(KeyIndex::sizeBytes).sum();
        if (isAtEnd) {
            seen.clear();
            room.hold(0);
        } else if (seen.size() == 1) {
            room.hold(bytes);
        } else if (!room.tryHold(bytes)) {
            rest = new SpilledDistinct(byKeys, seen, room, ranges, context);
        }
    }

    private void siftInOrder(List<RowRange> round) {
        List<RowRange> left = new ArrayList<>();
        KeyIndex index = seen.getFirst();
        Consumer<Batch> sift = batch -> {
            if (index.size() > thresholds.frontGroups() || index.sizeBytes() > thresholds.frontBytes()) {
                left.add(RowRange.of(List.of(batch)));
            } else {
                keep(newRows(batch, byKeys, index));
            }
        };
        if (round.size() == 1) {
            round.getFirst().forEach(sift);
        } else {
            ofEach(round, range -> candidates(range, byKeys), Batch::sizeOf).forEach(batches -> batches.forEach(sift));
        }
        if (!left.isEmpty()) {
            context.allowance().nextBatch(); // the index is about to become garbage
            partitionSeen();
            siftByPartition(left);
        }
    }

    private void keep(Batch batch) {
        if (batch.rowCount() > 0) {
            ready.add(batch);
        }
    }

    /** Adds the keys of a batch to an index, and returns the first row of each new one. */
    private static Batch newRows(Batch batch, GroupBy byKeys, KeyIndex index) {
        int next = index.size();
        int[] rows = index.add(byKeys.keysOf(batch), batch.rowCount());
        int count = 0;
        for (int row = 0; next < index.size(); row++) {
            if (rows[row] == next) {
                rows[count++] = row;
                next++;
            }
        }
        return count == batch.rowCount() ? batch : batch.gather(rows, count);
    }

    /** The rows of a range, without those that repeat within it if these seem to be many. */
    static List<Batch> candidates(RowRange range, GroupBy byKeys) {
        List<Batch> batches = new ArrayList<>();
        KeyIndex index = new KeyIndex(byKeys.keyTypes());
        Function<Batch, GroupPiece.Rows> reader = byKeys.reader(0);
        range.forEach(batch -> {
            boolean sifts = index.size() > 0
                    || (batches.isEmpty() && PartialStep.startsWithFewGroups(reader.apply(batch), byKeys));
            Batch rows = sifts ? newRows(batch, byKeys, index) : batch;
            if (rows.rowCount() > 0) {
                batches.add(rows);
            }
        });
        return batches;
    }

    private void partitionSeen() {
        KeyIndex all = seen.removeFirst();
        Column[] keys = all.keys();
        Buckets order = Buckets.byBits(all.hashes(), 0, PARTITION_BITS);
        seen.addAll(each(1 << PARTITION_BITS, p -> {
            int[] rows = order.copyRows(p);
            KeyIndex index = new KeyIndex(byKeys.keyTypes());
            index.add(Stream.of(keys).map(key -> key.gather(rows, rows.length)).toArray(Column[]::new), rows.length);
            return index;
        }));
    }

    /** The rows of one range. Each partition marks those of its rows that are new. */
    private final class Sieve {
        private final List<Batch> batches;
        private final Buckets order;
        private final GroupPiece keys;
        /** In the order of {@link #keys}, so that threads do not write side by side. */
        private final boolean[] isNew;

        Sieve(List<Batch> batches) {
            List<GroupPiece.Rows> parts = batches.stream().map(byKeys.reader(0)).toList();
            long[] hashes = Partial.hashesOf(parts, byKeys);
            this.batches = batches;
            this.order = Buckets.byBits(hashes, 0, PARTITION_BITS);
            this.keys = GroupPiece.Rows.sorted(parts, byKeys.keepsHashes() ? hashes : null, order);
            this.isNew = new boolean[hashes.length];
        }

        long sizeBytes() {
            return Batch.sizeOf(batches) + order.sizeBytes() + keys.sizeBytes() + isNew.length;
        }

        void mark(int partition) {
            KeyIndex index = seen.get(partition);
            int from = order.start(partition);
            int next = index.size();
            int[] numbers = keys.slice(from, order.start(partition + 1)).addKeysTo(index);
            for (int i = 0; next < index.size(); i++) {
                if (numbers[i] == next) {
                    isNew[from + i] = true;
                    next++;
                }
            }
        }

        List<Batch> marked() {
            byte[] wanted = new byte[isNew.length];
            for (int i = 0; i < wanted.length; i++) {
                wanted[order.rows()[i]] = (byte) (isNew[i] ? 1 : 0);
            }
            List<Batch> result = new ArrayList<>();
            int from = 0;
            for (Batch batch : batches) {
                byte[] own = Arrays.copyOfRange(wanted, from, from + batch.rowCount());
                int count = Truths.count(own);
                result.add(count == own.length ? batch : batch.gather(Truths.rows(own, count), count));
                from += own.length;
            }
            return result;
        }
    }

    private void siftByPartition(List<RowRange> round) {
        List<Sieve> sieves = ofEach(round,
                range -> Optional.of(candidates(range, byKeys)).filter(rows -> !rows.isEmpty()).map(Sieve::new),
                sieve -> sieve.map(Sieve::sizeBytes).orElse(0L))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        context.workers().forEach(seen.size(), p -> sieves.forEach(sieve -> sieve.mark(p)));
        each(sieves.size(), i -> sieves.get(i).marked()).forEach(batches -> batches.forEach(this::keep));
    }

    /** The results count as the query's memory until the next round. */
    private <T> List<T> ofEach(List<RowRange> round, Function<RowRange, T> task, ToLongFunction<T> sizeBytes) {
        List<T> results = new ArrayList<>();
        try (Workers.Results<T> made = context.workers()
                .inOrder(round, range -> Workers.PureTask.of(0, () -> task.apply(range)), sizeBytes)) {
            for (T result = made.next(); result != null; result = made.next()) {
                holdForRound(sizeBytes.applyAsLong(result));
                results.add(result);
            }
        }
        return results;
    }

    private void holdForRound(long moreBytes) {
        context.allowance().hold(moreBytes);
        roundBytes += moreBytes;
    }

    private <T> List<T> each(int count, IntFunction<T> task) {
        AtomicReferenceArray<T> results = new AtomicReferenceArray<>(count);
        context.workers().forEach(count, i -> results.set(i, task.apply(i)));
        return IntStream.range(0, count).mapToObj(results::get).toList();
    }

    @Override
    public void close() {
        if (rest != null) {
            rest.close();
        }
        ready.clear();
        holdForRound(-roundBytes);
        seen.clear();
        room.close();
    }
}

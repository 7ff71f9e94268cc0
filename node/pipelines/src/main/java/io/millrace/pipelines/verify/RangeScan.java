package io.millrace.pipelines.verify;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.pipelines.source.SourceQueries;
import io.millrace.pipelines.verify.ScanCursor.Sweep;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/**
 * Reads a mirror and its source by ranges of keys, and finds the suspects (step 2 in {@code package-info}). If both order their keys alike, one sweep reads
 * the same range on both sides. Otherwise a sweep of the source's keys finds the missing rows, and a sweep of the mirror's rows the others. Each of those
 * looks up its keys on the other side. It belongs to the verification's thread.
 */
final class RangeScan {

    private static final int FIRST_ROWS = 64;
    private static final int MOST_ROWS = 50_000;
    private static final int RANGES_PER_TURN = 12;
    private static final long RANGE_BYTES = 16 << 20;

    /** @param suspects their keys */
    record Range(ScanCursor next, Block suspects, int readRows) {}

    /** @param last the key of the last row; empty if the source has no further rows */
    private record Fetched(SourceRows rows, Optional<List<byte[]>> last) {}

    private final TablePair pair;
    private final ComparedColumns columns;
    private final boolean hasSameOrder;
    private final int mostRows;
    private final boolean isUnpaced;
    private final Map<String, String> notes = new LinkedHashMap<>();
    /** The number of rows in the next range. It follows the size of the rows. */
    private int rowLimit;
    /** The same for whole rows, also while a sweep reads only keys. */
    private int wholeRowLimit;

    /** @param rowsPerSecond 0 for no limit. A range has no more rows than a second allows */
    RangeScan(TablePair pair, ComparedColumns columns, boolean hasSameOrder, long rowsPerSecond) {
        this.pair = pair;
        this.columns = columns;
        this.hasSameOrder = hasSameOrder;
        this.isUnpaced = rowsPerSecond == 0;
        this.mostRows = rowsPerSecond == 0 ? MOST_ROWS : (int) Math.min(MOST_ROWS, rowsPerSecond);
        this.rowLimit = Math.min(FIRST_ROWS, mostRows);
        this.wholeRowLimit = rowLimit;
    }

    Collection<String> notes() {
        return notes.values();
    }

    /** Returns how many whole rows fit in the memory of a range, as far as is known. */
    int wholeRowLimit() {
        return wholeRowLimit;
    }

    Range after(ScanCursor cursor) {
        Range range;
        try {
            range = pair.source()
                    .use(connection -> cursor.sweep() == Sweep.BY_MIRROR ? byMirror(connection, cursor)
                            : hasSameOrder ? onBothSides(connection, cursor) : bySource(connection, cursor));
        } catch (RowsTooLarge _) {
            rowLimit = Math.max(1, rowLimit / 4);
            return after(cursor);
        }
        if (range.next().sweep() == cursor.sweep() && range.next().key().equals(cursor.key())) {
            throw Undecided.warning("Several keys of the source are one key in the mirror's types.");
        }
        return range;
    }

    /** Without a limit of rate, it takes several ranges in one turn. The source then sends the next while this thread compares the present one. */
    private Range onBothSides(SourceConnection connection, ScanCursor start) {
        List<Block> suspects = new ArrayList<>();
        ScanCursor cursor = start;
        int readRows = 0;
        Fetched source = readAfter(connection, columns, start.lastKey(), rowLimit);
        while (true) {
            Optional<List<byte[]>> last = source.last();
            int limit = rowLimit;
            FutureTask<Fetched> next = new FutureTask<>(() -> readAfter(connection, columns, last, limit));
            boolean readsAhead = isUnpaced && last.isPresent() && suspects.size() + 1 < RANGES_PER_TURN
                    && suspects.stream().mapToLong(Block::rowCount).sum() < MOST_ROWS;
            if (readsAhead) {
                var _ = pair.node().context().threads().start("verify-ahead", next);
            }
            Range range = compare(source, cursor);
            suspects.add(range.suspects());
            readRows += range.readRows();
            boolean isCut = !range.next().key().equals(cursor.after(last, Sweep.DONE, 0).key());
            cursor = range.next();
            if (readsAhead) {
                source = await(next);
            }
            if (!readsAhead || isCut) {
                return new Range(cursor, Columns.concat(suspects), readRows);
            }
        }
    }

    /** Each statement of the source has a timeout. */
    private static Fetched await(Future<Fetched> read) {
        try {
            return read.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RetriableException("the verification was stopped", e);
        }
    }

    private Range compare(Fetched source, ScanCursor cursor) {
        int readRows = source.rows().block().rowCount();
        int limit = Math.max(rowLimit, readRows);
        Block stored = pair.stored().range(columns, cursor.lastKey(), source.last(), 2L * limit + 1);
        if (stored.rowCount() <= 2L * limit) {
            return new Range(cursor.after(source.last(), Sweep.DONE, readRows),
                    suspects(source.rows(), stored, readRows), readRows);
        }
        // The mirror has far more rows here than the source, so its own rows end the range. The next range reads the source's later rows again.
        Optional<List<byte[]>> last = pair.stored().boundAfter(columns, cursor.lastKey(), limit);
        int rowCount = last.map(key -> columns.countUpTo(source.rows().block(), key)).orElse(readRows);
        return new Range(cursor.after(last, Sweep.DONE, rowCount),
                suspects(source.rows(), pair.stored().range(columns, cursor.lastKey(), last, Long.MAX_VALUE), rowCount),
                readRows);
    }

    private Range bySource(SourceConnection connection, ScanCursor cursor) {
        Fetched source = readAfter(connection, columns.onlyKey(), cursor.lastKey(), rowLimit);
        Block keys = source.rows().block();
        Block stored = pair.stored().latest(columns.onlyKey(), keys);
        int[] matches = columns.match(keys, stored);
        rowLimit = source.last().isEmpty() ? wholeRowLimit : limitAfter(keys.rowCount(), keys.sizeBytes());
        return new Range(cursor.after(source.last(), Sweep.BY_MIRROR, 0), columns.keysOf(keys,
                IntStream.range(0, matches.length)
                        .filter(row -> matches[row] < 0 || RowPairs.isDeleted(stored, matches[row]))
                        .toArray()),
                keys.rowCount());
    }

    private Range byMirror(SourceConnection connection, ScanCursor cursor) {
        Optional<List<byte[]>> last = pair.stored().boundAfter(columns, cursor.lastKey(), rowLimit);
        Block stored = pair.stored().range(columns, cursor.lastKey(), last, Long.MAX_VALUE);
        SourceRows source = pair.lookUp(connection, columns, stored);
        int[] matches = columns.match(source.block(), stored);
        BitSet equal = equalStoredRows(source, stored, matches, new BitSet());
        return new Range(cursor.after(last, Sweep.DONE, source.block().rowCount()),
                columns.keysOf(stored, unset(equal, stored.rowCount())), stored.rowCount());
    }

    /** It uses no field that changes, so another thread may call it. */
    private Fetched readAfter(SourceConnection connection, ComparedColumns wanted, Optional<List<byte[]>> after,
            int limit) {
        SourceRows rows = pair.newRows(wanted, limit, RANGE_BYTES);
        connection.read(
                new SourceQueries(connection, pair.table(), columns.sourceKey()).after(wanted.source(), after, limit),
                wanted.source(), rows);
        int rowCount = rows.block().rowCount();
        return new Fetched(rows, rowCount < limit && !rows.isFull() ? Optional.empty()
                : Optional.of(columns.textOf(rows.block(), rowCount - 1)));
    }

    /** Returns the keys that the first rows of the source and the stored rows do not have alike. */
    private Block suspects(SourceRows source, Block stored, int rowCount) {
        int[] matches = columns.match(source.block(), stored);
        BitSet unmatched = new BitSet();
        BitSet equal = equalStoredRows(source, stored, matches, unmatched);
        return Columns.concat(List.of(columns.keysOf(source.block(), unmatched.get(0, rowCount).stream().toArray()),
                columns.keysOf(stored, unset(equal, stored.rowCount()))));
    }

    /** Returns the stored rows that equal the source's, and sets in {@code unmatched} the source's rows that have none. */
    private BitSet equalStoredRows(SourceRows source, Block stored, int[] matches, BitSet unmatched) {
        BitSet differing = new BitSet();
        for (int column = columns.keyCount(); column < columns.source().size(); column++) {
            differing.or(source.differing(column, stored, matches));
        }
        BitSet equal = new BitSet(stored.rowCount());
        for (int row = 0; row < matches.length; row++) {
            if (matches[row] < 0) {
                unmatched.set(row);
            } else if (!differing.get(row)) {
                equal.set(matches[row]);
            }
        }
        source.noteUnsendable(notes);
        rowLimit = limitAfter(Math.max(matches.length, stored.rowCount()),
                Math.max(source.block().sizeBytes(), stored.sizeBytes()));
        wholeRowLimit = rowLimit;
        return equal;
    }

    private static int[] unset(BitSet rows, int rowCount) {
        BitSet others = (BitSet) rows.clone();
        others.flip(0, rowCount);
        return others.stream().toArray();
    }

    /** A range grows slowly, and aims at half of its limit of bytes, so that larger rows seldom reach that limit. */
    private int limitAfter(int rowCount, long sizeBytes) {
        return rowCount == 0 ? rowLimit
                : Math.clamp(Math.min(8L * rowLimit, RANGE_BYTES / 2 * rowCount / Math.max(1, sizeBytes)), 1, mostRows);
    }
}

package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.SlotValues;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.order.RowWeight;
import io.millrace.sql.plan.JoinNode;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A batch of the stream, and for each of its rows the <i>candidates</i>: the rows of a table with the same key, or those of them that
 * {@link Alternatives} find. One thread cuts it into pieces.
 */
final class Probe {
    /** The count of a row that gives nothing, not even as one without a match. */
    private static final int SKIPPED = -1;

    private final JoinTable table;
    private final JoinShape shape;
    private final Batch batch;
    private final int[] places;
    private final int[] counts;
    private final Alternatives.@Nullable Candidates narrowed;
    private final int mostPairs;
    private boolean emitsUnmatched;
    /** Where rows that have matched are noted, under its lock. */
    private @Nullable BitSet matched;
    private int nextRow;
    private int nextCandidate;

    /** Rows of the stream and of the table. Rows of the stream ascend. */
    private static final class Pairs {
        final int[] streamRows;
        final int[] tableRows;
        int count;

        Pairs(int capacity) {
            streamRows = new int[capacity];
            tableRows = new int[capacity];
        }

        void add(int streamRow, int tableRow) {
            streamRows[count] = streamRow;
            tableRows[count++] = tableRow;
        }
    }

    Probe(JoinTable table, Batch batch) {
        this.table = table;
        this.shape = table.shape();
        this.batch = batch;
        this.counts = new int[Allowance.arrayLength(batch.rowCount(), 4)];
        this.places = table.find(batch, counts);
        this.narrowed = table.narrow(batch, counts);
        this.mostPairs = Piece.mostRows(RowWeight.of(batch) / Math.max(1, batch.rowCount()) + table.bytesPerRow());
        this.emitsUnmatched = shape.kind().keepsUnmatched();
        if (shape.stopsAtFirstMatch() && shape.pairCondition() == null && table.maxRowsOfKey() > 1) {
            Arrays.setAll(counts, row -> Math.min(counts[row], 1));
        }
    }

    long sizeBytes() {
        return batch.sizeBytes() + 8L * counts.length + (narrowed == null ? 0 : narrowed.sizeBytes());
    }

    /** For INNER_ANY, in the order of the stream: only the first row of each key keeps its match. */
    void takeKeys() {
        for (int row = 0; row < counts.length; row++) {
            if (counts[row] > 0 && !table.take(places[row])) {
                counts[row] = 0;
            }
        }
    }

    /**
     * For a batch that meets several tables.
     *
     * @param rows those that have matched an earlier table; the pieces add to them
     * @param isLast whether this is the empty table at the end, which gives the rows without a match
     */
    void shareMatches(BitSet rows, boolean isLast) {
        if (isLast || shape.stopsAtFirstMatch()) {
            rows.stream().forEach(row -> counts[row] = SKIPPED);
        }
        matched = rows;
        emitsUnmatched &= isLast;
    }

    /** Null at the end. */
    @Nullable
    Piece nextPiece() {
        int from = nextRow;
        if (from == counts.length) {
            return null;
        }
        if (counts[from] > mostPairs) {
            return nextPieceOfOneRow();
        }
        int end = from;
        int pairCount = 0;
        while (end < counts.length && counts[end] <= mostPairs - pairCount && pairCount < mostPairs) {
            pairCount += Math.max(1, counts[end++]);
        }
        nextRow = end;
        int capacity = pairCount;
        int endRow = end;
        return () -> output(ofRows(from, endRow, capacity));
    }

    private Piece nextPieceOfOneRow() {
        int row = nextRow;
        int from = nextCandidate;
        if (shape.stopsAtFirstMatch()) {
            nextRow++;
            return () -> output(decided(firstMatch(row, counts[row]), row, row + 1));
        }
        int end = from + Math.min(mostPairs, counts[row] - from);
        boolean isLast = end == counts[row];
        nextCandidate = isLast ? 0 : end;
        nextRow += isLast ? 1 : 0;
        return () -> {
            Pairs passed = passing(candidates(row, from, end));
            // Pieces are independent, so the last one tests the earlier pairs again.
            boolean isUnmatched = isLast && emitsUnmatched && passed.count == 0 && firstMatch(row, from).count == 0;
            return output(decided(passed, row, isUnmatched || passed.count > 0 ? row + 1 : row));
        };
    }

    private Pairs ofRows(int fromRow, int endRowExclusive, int capacity) {
        // Without a condition every candidate matches, so one loop does it all.
        boolean isPlain = shape.pairCondition() == null && shape.kind() != JoinNode.Kind.LEFT_ANTI;
        boolean addsUnmatched = isPlain && emitsUnmatched;
        Pairs pairs = new Pairs(capacity);
        int count = 0;
        for (int row = fromRow; row < endRowExclusive; row++) {
            int candidateCount = counts[row];
            if (narrowed != null && candidateCount > 0 && narrowed.has(row)) {
                for (int tableRow : narrowed.copyRows(row, 0, candidateCount, candidateCount)) {
                    pairs.streamRows[count] = row;
                    pairs.tableRows[count++] = tableRow;
                }
                continue;
            }
            if (candidateCount > 0 || addsUnmatched) {
                pairs.streamRows[count] = row;
                pairs.tableRows[count++] = candidateCount > 0 ? table.rowAt(places[row]) : table.defaultsRow();
            }
            for (int i = 1; i < candidateCount; i++) {
                pairs.streamRows[count] = row;
                pairs.tableRows[count++] = table.rowAt(places[row] + i);
            }
        }
        pairs.count = count;
        if (isPlain) {
            mark(pairs);
            return pairs;
        }
        return decided(passing(pairs), fromRow, endRowExclusive);
    }

    private Pairs candidates(int row, int from, int endExclusive) {
        Pairs pairs = new Pairs(endExclusive - from);
        if (narrowed != null && narrowed.has(row)) {
            Arrays.stream(narrowed.copyRows(row, from, endExclusive, counts[row]))
                    .forEach(each -> pairs.add(row, each));
            return pairs;
        }
        for (int i = from; i < endExclusive; i++) {
            pairs.add(row, table.rowAt(places[row] + i));
        }
        return pairs;
    }

    /** Pairs that begin with the first match among the row's first candidates; none if there is none. */
    private Pairs firstMatch(int row, int candidateCount) {
        Pairs passed = new Pairs(0);
        for (long from = 0; from < candidateCount && passed.count == 0; from += mostPairs) {
            Pairs some = candidates(row, (int) from, (int) Math.min(candidateCount, from + mostPairs));
            passed = Allowance.leaving(_ -> 0, () -> passing(some));
        }
        return passed;
    }

    /** Removes the pairs that fail the condition. */
    private Pairs passing(Pairs pairs) {
        Bound condition = shape.pairCondition();
        if (condition == null || pairs.count == 0) {
            return pairs;
        }
        int count = pairs.count;
        IntFunction<Column> columns = columns(pairs);
        Evaluator both = new Evaluator(
                new SlotValues(count, slot -> columns.apply(shape.layout().positionOf(slot.id()))));
        byte[] truths = LogicFunctions.truths(both.evaluate(condition), condition.type(), count);
        pairs.count = 0;
        for (int i = 0; i < count; i++) {
            if (truths[i] == 1) {
                pairs.add(pairs.streamRows[i], pairs.tableRows[i]);
            }
        }
        return pairs;
    }

    /** What the kind of join makes of the matches of these rows. */
    private Pairs decided(Pairs matches, int fromRow, int endRowExclusive) {
        mark(matches);
        boolean isAnti = shape.kind() == JoinNode.Kind.LEFT_ANTI;
        boolean isFirstOnly = shape.stopsAtFirstMatch();
        Pairs out = new Pairs(matches.count + endRowExclusive - fromRow);
        int at = 0;
        for (int row = fromRow; row < endRowExclusive; row++) {
            int first = at;
            for (; at < matches.count && matches.streamRows[at] == row; at++) {
                if (!isAnti && (at == first || !isFirstOnly)) {
                    out.add(row, matches.tableRows[at]);
                }
            }
            if (at == first && emitsUnmatched && counts[row] != SKIPPED) {
                out.add(row, table.defaultsRow());
            }
        }
        return out;
    }

    private void mark(Pairs matches) {
        if (shape.kind() == JoinNode.Kind.FULL) {
            table.markMatched(matches.tableRows, matches.count);
        }
        BitSet rows = matched;
        if (rows != null) {
            synchronized (rows) {
                Arrays.stream(matches.streamRows, 0, matches.count).forEach(rows::set);
            }
        }
    }

    private Batch output(Pairs pairs) {
        return shape.output(columns(pairs), pairs.count);
    }

    private IntFunction<Column> columns(Pairs pairs) {
        int count = pairs.count;
        UnaryOperator<Column> ofStream = isWholeBatch(pairs) ? column -> column
                : column -> column.gather(pairs.streamRows, count);
        return shape.columns(batch, ofStream, table.rows(), column -> column.gather(pairs.tableRows, count),
                k -> ofStream.apply(shape.stream().keys(batch)[k]));
    }

    /** Often each row has exactly one match. */
    private boolean isWholeBatch(Pairs pairs) {
        int row = 0;
        while (row < pairs.count && pairs.streamRows[row] == row) {
            row++;
        }
        return row == pairs.count && row == batch.rowCount();
    }
}

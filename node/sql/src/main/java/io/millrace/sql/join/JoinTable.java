package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.table.Workers;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.type.RowComparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rows of the build side, by key. Each row has a <i>place</i>, and those of one key have places in a run. Any thread may probe it. */
final class JoinTable {
    /** An entry of an index that is half full, and the numbers and places of a row. */
    private static final int BYTES_PER_ROW = 40;
    /** Up to so many rows of a key, trying them all is as quick as looking up alternatives. */
    private static final int FEW_ROWS = 8;

    private final JoinShape shape;
    private final IndexedRows held;
    /** By row for FULL, where threads only set them. By place for INNER_ANY, where the query's thread owns them. */
    private final boolean[] used;
    private final @Nullable Alternatives alternatives;

    JoinTable(JoinShape shape, IndexedRows held, Workers workers) {
        this.shape = shape;
        this.held = held;
        alternatives = held.maxRowsOfKey() <= FEW_ROWS || shape.alternatives().isEmpty() ? null
                : Alternatives.of(shape, rows().slice(0, held.rowCount()), workers);
        used = new boolean[Allowance.arrayLength(
                shape.kind() == JoinNode.Kind.FULL || shape.kind() == JoinNode.Kind.INNER_ANY ? rows().rowCount() : 0,
                1)];
    }

    /** About the most that a table needs while it is built. Columns are copied once, and keys once more. */
    static long estimatedBytes(long rowCount, long rowsBytes) {
        return rowCount * BYTES_PER_ROW + rowsBytes * 2;
    }

    long sizeBytes() {
        return held.sizeBytes() + used.length
                + (alternatives == null ? 0 : alternatives.sizeBytes());
    }

    JoinShape shape() {
        return shape;
    }

    Batch rows() {
        return held.rows();
    }

    long bytesPerRow() {
        return held.bytesPerRow();
    }

    int maxRowsOfKey() {
        return held.maxRowsOfKey();
    }

    int defaultsRow() {
        return held.rowCount();
    }

    int rowAt(int place) {
        Buckets byKey = held.byKey();
        return byKey == null ? place : byKey.rows()[place];
    }

    /** Returns for each row of the stream its first place, and writes how many it has. */
    int[] find(Batch batch, int[] counts) {
        int[] places = held.keys().find(shape.stream().keys(batch), batch.rowCount());
        Buckets buckets = held.byKey();
        for (int row = 0; row < places.length; row++) {
            int key = places[row];
            if (key >= 0) {
                counts[row] = buckets == null ? 1 : buckets.size(key);
                places[row] = buckets == null ? key : buckets.start(key);
            }
        }
        AsofCondition asof = shape.asof();
        if (asof != null && buckets != null) {
            Column wanted = shape.stream().asofValues(batch);
            RowComparator order = ClosestRows.order(asof, shape.held().asofValues(rows()), wanted);
            for (int row = 0; row < places.length; row++) {
                int before = Cells.isNullOrNan(wanted, row) ? 0
                        : ClosestRows.countBefore(buckets.rows(), places[row], counts[row], order, row,
                                asof.isStrict());
                places[row] += before - 1;
                counts[row] = Math.min(before, 1);
            }
        }
        return places;
    }

    /** After {@link #find}; see {@link Alternatives#find}. Null if all rows keep the candidates of their keys. */
    Alternatives.@Nullable Candidates narrow(Batch batch, int[] counts) {
        return alternatives == null ? null : alternatives.find(batch, counts);
    }

    /** For INNER_ANY: true for the first caller with the first place of a key. */
    boolean take(int place) {
        boolean isFree = !used[place];
        used[place] = true;
        return isFree;
    }

    /** For FULL. */
    void markMatched(int[] matchedRows, int count) {
        for (int i = 0; i < count; i++) {
            used[matchedRows[i]] = true;
        }
    }

    /** For FULL, when all probes have ended: the rows without a match, some for each task. */
    List<Piece> unmatched() {
        int rowCount = held.rowCount();
        int step = Piece.mostRows(bytesPerRow());
        return IntStream.range(0, Math.ceilDiv(rowCount, step))
                .<Piece> mapToObj(i -> () -> unmatched(i * step, (int) Math.min(rowCount, (i + 1L) * step)))
                .toList();
    }

    private Batch unmatched(int fromRow, int endRowExclusive) {
        int[] picked = IntStream.range(fromRow, endRowExclusive).filter(row -> !used[row]).toArray();
        int[] zeros = new int[picked.length];
        Column[] heldKeys = shape.held().keys(rows());
        return shape.output(
                shape.columns(shape.stream().defaults(), column -> column.gather(zeros, zeros.length), rows(),
                        column -> column.gather(picked, picked.length), k -> heldKeys[k].gather(picked, picked.length)),
                picked.length);
    }
}

package io.millrace.sql.operator;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link JoinNode}: one side held in memory by key, the other streaming by. However many rows match, they come in batches of
 * bounded size. Owned by the thread that runs the query.
 */
final class HashJoin implements Operator {
    private static final int BATCH_ROWS = 65_536;
    /** Rows of long texts come in smaller batches. */
    private static final long BATCH_BYTES = 32 << 20;
    private static final int NEW_ROW = -2;

    private final Run run;
    private final PlanNode heldNode;
    private final PlanNode streamNode;
    private final List<Bound> streamKeys;
    private final List<Bound> heldKeys;
    private final JoinNode.Kind kind;
    private final JoinNode node;
    private final List<DataType> streamTypes;
    private final @Nullable PairFilter pairFilter;

    private @Nullable Batch held;
    private final HeldRows heldRows;
    private final KeyIndex index;
    private int[] firstOfKey = new int[0];
    private int[] nextOfRow = new int[0];
    private boolean[] matched = new boolean[0];
    private boolean[] keyTaken = new boolean[0];
    private @Nullable ClosestRows closest;
    private long heldBytes;

    private Operator stream;
    private @Nullable Batch current; // of the stream
    private List<Column> currentKeyColumns = List.of();
    private int[] currentKeys = new int[0];
    private int[] currentClosest = new int[0];
    private int row; // of the current batch
    private int match = NEW_ROW; // of the held side, the next for the row
    private boolean ended;
    private int unmatchedFrom;

    HashJoin(JoinNode node, Run run) {
        boolean swapped = node.kind().isSwapped();
        this.streamNode = swapped ? node.right() : node.left();
        this.run = run;
        this.heldNode = swapped ? node.left() : node.right();
        this.stream = Operator.open(streamNode, run);
        this.streamTypes = streamNode.layout().slots().stream().map(Bound.Slot::type).toList();
        this.streamKeys = swapped ? node.rightKeys() : node.leftKeys();
        this.heldKeys = swapped ? node.leftKeys() : node.rightKeys();
        this.kind = node.kind().fromStream();
        this.node = node;
        Bound condition = node.pairCondition();
        this.pairFilter = condition == null ? null : new PairFilter(condition, kind);
        this.heldRows = new HeldRows(heldNode.layout(), run.allowance());
        this.index = new KeyIndex(heldKeys.stream().map(Bound::type).toList());
    }

    private Batch load() {
        SizeLimit limit = SizeLimit.of(SizeLimit.Kind.JOIN, run.context());
        try (Operator source = Operator.open(heldNode, run)) {
            Batch batch;
            while ((batch = source.next()) != null) {
                heldRows.add(batch);
                if (!limit.allows(heldRows.rowCount(), heldRows.sizeBytes())) {
                    break;
                }
            }
        }
        Batch all = heldRows.join();
        int n = all.rowCount();
        hold(9L * n);
        matched = new boolean[n];
        nextOfRow = new int[n];
        int[] numbers = kind == JoinNode.Kind.CROSS ? new int[n]
                : keyNumbers(evaluate(heldKeys, all), heldKeys, n, true);
        hold(9L * n + index.sizeBytes() + 5L * index.size());
        if (node.asof() != null) {
            closest = new ClosestRows(node.asof(), all, numbers);
            hold(heldBytes + closest.sizeBytes());
            return all;
        }
        firstOfKey = new int[Math.max(1, index.size())];
        keyTaken = new boolean[firstOfKey.length];
        Arrays.fill(firstOfKey, -1);
        // From the end, so that each key's rows are chained in their order.
        for (int r = n - 1; r >= 0; r--) {
            if (numbers[r] >= 0) {
                nextOfRow[r] = firstOfKey[numbers[r]];
                firstOfKey[numbers[r]] = r;
            }
        }
        return all;
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    /** Key numbers per row; -1 for a key that is not there, or has a NULL in it, which equals nothing. */
    private int[] keyNumbers(List<Column> columns, List<Bound> keys, int rowCount, boolean add) {
        Column[] values = columns.toArray(Column[]::new);
        int[] numbers = add ? index.add(values, rowCount) : index.find(values, rowCount);
        for (int k = 0; k < values.length; k++) {
            if (keys.get(k).type().isNullable()) {
                for (int r = 0; r < rowCount; r++) {
                    numbers[r] = values[k].isNull(r) ? -1 : numbers[r];
                }
            }
        }
        return numbers;
    }

    private static List<Column> evaluate(List<Bound> keys, Batch batch) {
        Evaluator evaluator = new Evaluator(batch);
        return keys.stream().map(evaluator::evaluate).toList();
    }

    @Override
    public @Nullable Batch next() {
        Batch right = held;
        if (right == null) {
            right = load();
            held = right;
        }
        while (!ended) {
            Batch batch = current;
            if (batch == null) {
                batch = stream.next();
                if (batch == null) {
                    ended = true;
                    break;
                }
                currentKeyColumns = evaluate(streamKeys, batch);
                currentKeys = kind == JoinNode.Kind.CROSS ? new int[batch.rowCount()]
                        : keyNumbers(currentKeyColumns, streamKeys, batch.rowCount(), false);
                if (closest != null) {
                    currentClosest = closest.find(batch, currentKeys);
                }
                row = 0;
                match = NEW_ROW;
                current = batch;
            } else {
                run.allowance().nextBatch();
            }
            Batch joined = join(batch, right);
            if (row == batch.rowCount()) {
                current = null;
            }
            if (joined.rowCount() > 0) {
                return joined;
            }
        }
        return kind == JoinNode.Kind.FULL ? unmatched(right) : null;
    }

    /** The matches of some more rows of the batch. */
    private Batch join(Batch batch, Batch right) {
        int most = mostRows(batch, right);
        int[] streamRows = new int[Math.min(most, batch.rowCount() - row)];
        int[] matches = new int[streamRows.length];
        int count = 0;
        while (row < batch.rowCount() && count < most) {
            if (match == NEW_ROW) {
                match = firstMatch(currentKeys[row]);
                if (match == NEW_ROW) {
                    row++;
                    continue;
                }
            }
            if (count == streamRows.length) {
                int length = Math.min(most, count * 2);
                streamRows = Arrays.copyOf(streamRows, length);
                matches = Arrays.copyOf(matches, length);
            }
            streamRows[count] = row;
            matches[count++] = match;
            if (match >= 0) {
                matched[match] |= pairFilter == null;
                match = isAny() && pairFilter == null ? -1 : nextOfRow[match];
            }
            if (match < 0) {
                row++;
                match = NEW_ROW;
            }
        }
        if (pairFilter != null && count > 0) {
            Batch pairs = joined(batch, right, streamRows, matches, count);
            count = pairFilter.keep(pairs, streamRows, matches, matched, match == NEW_ROW);
        }
        return joined(batch, right, streamRows, matches, count);
    }

    private static int mostRows(Batch batch, Batch right) {
        long rowBytes = bytesPerRow(batch) + bytesPerRow(right);
        return (int) Math.clamp(BATCH_BYTES / Math.max(1, rowBytes), 1L, BATCH_ROWS);
    }

    private static long bytesPerRow(Batch batch) {
        return batch.columns().stream().mapToLong(Column::sizeBytes).sum() / Math.max(1, batch.rowCount());
    }

    private boolean isAny() {
        return kind == JoinNode.Kind.LEFT_ANY || kind == JoinNode.Kind.LEFT_SEMI || kind == JoinNode.Kind.INNER_ANY;
    }

    /** The first row of the held side for a key, -1 for a row that comes out without a match, NEW_ROW for one that does not. */
    private int firstMatch(int key) {
        int first = key < 0 ? -1 : closest != null ? currentClosest[row] : firstOfKey[key];
        if (first >= 0 && kind == JoinNode.Kind.INNER_ANY) {
            first = keyTaken[key] ? -1 : first;
            keyTaken[key] = true;
        }
        boolean refused = first >= 0 && kind == JoinNode.Kind.LEFT_ANTI && pairFilter == null;
        return first < 0 && !kind.keepsUnmatched() || refused ? NEW_ROW : first;
    }

    private Batch joined(Batch batch, Batch right, int[] streamRows, int[] matches, int count) {
        List<Column> streamed = batch.columns().stream().map(c -> c.gather(streamRows, count)).toList();
        List<Column> keys = currentKeyColumns.stream().map(k -> k.gather(streamRows, count)).toList();
        List<Column> others = new ArrayList<>();
        for (int c = 0; c < right.columns().size(); c++) {
            others.add(gather(right.columns().get(c), right.layout().slots().get(c).type(), matches, count));
        }
        return output(streamed, others, keys, count);
    }

    /** Rows of a column, the type's default for row -1. */
    private static Column gather(Column column, DataType type, int[] rows, int count) {
        boolean gaps = false;
        for (int i = 0; i < count; i++) {
            gaps |= rows[i] < 0;
        }
        if (!gaps) {
            return column.gather(rows, count);
        }
        Column full = Columns.full(column);
        ColumnBuilder out = type.newBuilder(count);
        for (int i = 0; i < count; i++) {
            if (rows[i] < 0) {
                out.appendDefault();
            } else {
                out.appendFrom(full, rows[i]);
            }
        }
        return out.build();
    }

    /** Some more rows of the held side that met no row of the stream; null at the end. */
    private @Nullable Batch unmatched(Batch right) {
        run.allowance().nextBatch();
        int[] rows = new int[Math.min(BATCH_ROWS, right.rowCount())];
        int n = 0;
        for (; unmatchedFrom < right.rowCount() && n < rows.length; unmatchedFrom++) {
            if (!matched[unmatchedFrom]) {
                rows[n++] = unmatchedFrom;
            }
        }
        if (n == 0) {
            return null;
        }
        int count = n;
        List<Column> streamed = streamTypes.stream()
                .<Column> map(t -> Columns.full(Columns.defaults(t, count)))
                .toList();
        Batch some = right.gather(rows, count);
        return output(streamed, some.columns(), evaluate(heldKeys, some), count);
    }

    @Override
    public void close() {
        release();
        closeStream();
    }

    void closeStream() {
        stream.close();
    }

    /** After {@link #closeStream}: joins the stream anew with the rows that are held. Not for FULL and INNER_ANY, which mark them. */
    HashJoin restarted() {
        stream = Operator.open(streamNode, run);
        current = null;
        ended = false;
        return this;
    }

    /** Gives the memory back. */
    void release() {
        held = null;
        closest = null;
        current = null;
        heldRows.clear();
        hold(0);
    }

    /** Puts the columns of both sides in the layout's order. */
    private Batch output(List<Column> streamed, List<Column> held,
            List<Column> keys, int rowCount) {
        List<Column> all = new ArrayList<>(node.kind().isSwapped() ? held : streamed);
        all.addAll(node.kind().isSwapped() ? streamed : held);
        all.addAll(keys.subList(0, node.layout().size() - all.size()));
        return new Batch(node.layout(), all, rowCount);
    }
}

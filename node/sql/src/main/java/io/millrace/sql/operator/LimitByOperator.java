package io.millrace.sql.operator;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.column.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Counts rows per key and keeps those within the limit. */
final class LimitByOperator implements Operator {
    private final LimitByNode node;
    private final Run run;
    private final Operator source;
    private final KeyIndex index;
    private final SizeLimit most;
    private long[] counts = new long[64];
    private long heldBytes;
    private boolean isEnough;

    LimitByOperator(LimitByNode node, Run run) {
        this.node = node;
        this.run = run;
        this.source = Operator.open(node.input(), run);
        this.index = new KeyIndex(node.keys().stream().map(Bound.Slot::type).toList());
        this.most = SizeLimit.of(SizeLimit.Kind.DISTINCT, run.context());
    }

    @Override
    public @Nullable Batch next() {
        Batch batch;
        while (!isEnough && (batch = source.next()) != null) {
            Batch kept = keep(batch);
            hold(index.sizeBytes() + 8L * counts.length);
            isEnough = isDistinct() && !most.allows(index.size(), heldBytes);
            if (kept.rowCount() > 0) {
                return kept;
            }
        }
        return null;
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    private Batch keep(Batch batch) {
        Column[] columns = node.keys().stream().map(k -> batch.column(k.id())).toArray(Column[]::new);
        int[] numbers = index.add(columns, batch.rowCount());
        if (index.size() > counts.length) {
            counts = Arrays.copyOf(counts, Math.max(index.size(), counts.length * 2));
        }
        int[] rows = new int[batch.rowCount()];
        int n = 0;
        for (int i = 0; i < rows.length; i++) {
            long place = counts[numbers[i]]++;
            if (place >= node.offset() && place - node.offset() < node.limit()) {
                rows[n++] = i;
            }
        }
        return n == rows.length ? batch : batch.gather(rows, n);
    }

    @Override
    public void close() {
        hold(0);
        source.close();
    }

    private boolean isDistinct() {
        return node.limit() == 1 && node.offset() == 0;
    }
}

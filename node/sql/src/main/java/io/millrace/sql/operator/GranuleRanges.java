package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.values.allowance.Allowance;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs of granules, which {@link GranuleSteps} reads inside the tasks. */
final class GranuleRanges implements RowRanges {
    private final GranuleSteps steps;
    private final Layout layout;
    private final Sizing sizing;
    private final QueryContext context;
    private final ReadLimits limits;
    private int nextGranule;

    /** Takes ownership of the granules. */
    GranuleRanges(GranuleSteps steps, Layout layout, Sizing sizing, QueryContext context) {
        this.steps = steps;
        this.layout = layout;
        this.sizing = sizing;
        this.context = context;
        this.limits = new ReadLimits(context);
    }

    @Override
    public @Nullable RowRange next() {
        Granules granules = steps.granules();
        boolean isTimeUp = context.allowance().isTimeUp();
        context.allowance().nextBatch(); // checked afterwards, so that a timeout is not mistaken for the end of the input
        int from = nextGranule;
        if (isTimeUp || from == granules.count() || (from > 0 && !limits.allowMore())) {
            return null;
        }
        long rowCount = 0;
        long sizeBytes = 0;
        while (nextGranule < granules.count() && rowCount < sizing.scannedRows() && sizeBytes < FULL_BYTES) {
            rowCount += granules.rowCount(nextGranule);
            sizeBytes += granules.estimatedBytes(nextGranule++);
        }
        int end = nextGranule;
        AtomicBoolean isCounted = new AtomicBoolean();
        return new RowRange(0, action -> read(from, end, action, isCounted));
    }

    private void read(int from, int endExclusive, Consumer<Batch> action, AtomicBoolean isCounted) {
        long rowCount = 0;
        long readBytes = 0;
        for (int at = from; at < endExclusive; at++) {
            int granule = at;
            rowCount += steps.granules().rowCount(granule);
            readBytes += Allowance.leaving(_ -> 0, () -> readOne(granule, action));
        }
        if (!isCounted.getAndSet(true)) {
            context.addRead(rowCount, readBytes);
        }
    }

    /** Returns the bytes that were read. */
    private long readOne(int granule, Consumer<Batch> action) {
        var piece = steps.apply(granule, layout.slots(), null, sizing.keepsCodes());
        if (piece.rowCount() > 0) {
            action.accept(new Batch(layout, piece.columns(), piece.rowCount()));
        }
        return piece.readBytes();
    }

    @Override
    public void close() {
        steps.granules().close();
    }
}

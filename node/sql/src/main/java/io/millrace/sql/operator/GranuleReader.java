package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.Workers;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link GranuleSteps} over granules in a given order, ahead of time on any thread, and counts what they read. Owned by the thread
 * that runs the query.
 */
final class GranuleReader implements AutoCloseable {
    /** More work on the rows of a granule, inside its task. Pure. */
    interface Step {
        Step NONE = (_, rows) -> Optional.of(rows);

        /** @param rows at least one */
        Optional<Batch> apply(int granule, Batch rows);
    }

    /** @param passedCount the rows that passed the filters */
    record Read(int granule, Optional<Batch> rows, int passedCount, long readBytes) {
        long sizeBytes() {
            return rows.map(Batch::sizeBytes).orElse(0L);
        }
    }

    private final GranuleSteps steps;
    private final QueryContext context;
    private final ReadLimits limits;
    private final Workers.Results<Read> results;
    private boolean isEnough;

    GranuleReader(GranuleSteps steps, Layout layout, int[] order, Step step, QueryContext context) {
        this.steps = steps;
        this.context = context;
        this.limits = new ReadLimits(context);
        PrimitiveIterator.OfInt left = IntStream.of(order).iterator();
        Supplier<@Nullable Supplier<Read>> tasks = () -> left.hasNext() ? new Task(steps, layout, left.nextInt(), step)
                : null;
        this.results = steps.isLookup() ? context.workers().inOrder(1, tasks, Read::sizeBytes)
                : context.workers().inOrder(tasks, Read::sizeBytes);
    }

    private record Task(GranuleSteps steps, Layout layout, int granule, Step step) implements Workers.PureTask<Read> {
        @Override
        public long inputBytes() {
            return steps.granules().estimatedBytes(granule);
        }

        @Override
        public Read get() {
            GranuleSteps.Piece piece = steps.apply(granule, layout.slots(), null);
            return new Read(granule,
                    piece.rowCount() == 0 ? Optional.empty()
                            : step.apply(granule, new Batch(layout, piece.columns(), piece.rowCount())),
                    piece.rowCount(), piece.readBytes());
        }
    }

    /** Null at the end, which a limit of rows or time may bring early. */
    @Nullable
    Read next() {
        isEnough |= context.allowance().isTimeUp();
        context.allowance().nextBatch(); // checked afterwards, so that a timeout is not mistaken for the end of the input
        Read read = isEnough ? null : results.next();
        if (read != null) {
            context.addRead(steps.granules().rowCount(read.granule()), read.readBytes());
            isEnough = !limits.allowMore();
        }
        return read;
    }

    /** Whether the query shall go on with the rows that it has. */
    boolean isEnough() {
        return isEnough;
    }

    /** Leaves the granules open. When this returns, no other thread reads them. */
    @Override
    public void close() {
        results.close();
    }
}

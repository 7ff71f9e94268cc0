package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadAhead;
import io.millrace.sql.table.ReadAhead.Piece;
import io.millrace.sql.table.ReadLimits;
import io.millrace.values.type.ColumnShapes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs {@link GranuleSteps} over granules, and counts what they read. */
final class GranuleOperator implements Operator {
    private final Granules granules;
    private final Layout layout;
    private final QueryContext context;
    private final ReadLimits limits;
    private final ReadAhead.Pieces pieces;
    private boolean isEnough;

    GranuleOperator(GranuleSteps steps, Layout layout, int[] order, QueryContext context) {
        this.granules = steps.granules();
        this.layout = layout;
        this.context = context;
        this.limits = new ReadLimits(context);
        this.pieces = context.readAhead()
                .open(granules, order, granule -> steps.apply(granule, layout.slots(), null), context);
    }

    /** Empty if the plan is not one for {@link GranuleSteps}. */
    static Optional<Operator> open(PlanNode plan, Run run) {
        return GranuleSteps.open(plan, run.context()).map(steps -> over(steps, plan.layout(), run));
    }

    static Operator over(GranuleSteps steps, Layout layout, Run run) {
        return new GranuleOperator(steps, layout, ColumnShapes.sequence(steps.granules().count()), run.context());
    }

    @Override
    public @Nullable Batch next() {
        Piece piece = nextPiece();
        return piece == null ? null : new Batch(layout, piece.columns(), piece.rowCount());
    }

    /** The next one that has rows, or null at the end. */
    @Nullable
    Piece nextPiece() {
        while (true) {
            boolean isTimeUp = context.allowance().isTimeUp();
            context.allowance().nextBatch(); // after that, so that a timeout cannot pass for the end
            Piece piece = isEnough || isTimeUp ? null : pieces.next();
            if (piece == null) {
                return null;
            }
            context.addRead(granules.rowCount(piece.granule()), piece.readBytes());
            isEnough = !limits.allowMore();
            if (piece.rowCount() > 0) {
                return piece;
            }
        }
    }

    /** Gives no more rows, but leaves the granules open. */
    void stop() {
        pieces.close();
    }

    @Override
    public void close() {
        stop();
        granules.close();
    }
}

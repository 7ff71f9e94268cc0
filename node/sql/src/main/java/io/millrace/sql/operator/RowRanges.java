package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.table.ReadLimits;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a plan as tasks for any thread. The data alone decides where a range ends. A scan is read inside the tasks; other
 * operators are pulled by {@link #next}. Filters and projections above either run inside the tasks. Owned by the thread that runs the
 * query.
 */
interface RowRanges extends AutoCloseable {
    /** A range ends with the batch that brings it to this many rows, before filters. */
    int FULL_ROWS = 65_536;
    /** Or to this many bytes. */
    long FULL_BYTES = 4 << 20;

    /**
     * @param scannedRows in place of {@link #FULL_ROWS} for a scan
     * @param pulledRows the same for other operators
     * @param keepsCodes whether strings may come as codes into a dictionary, although their type has none
     */
    record Sizing(int scannedRows, int pulledRows, boolean keepsCodes) {
        static final Sizing USUAL = new Sizing(FULL_ROWS, FULL_ROWS, false);

        Sizing withoutCodes() {
            return new Sizing(scannedRows, pulledRows, false);
        }
    }

    /** The caller closes them. */
    static RowRanges open(PlanNode plan, Run run) {
        return open(plan, Sizing.USUAL, run);
    }

    static RowRanges open(PlanNode plan, Sizing sizing, Run run) {
        // A limit on what is read ends a scan at an exact granule, which only a reader that goes in order can find.
        GranuleSteps steps = new ReadLimits(run.context()).limitsSize() ? null
                : GranuleSteps.open(plan, run).orElse(null);
        if (steps != null) {
            return new GranuleRanges(steps, plan.layout(), sizing, run.context());
        }
        return switch (plan) {
            case FilterNode node when !node.condition().isVolatile() ->
                open(node.input(), sizing.withoutCodes(), run).map(BatchOperator.filter(node));
            case ProjectNode node when node.expressions().stream().noneMatch(Bound::isVolatile) ->
                open(BatchOperator.sourceOf(node), sizing.withoutCodes(), run).map(BatchOperator.projection(node));
            case BarrierNode node -> open(node.input(), sizing, run);
            case JoinNode node -> {
                Operator join = run.join(node);
                yield join instanceof HashJoin own ? own.asRanges()
                        : new PulledRanges(join, sizing.pulledRows(), run.context());
            }
            case SettingsNode node -> open(node.input(), sizing, run.below(node));
            default -> new PulledRanges(Operator.open(plan, run), sizing.pulledRows(), run.context());
        };
    }

    /** Null at the end. */
    @Nullable
    RowRange next();

    /** To be called when no range is being computed any more. */
    @Override
    void close();

    /** These ranges with a pure step after them. Closing the result closes these. */
    default RowRanges map(UnaryOperator<Batch> step) {
        RowRanges source = this;
        return new RowRanges() {
            @Override
            public @Nullable RowRange next() {
                RowRange range = source.next();
                return range == null ? null : range.through((batch, action) -> {
                    Batch result = step.apply(batch);
                    if (result.rowCount() > 0) {
                        action.accept(result);
                    }
                });
            }

            @Override
            public void close() {
                source.close();
            }
        };
    }
}

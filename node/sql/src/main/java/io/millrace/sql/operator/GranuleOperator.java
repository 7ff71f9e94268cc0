package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.table.Granules;
import io.millrace.values.type.ColumnShapes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rows of {@link GranuleSteps}, granule after granule. */
final class GranuleOperator implements Operator {
    private final Granules granules;
    private final GranuleReader reader;

    /** Takes ownership of the granules. */
    GranuleOperator(GranuleSteps steps, Layout layout, Run run) {
        this.granules = steps.granules();
        this.reader = new GranuleReader(steps, layout, ColumnShapes.sequence(granules.count()),
                GranuleReader.Step.NONE, run.context());
    }

    /** Empty if the plan is not one for {@link GranuleSteps}. */
    static Optional<Operator> open(PlanNode plan, Run run) {
        return GranuleSteps.open(plan, run).map(steps -> new GranuleOperator(steps, plan.layout(), run));
    }

    @Override
    public @Nullable Batch next() {
        for (GranuleReader.Read read = reader.next(); read != null; read = reader.next()) {
            if (read.rows().isPresent()) {
                return read.rows().get();
            }
        }
        return null;
    }

    @Override
    public void close() {
        reader.close();
        granules.close();
    }
}

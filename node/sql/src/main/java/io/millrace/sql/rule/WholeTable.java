package io.millrace.sql.rule;

import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An aggregation of all rows of one table into one group.
 *
 * @param calls their arguments are over the slots of the scan
 */
record WholeTable(ScanNode scan, List<AggregateCall> calls) {
    /** Null for any other plan. */
    static @Nullable WholeTable of(PlanNode node) {
        if (!(node instanceof AggregateNode groups) || !groups.oneGroup() || groups.calls().isEmpty()
                || Effects.isVolatile(groups)) {
            return null;
        }
        List<AggregateCall> calls = groups.calls();
        PlanNode input = groups.input();
        while (input instanceof ProjectNode project && !Effects.isVolatile(project)) {
            Substitution lower = Slots.replacing(project.layout(), project.expressions());
            calls = calls.stream().map(call -> call.map(lower::apply)).toList();
            input = project.input();
        }
        return input instanceof ScanNode scan && !scan.request().isFinal() ? new WholeTable(scan, calls) : null;
    }

    static boolean countsRows(AggregateCall call) {
        return call.slot().name().equals("count")
                && call.arguments()
                        .stream()
                        .noneMatch(value -> value.type().isNullable() || Keys.hasAnyType(value.type()));
    }
}

package io.millrace.incremental.shape;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Fingerprints;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.QueryContext;
import java.util.ArrayList;
import java.util.List;

/** Gives a short text that differs whenever the same stored rows could give a query another result. Pure. */
final class PlanFingerprint {

    private PlanFingerprint() {}

    /** The plan has the plain views, functions and row policies that the query's text only names. */
    static String of(PlanNode plan, List<Bound.Slot> outputs, List<Source> sources, QueryContext context) {
        Fingerprints fingerprints = new Fingerprints(slot -> Integer.toString(slot.id()));
        List<String> facts = new ArrayList<>(List.of(context.serverZone().getId()));
        plan.steps().forEach(step -> {
            facts.add(step instanceof JoinNode join ? join.kind().name() : step.getClass().getSimpleName());
            step.expressions().forEach(expression -> facts.add(fingerprints.of(expression)));
            switch (step) {
                case ScanNode scan -> facts.addAll(scan.request().columns());
                case ArrayJoinNode arrays -> facts.add(Boolean.toString(arrays.keepEmpty()));
                case AggregateNode groups -> groups.calls()
                        .forEach(call -> facts
                                .add(fingerprints.ofStates(call.slot().name(), call.function(), call.arguments())
                                        + Fingerprints.ofParameters(call.function())));
                default -> facts.add("");
            }
        });
        outputs.forEach(output -> facts.add(fingerprints.of(output)));
        sources.forEach(source -> facts.add(source.uuid() + "@" + source.table().meaning().layout().schemaVersion()));
        return fingerprints.of(Planning.flag(true), facts);
    }
}

package io.millrace.sql.projection;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableProjection;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Field;
import java.util.List;

/** The keys and states of an aggregation, for another one to merge: from a projection, and computed where parts lack it. Immutable. */
public final class PregroupedTable extends ProjectedTable {

    private final ProjectNode stored;
    private final AggregateNode computed;

    /** Both plans have the same layout, whose slots are named as the columns, and one scan at the bottom. */
    public PregroupedTable(TableProjection projection, ProjectNode stored, AggregateNode computed) {
        super(projection, scanOf(computed).table().definition(),
                computed.layout().slots().stream().map(slot -> new Field(slot.name(), slot.type())).toList());
        this.stored = stored;
        this.computed = computed;
    }

    private static ScanNode scanOf(PlanNode plan) {
        return plan instanceof ScanNode scan ? scan : scanOf(plan.inputs().getFirst());
    }

    private static PlanNode reading(TableSource table, PlanNode plan) {
        return plan instanceof ScanNode scan ? new ScanNode(table, scan.request(), scan.layout())
                : plan.withInputs(List.of(reading(table, plan.inputs().getFirst())));
    }

    @Override
    ScanRequest ofProjection(ScanRequest request) {
        return scanOf(stored).request();
    }

    @Override
    ScanRequest ofRest(ScanRequest request) {
        return scanOf(computed).request();
    }

    @Override
    PlanNode overProjection(TableSource projected, ScanRequest request) {
        return asked(reading(projected, stored), request);
    }

    @Override
    PlanNode overRest(TableSource rest, ScanRequest request) {
        return asked(reading(rest, computed), request);
    }

    private static PlanNode asked(PlanNode plan, ScanRequest request) {
        List<String> names = plan.layout().slots().stream().map(Bound.Slot::name).toList();
        List<Bound.Slot> slots = request.columns()
                .stream()
                .map(name -> plan.layout().slots().get(names.indexOf(name)))
                .toList();
        return ProjectNode.picking(plan, slots);
    }
}

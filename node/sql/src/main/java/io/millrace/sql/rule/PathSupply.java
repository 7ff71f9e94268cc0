package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.table.PathColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows a JSON column down a plan to its scan, and brings up one of its paths as a further slot. */
record PathSupply(ExpressionFactory expressions) {
    /** @param plan has the slots that it had before, and this one */
    record Supplied(PlanNode plan, Bound.Slot slot) {}

    /** Null unless the slot comes unchanged from tables that read paths. */
    @Nullable
    Supplied from(PlanNode plan, Bound.Slot json, String path) {
        if (!plan.layout().has(json.id())) {
            return null;
        }
        int position = plan.layout().positionOf(json.id());
        return switch (plan) {
            case ScanNode scan -> fromScan(scan, position, path);
            case ProjectNode project -> fromProject(project, position, path);
            case UnionNode union -> fromUnion(union, position, path);
            case JoinNode join -> {
                int side = join.left().layout().has(json.id()) ? 0 : 1;
                // An outer join fills in defaults, and the default of a path need not be that path of the default object.
                boolean hasDefaults = side == 0 ? join.kind().keepsUnmatchedRight() : join.kind().keepsUnmatched();
                yield hasDefaults ? null : through(join, side, json, path);
            }
            case FilterNode _,BarrierNode _,SettingsNode _,SortNode _,LimitNode _,LimitByNode _,TiesNode _,ArrayJoinNode _,WindowNode _ ->
                through(plan, 0, json, path);
            default -> null;
        };
    }

    private @Nullable Supplied through(PlanNode node, int input, Bound.Slot json, String path) {
        Supplied below = from(node.inputs().get(input), json, path);
        if (below == null) {
            return null;
        }
        List<PlanNode> inputs = new ArrayList<>(node.inputs());
        inputs.set(input, below.plan());
        return new Supplied(node.withInputs(inputs), below.slot());
    }

    private @Nullable Supplied fromScan(ScanNode scan, int position, String path) {
        List<String> names = scan.request().columns();
        String column = names.get(position);
        String name = column + "." + path;
        // The name may also be that of a column, or of a path in another one.
        Optional<PathColumn> found = scan.table().readsPaths() && !scan.request().isFinal()
                ? PathColumn.find(scan.table().definition(), name).filter(each -> each.column().name().equals(column))
                : Optional.empty();
        if (found.isEmpty()) {
            return null;
        }
        if (names.contains(name)) {
            return new Supplied(scan, scan.layout().slots().get(names.indexOf(name)));
        }
        Bound.Slot slot = expressions.newSlot(found.get().type(), name);
        return new Supplied(new ScanNode(scan.table(), scan.request().withColumns(with(names, name)),
                scan.layout().plus(List.of(slot))), slot);
    }

    private @Nullable Supplied fromProject(ProjectNode project, int position, String path) {
        Supplied below = project.expressions().get(position) instanceof Bound.Slot json
                ? from(project.input(), json, path)
                : null;
        if (below == null) {
            return null;
        }
        int known = project.expressions().indexOf(below.slot());
        if (known >= 0) {
            return new Supplied(project, project.layout().slots().get(known));
        }
        Bound.Slot slot = like(below.slot());
        return new Supplied(new ProjectNode(below.plan(), with(project.expressions(), below.slot()),
                project.layout().plus(List.of(slot))), slot);
    }

    private @Nullable Supplied fromUnion(UnionNode union, int position, String path) {
        List<PlanNode> inputs = new ArrayList<>();
        for (PlanNode input : union.inputs()) {
            List<Bound.Slot> slots = input.layout().slots();
            Supplied below = from(input, slots.get(position), path);
            if (below == null) {
                return null;
            }
            // A union goes by position.
            inputs.add(new ProjectNode(below.plan(), with(slots, below.slot()),
                    new Layout(with(slots, like(below.slot())))));
        }
        Bound.Slot slot = like(inputs.getFirst().layout().slots().getLast());
        return new Supplied(new UnionNode(inputs, union.layout().plus(List.of(slot))), slot);
    }

    private Bound.Slot like(Bound.Slot slot) {
        return expressions.newSlot(slot.declaredType(), slot.name());
    }

    private static <T> List<T> with(List<? extends T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}

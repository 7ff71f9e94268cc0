package io.millrace.incremental.shape;

import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OuterRowsNode;
import io.millrace.sql.plan.PasteNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.RecursionNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.state.StateType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes the plan of one query apart, and refuses what rounds cannot keep current. Used once. */
final class ShapeAnalysis {

    private final Planning planning;
    private final List<Source> sources = new ArrayList<>();
    private final List<Lookup> lookups = new ArrayList<>();

    ShapeAnalysis(Planning planning) {
        this.planning = planning;
    }

    ViewShape of(PlannedQuery query) {
        PlanNode plan = withoutOrder(query.node());
        plan.steps().forEach(ShapeAnalysis::requireSupported);
        if (planning.analyzer().isPerQuery() || planning.analyzer().ownValueCount() > 0) {
            throw Refusal.of(
                    "it has a value that can change while its tables do not, such as that of now(), a dictionary or a subquery."
                            + " Compare with the time when you read the view, and use a JOIN for another table");
        }
        Optional<AggregateNode> groups = groupsIn(plan);
        PlanNode rows = groups.map(AggregateNode::input).orElse(plan);
        addSources(rows, true);
        List<Bound> outputs = query.outputs()
                .stream()
                .map(output -> groups.isPresent() ? Origins.of(output, plan) : output)
                .toList();
        Schema columns = columnsOf(query);
        List<Integer> key = groups.isPresent() ? groupKey(groups.get(), outputs) : rowKey(rows, outputs);
        key.forEach(position -> requireExactKey(columns.field(position).type(),
                "its column " + columns.field(position).name()));
        return new ViewShape(sources, lookups, rows,
                groups.map(node -> new ViewShape.Grouping(node, having(plan), GroupState.of(node, planning))),
                outputs, columns, key, PlanFingerprint.of(plan, query.outputs(), sources, planning.context()));
    }

    /** Leaves out the ORDER BY of the whole query, which means nothing for stored rows. */
    private static PlanNode withoutOrder(PlanNode step) {
        return switch (step) {
            case SortNode sort when sort.limit() == Long.MAX_VALUE -> withoutOrder(sort.input());
            case ProjectNode _,FilterNode _,SettingsNode _ ->
                step.withInputs(List.of(withoutOrder(step.inputs().getFirst())));
            default -> step;
        };
    }

    private static void requireSupported(PlanNode step) {
        String unsupported = switch (step) {
            case ScanNode _,ProjectNode _,FilterNode _,BarrierNode _,JoinNode _,ArrayJoinNode _,AggregateNode _ -> "";
            case SettingsNode clause ->
                clause.settings().get(QuerySettings.LIMIT) + clause.settings().get(QuerySettings.OFFSET) == 0 ? ""
                        : "the setting limit or offset";
            case LimitNode _,TiesNode _ -> "LIMIT. Apply that when you read the view";
            case LimitByNode _ -> "DISTINCT or LIMIT BY. Write GROUP BY instead";
            case SortNode _ -> "ORDER BY in a subquery";
            case FillNode _ -> "WITH FILL";
            case GroupingNode _ -> "ROLLUP, CUBE, GROUPING SETS or WITH TOTALS";
            case WindowNode _ -> "a window function";
            case UnionNode _,SetFilterNode _ -> "UNION, INTERSECT, EXCEPT or a Merge table";
            case PasteNode _ -> "PASTE JOIN";
            case RecursionNode _ -> "WITH RECURSIVE";
            case OuterRowsNode _ -> "a correlated subquery";
            case ValuesNode _,ExchangeNode _ -> "rows that come from no table";
        };
        if (!unsupported.isEmpty()) {
            throw Refusal.of("it has " + unsupported);
        }
        if (step.expressions().stream().anyMatch(Bound::isVolatile)) {
            throw Refusal.of("it calls a function that gives another value each time, such as rand()");
        }
    }

    /** The aggregation that only expressions and HAVING follow. */
    private static Optional<AggregateNode> groupsIn(PlanNode step) {
        return switch (step) {
            case AggregateNode groups -> Optional.of(groups);
            case ProjectNode _,FilterNode _,SettingsNode _ -> groupsIn(step.inputs().getFirst());
            default -> Optional.empty();
        };
    }

    private Optional<Bound> having(PlanNode top) {
        List<Bound> conditions = new ArrayList<>();
        for (PlanNode step = top; !(step instanceof AggregateNode); step = step.inputs().getFirst()) {
            if (step instanceof FilterNode filter) {
                conditions.addFirst(Origins.of(filter.condition(), filter.input()));
            }
        }
        return conditions.isEmpty() ? Optional.empty() : Optional.of(planning.and(conditions));
    }

    /** @param isLeft whether the step leads to the root, and not to a joined table */
    private void addSources(PlanNode step, boolean isLeft) {
        switch (step) {
            case ScanNode scan -> sources.add(new SourceAnalysis(planning).of(scan, sources.size()));
            case AggregateNode _ -> throw Refusal.of(
                    "it groups or joins rows that are grouped already. Make the inner query an incremental view of its own");
            case JoinNode join when isLeft -> {
                addSources(join.left(), true);
                addSources(join.right(), false);
                lookups.add(new JoinAnalysis(join, sources.getLast(), lookups, sources.getFirst()).lookup());
            }
            case JoinNode _ ->
                throw Refusal.of("the right side of a JOIN has a JOIN itself. Join the tables one after the other");
            default -> addSources(step.inputs().getFirst(), isLeft);
        }
    }

    private static Schema columnsOf(PlannedQuery query) {
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < query.names().size(); i++) {
            String name = query.names().get(i);
            if (query.names().indexOf(name) < i || ResultTable.HIDDEN.contains(name)) {
                throw new UserException(ErrorCode.DUPLICATE_COLUMN,
                        "The view would have two columns " + name + ". Give one another name with AS");
            }
            fields.add(new Field(name, query.outputs().get(i).declaredType()));
        }
        return new Schema(fields);
    }

    private static List<Integer> groupKey(AggregateNode groups, List<Bound> outputs) {
        List<Integer> key = groups.layout().slots().stream().limit(groups.keys().size()).map(outputs::indexOf).toList();
        if (key.contains(-1)) {
            throw Refusal.of("key " + (key.indexOf(-1) + 1)
                    + " of its GROUP BY is not among its columns. Select it, since it tells the stored rows apart. Write the elements of a tuple one by one, and leave a constant out of GROUP BY");
        }
        return key;
    }

    /** Without GROUP BY, each row of the result belongs to one key of the root. */
    private List<Integer> rowKey(PlanNode rows, List<Bound> outputs) {
        sources.stream().filter(source -> !source.isKeyed()).findFirst().ifPresent(plain -> {
            throw Refusal.of("it has no GROUP BY, and " + plain.name() + " can have several rows with one key");
        });
        if (rows.steps().anyMatch(ArrayJoinNode.class::isInstance)) {
            throw Refusal.of("it has ARRAY JOIN without GROUP BY, so no key tells its rows apart");
        }
        Source root = sources.getFirst();
        List<Bound> origins = outputs.stream()
                .map(output -> Origins.withoutWidening(Origins.of(output, rows)))
                .toList();
        List<Integer> key = new ArrayList<>();
        for (int i = 0; i < root.key().size(); i++) {
            Bound element = root.key().get(i);
            // The columns of an expression tell the rows apart as well as the expression does.
            List<Integer> positions = (origins.contains(element) ? Stream.of(element)
                    : Parts.slotsOf(List.of(element)).stream()).map(origins::indexOf).toList();
            if (positions.contains(-1)) {
                throw Refusal.of("it has no GROUP BY, and does not select "
                        + SqlText.format(root.table().sortingKey().get(i)) + " of the key of " + root.name());
            }
            key.addAll(positions);
        }
        return key.stream().distinct().toList();
    }

    /** A sorting key takes 0 and -0 for one value, and GROUP BY or IN for two. */
    static void requireExactKey(DataType type, String what) {
        if (TypeTraits.contains(type, NumberRules::isFloating) || SchemalessType.isIn(type) || StateType.isIn(type)) {
            throw Refusal.of(what + " has the type " + type.text()
                    + ", which cannot tell rows apart. Convert it to an integer, a Decimal or a String");
        }
    }
}

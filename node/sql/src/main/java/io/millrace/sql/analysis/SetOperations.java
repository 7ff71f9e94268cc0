package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.MixedSigns;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.syntax.Query;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Plans UNION, INTERSECT and EXCEPT. INTERSECT binds tighter; the other two go from left to right. */
record SetOperations(Analyzer analyzer, Query.Union union) {
    /** Each INTERSECT or EXCEPT makes the plan deeper, and running it takes stack. */
    private static final int MAX_FILTERS = 200;

    PlannedQuery plan(@Nullable SelectScope outer) {
        if (union.modes().stream().filter(mode -> mode.operation() != Query.SetOperation.UNION).count() > MAX_FILTERS) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "A query has more than " + MAX_FILTERS + " INTERSECT and EXCEPT");
        }
        List<PlannedQuery> terms = new ArrayList<>(List.of(analyzer.plan(union.members().getFirst(), outer)));
        List<Query.UnionMode> between = new ArrayList<>();
        SelectScope later = laterScope(outer);
        for (int i = 1; i < union.members().size(); i++) {
            Query.UnionMode mode = union.modes().get(i - 1);
            PlannedQuery member = analyzer.plan(union.members().get(i), later);
            if (mode.operation() == Query.SetOperation.INTERSECT) {
                terms.add(filter(terms.removeLast(), mode, member));
            } else {
                terms.add(member);
                between.add(mode);
            }
        }
        return leftToRight(terms, between);
    }

    /** The WITH of the first member also holds for the others. */
    SelectScope laterScope(@Nullable SelectScope outer) {
        SelectScope scope = new SelectScope(analyzer, null, outer);
        WithTable.defineAll(union.sharedWith(), scope);
        return scope;
    }

    private PlannedQuery leftToRight(List<PlannedQuery> terms, List<Query.UnionMode> between) {
        List<PlannedQuery> pending = new ArrayList<>(List.of(terms.getFirst()));
        for (int i = 1; i < terms.size(); i++) {
            Query.UnionMode mode = between.get(i - 1);
            if (mode.operation() == Query.SetOperation.EXCEPT) {
                pending = new ArrayList<>(List.of(filter(concatenate(pending), mode, terms.get(i))));
                continue;
            }
            pending.add(terms.get(i));
            if (isDistinct(mode)) {
                PlannedQuery all = concatenate(pending);
                pending = new ArrayList<>(List.of(all.with(distinct(all.node()))));
            }
        }
        return concatenate(pending);
    }

    boolean isDistinct(Query.UnionMode mode) {
        Boolean written = mode.isDistinct();
        if (written != null) {
            return written;
        }
        SettingKey<String> setting = switch (mode.operation()) {
            case UNION -> QuerySettings.UNION_DEFAULT_MODE;
            case EXCEPT -> QuerySettings.EXCEPT_DEFAULT_MODE;
            case INTERSECT -> QuerySettings.INTERSECT_DEFAULT_MODE;
        };
        return switch (KnownSettings.get().check(setting.name(), analyzer.setting(setting))) {
            case "ALL" -> false;
            case "DISTINCT" -> true;
            default -> throw new UserException(ErrorCode.EXPECTED_ALL_OR_DISTINCT,
                    "Expected ALL or DISTINCT in SelectWithUnion query, because setting (" + setting + ") is empty: "
                            + "While processing " + QueryLine.of(union));
        };
    }

    private static PlanNode distinct(PlanNode node) {
        return new LimitByNode(node, node.layout().slots(), 1, 0);
    }

    private PlannedQuery filter(PlannedQuery left, Query.UnionMode mode, PlannedQuery right) {
        Layout layout = commonLayout(List.of(left, right), ErrorCode.INTERSECT_OR_EXCEPT_RESULT_STRUCTURES_MISMATCH,
                mode.text());
        PlanNode rows = converted(left, layout);
        PlanNode node = new SetFilterNode(isDistinct(mode) ? distinct(rows) : rows, converted(right, layout),
                mode.operation() == Query.SetOperation.INTERSECT);
        return new PlannedQuery(node, layout.slots(), left.names());
    }

    PlannedQuery concatenate(List<PlannedQuery> queries) {
        if (queries.size() == 1) {
            return queries.getFirst();
        }
        Layout layout = commonLayout(queries, ErrorCode.UNION_ALL_RESULT_STRUCTURES_MISMATCH, "UNION ALL");
        List<PlanNode> inputs = queries.stream().map(query -> converted(query, layout)).toList();
        return new PlannedQuery(new UnionNode(inputs, layout), layout.slots(), queries.getFirst().names());
    }

    /** New slots, with the names of the first query and types that fit all. */
    Layout commonLayout(List<PlannedQuery> queries, ErrorCode ifUneven, String operation) {
        List<String> names = queries.getFirst().names();
        for (PlannedQuery query : queries) {
            if (query.outputs().size() != names.size()) {
                throw new UserException(ifUneven, "Different number of columns in " + operation + " elements: "
                        + String.join(", ", names) + " and " + String.join(", ", query.names()));
            }
        }
        List<Bound.Slot> slots = new ArrayList<>();
        for (int c = 0; c < names.size(); c++) {
            int at = c;
            DataType type = Supertype.of(MixedSigns.aligned(queries.stream().map(q -> output(q, at)).toList(), analyzer)
                    .stream()
                    .map(Bound::type)
                    .toList());
            slots.add(analyzer.newSlot(type, names.get(c)));
            List<Bound> branches = queries.stream().<Bound> map(query -> query.outputs().get(at)).toList();
            analyzer.origins().noteCopy(slots.getLast(), () -> branches);
        }
        return new Layout(slots);
    }

    /** The constant that a query selects as a column, or else the column's slot. */
    private static Bound output(PlannedQuery query, int column) {
        Bound.Slot slot = query.outputs().get(column);
        return query.node() instanceof ProjectNode project
                && project.valueOf(slot) instanceof Bound.Constant constant
                && constant.type().equals(slot.type()) ? constant : slot;
    }

    PlanNode converted(PlannedQuery query, Layout layout) {
        List<Bound> values = IntStream.range(0, layout.size())
                .mapToObj(c -> analyzer.cast(query.outputs().get(c), layout.slots().get(c).type()))
                .toList();
        return new ProjectNode(query.node(), values, layout);
    }
}

package io.millrace.sql.analysis;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.syntax.Query;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plans UNION. */
record SetOperations(Analyzer analyzer) {
    PlannedQuery union(Query.Union union, @Nullable SelectScope outer) {
        // A DISTINCT makes everything to its left distinct.
        PlannedQuery result = analyzer.plan(union.members().getFirst(), outer);
        List<PlannedQuery> pending = new ArrayList<>(List.of(result));
        for (int i = 1; i < union.members().size(); i++) {
            pending.add(analyzer.plan(union.members().get(i), outer));
            boolean distinct = switch (union.modes().get(i - 1)) {
                case ALL -> false;
                case DISTINCT -> true;
                case UNSPECIFIED -> unspecified(union);
            };
            if (distinct) {
                PlannedQuery all = concatenate(pending);
                PlanNode node = new LimitByNode(all.node(), all.outputs(), 1, 0);
                pending = new ArrayList<>(List.of(new PlannedQuery(node, all.outputs(), all.names())));
            }
        }
        return concatenate(pending);
    }

    private boolean unspecified(Query.Union union) {
        return switch (analyzer.context().setting("union_default_mode").orElse("")) {
            case "ALL" -> false;
            case "DISTINCT" -> true;
            default -> throw new UserException(ErrorCode.EXPECTED_ALL_OR_DISTINCT,
                    "Expected ALL or DISTINCT in SelectWithUnion query, because setting (union_default_mode) is empty: "
                            + "While processing " + QueryLine.of(union));
        };
    }

    private PlannedQuery concatenate(List<PlannedQuery> queries) {
        if (queries.size() == 1) {
            return queries.getFirst();
        }
        PlannedQuery first = queries.getFirst();
        int width = first.outputs().size();
        for (PlannedQuery q : queries) {
            if (q.outputs().size() != width) {
                throw new UserException(ErrorCode.UNION_ALL_RESULT_STRUCTURES_MISMATCH,
                        "Different number of columns in UNION ALL elements: " + String.join(", ", first.names())
                                + " and "
                                + String.join(", ", q.names()));
            }
        }
        List<Bound.Slot> outputs = new ArrayList<>();
        for (int c = 0; c < width; c++) {
            int at = c;
            DataType type = Supertype.of(queries.stream().map(q -> q.outputs().get(at).type()).toList());
            outputs.add(analyzer.newSlot(type, first.names().get(c)));
        }
        Layout layout = new Layout(outputs);
        List<PlanNode> inputs = new ArrayList<>();
        for (PlannedQuery q : queries) {
            List<Bound> expressions = new ArrayList<>();
            for (int c = 0; c < width; c++) {
                expressions.add(analyzer.cast(q.outputs().get(c), outputs.get(c).type()));
            }
            inputs.add(new ProjectNode(q.node(), expressions, layout));
        }
        return new PlannedQuery(new UnionNode(inputs, layout), outputs, first.names());
    }
}

package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ScanPredicate;
import java.util.List;
import java.util.Optional;

/** ORDER BY the first columns of a table's sorting key merges its parts instead of sorting them. */
final class ReadInOrder implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        return node instanceof SortNode sort && !sort.readsInOrder() && orderedScan(sort, rewrite).isPresent()
                ? new SortNode(sort.input(), sort.keys(), sort.limit(), true)
                : node;
    }

    /** The scan that a sort reads, if its parts are in the order of the sort. */
    static Optional<ScanNode> orderedScan(SortNode sort, Rewrite rewrite) {
        List<Bound> keys = sort.keys().stream().<Bound> map(OrderColumn::slot).toList();
        PlanNode below = sort.input();
        PlanNode lowest = sort;
        while ((below instanceof FilterNode || below instanceof ProjectNode || below instanceof BarrierNode)
                && !Effects.isVolatile(below)) {
            if (below instanceof ProjectNode project) {
                keys = keys.stream()
                        .map(key -> key instanceof Bound.Slot slot ? project.valueOf(slot) : key)
                        .toList();
            }
            lowest = below;
            below = below.inputs().getFirst();
        }
        return below instanceof ScanNode scan && !scan.request().isFinal()
                && isPrefix(keys, scan, applied(lowest, scan, rewrite))
                        ? Optional.of(scan)
                        : Optional.empty();
    }

    /** What holds for all rows that are sorted. The scan's own predicate may come from a filter above the sort. */
    private static Optional<ScanPredicate> applied(PlanNode aboveScan, ScanNode scan, Rewrite rewrite) {
        return aboveScan instanceof FilterNode filter ? IndexHints.ranges(filter.condition(), scan, rewrite)
                : Optional.empty();
    }

    /** Columns of the sorting key that the filter sets to one value may be left out. */
    private static boolean isPrefix(List<Bound> keys, ScanNode scan, Optional<ScanPredicate> applied) {
        int matched = 0;
        for (Expression element : scan.table().definition().sortingKey()) {
            if (matched < keys.size() && keys.get(matched) instanceof Bound.Slot slot
                    && element.equals(Expression.Identifier.of(scan.columnOf(slot)))) {
                matched++;
            } else if (!hasOneValue(element, applied)) {
                break;
            }
        }
        return matched == keys.size();
    }

    private static boolean hasOneValue(Expression element, Optional<ScanPredicate> applied) {
        return element instanceof Expression.Identifier column && applied
                .flatMap(predicate -> predicate.requiredValues(column.joined()))
                .filter(values -> values.rowCount() == 1)
                .isPresent();
    }
}

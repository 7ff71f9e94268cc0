package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.syntax.Expression;
import java.util.List;

/** ORDER BY the first columns of a table's sorting key merges its parts instead of sorting them. */
final class ReadInOrder implements Rule {
    @Override
    public SettingKey<Boolean> setting() {
        return QuerySettings.OPTIMIZE_READ_IN_ORDER;
    }

    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof SortNode sort) || sort.readsInOrder()) {
            return node;
        }
        List<Bound> keys = sort.keys().stream().<Bound> map(OrderColumn::slot).toList();
        PlanNode below = sort.input();
        while ((below instanceof FilterNode || below instanceof ProjectNode)
                && below.expressions().stream().noneMatch(Bound::isVolatile)) {
            if (below instanceof ProjectNode project) {
                keys = keys.stream()
                        .map(key -> key instanceof Bound.Slot slot
                                ? project.expressions().get(project.layout().positionOf(slot.id()))
                                : key)
                        .toList();
            }
            below = below.inputs().getFirst();
        }
        return below instanceof ScanNode scan && !scan.request().isFinal() && isPrefix(keys, scan)
                ? new SortNode(sort.input(), sort.keys(), sort.limit(), true)
                : node;
    }

    /** Columns of the sorting key that the filter sets to one value may be left out. */
    private static boolean isPrefix(List<Bound> keys, ScanNode scan) {
        int matched = 0;
        for (Expression element : scan.table().definition().sortingKey()) {
            if (matched < keys.size() && keys.get(matched) instanceof Bound.Slot slot && element
                    .equals(Expression.Identifier
                            .of(scan.request().columns().get(scan.layout().positionOf(slot.id()))))) {
                matched++;
            } else if (!hasOneValue(element, scan)) {
                break;
            }
        }
        return matched == keys.size();
    }

    private static boolean hasOneValue(Expression element, ScanNode scan) {
        return element instanceof Expression.Identifier column && scan.request()
                .predicate()
                .flatMap(predicate -> predicate.requiredValues(column.joined()))
                .filter(values -> values.rowCount() == 1)
                .isPresent();
    }
}

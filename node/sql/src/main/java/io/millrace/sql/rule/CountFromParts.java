package io.millrace.sql.rule;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.util.Collections;
import java.util.List;

/** {@code SELECT count() FROM t} is answered from what the table knows. */
final class CountFromParts implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        WholeTable whole = WholeTable.of(node);
        // Only a scan checks that the replica is up to date.
        if (whole == null || !whole.calls().stream().allMatch(WholeTable::countsRows)
                || rewrite.context().settings().get(QuerySettings.SELECT_SEQUENTIAL_CONSISTENCY) != 0) {
            return node;
        }
        rewrite.context().usage().requireCurrent(whole.scan().table().definition(), rewrite.context());
        return whole.scan().table().exactRowCount().<PlanNode> map(rows -> {
            rewrite.context().usage().snapshotTaken(whole.scan().table().definition().uuid());
            Column count = ColumnShapes.ofLongs(NumberType.UINT64, new long[] {rows}, 1);
            return new ValuesNode(node.layout(),
                    List.of(new Batch(node.layout(), Collections.nCopies(node.layout().size(), count), 1)));
        }).orElse(node);
    }
}

package io.millrace.database.table.projection;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.List;

/** A piece of an aggregating projection. Owned by one thread. */
final class CollectedGroups implements ProjectionRecipe.Piece {

    private final ProjectionQuery query;
    private final KeyIndex keys;
    private final List<Accumulator> states;
    private int groupCount;

    CollectedGroups(ProjectionQuery query) {
        this.query = query;
        this.keys = new KeyIndex(query.keys().stream().map(Bound::type).toList());
        this.states = query.calls().stream().map(call -> call.function().newAccumulator()).toList();
    }

    @Override
    public void add(Block granule) {
        Evaluator rows = query.passed(granule);
        int rowCount = rows.rowCount();
        if (rowCount == 0) {
            return;
        }
        int[] groups = query.keys().isEmpty() ? new int[rowCount] : keys.add(evaluate(query.keys(), rows), rowCount);
        groupCount = query.keys().isEmpty() ? 1 : keys.size();
        for (int i = 0; i < states.size(); i++) {
            states.get(i).add(evaluate(query.calls().get(i).arguments(), rows), groups, rowCount, groupCount);
        }
    }

    private static Column[] evaluate(List<Bound> expressions, Evaluator rows) {
        return expressions.stream().map(rows::evaluate).toArray(Column[]::new);
    }

    @Override
    public long sizeBytes() {
        return keys.sizeBytes() + states.stream().mapToLong(each -> each.sizeBytes(groupCount)).sum();
    }

    @Override
    public int rowCount() {
        return groupCount;
    }

    @Override
    public Column copyColumn(int position) {
        int keyCount = query.keys().size();
        return position < keyCount ? Columns.full(keys.keys()[position].slice(0, groupCount))
                : states.get(position - keyCount).states(groupCount);
    }
}

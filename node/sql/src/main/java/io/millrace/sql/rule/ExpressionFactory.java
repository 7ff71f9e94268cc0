package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.values.type.DataType;
import java.util.List;

/** Makes new expressions for one query, as its analysis would. */
public interface ExpressionFactory {
    /** A slot that the query does not have yet. */
    Bound.Slot newSlot(DataType type, String name);

    /** @throws io.millrace.values.error.UserException if the function does not take these arguments */
    Bound call(String function, List<Bound> arguments);

    Bound cast(Bound value, DataType type);

    /** The AND of one or more conditions. */
    default Bound and(List<Bound> conditions) {
        return conditions.size() == 1 ? conditions.getFirst() : call("and", conditions);
    }

    /** The input itself if there are no conditions. */
    default PlanNode filtered(PlanNode input, List<Bound> conditions) {
        return conditions.isEmpty() ? input : new FilterNode(input, and(conditions));
    }
}

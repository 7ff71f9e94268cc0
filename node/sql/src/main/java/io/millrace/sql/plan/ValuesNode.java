package io.millrace.sql.plan;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import java.util.List;

/** Rows that are there already: the one row of a SELECT without FROM, a count that was known. */
public record ValuesNode(Layout layout, List<Batch> batches) implements PlanNode {
    public ValuesNode {
        batches = List.copyOf(batches);
    }

    /** One row without columns. */
    public static ValuesNode oneRow() {
        Layout none = new Layout(List.of());
        return new ValuesNode(none, List.of(new Batch(none, List.of(), 1)));
    }
}

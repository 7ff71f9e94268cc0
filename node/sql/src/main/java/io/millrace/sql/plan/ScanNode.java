package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;

/** Reads a table. The layout's slots stand for the request's columns, in the same order. */
public record ScanNode(TableSource table, ScanRequest request, Layout layout) implements PlanNode {
    public String columnOf(Bound.Slot slot) {
        return request.columns().get(layout.positionOf(slot.id()));
    }
}

package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.type.dynamic.SchemalessType;

/** A column to order by. {@code nullsFirst} holds for NULL and NaN alike. */
public record OrderColumn(Bound.Slot slot, boolean descending, boolean nullsFirst) {
    public OrderColumn {
        SchemalessType.refuseIn(slot.type(), "ORDER BY", ErrorCode.ILLEGAL_COLUMN);
    }
}

package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;

/** A column to order by. {@code nullsFirst} holds for NULL and NaN alike. */
public record OrderColumn(Bound.Slot slot, boolean descending, boolean nullsFirst) {}

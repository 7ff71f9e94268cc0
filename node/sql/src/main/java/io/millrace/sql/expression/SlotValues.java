package io.millrace.sql.expression;

import io.millrace.values.column.Column;
import java.util.function.Function;

/**
 * Rows that expressions are evaluated over. A column may be read or computed only when it is asked for, and may be
 * {@linkplain Evaluator#evaluateCoded coded}.
 */
public record SlotValues(int rowCount, Function<Bound.Slot, Column> columns) {}

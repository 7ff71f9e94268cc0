package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;

/**
 * The inequality of an ASOF JOIN. Both values have the same type.
 *
 * @param looksBack whether the right value must be below the left one, or else above it
 * @param isStrict whether equal values do not match
 */
public record AsofCondition(Bound left, Bound right, boolean looksBack, boolean isStrict) {}

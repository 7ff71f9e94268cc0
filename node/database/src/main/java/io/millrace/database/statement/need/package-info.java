/**
 * The grants that each statement requires, checked before it runs. Start at
 * {@link io.millrace.database.statement.need.StatementNeeds}. The tables that a query reads are checked when they are opened.
 *
 * <p>Everything here is pure, and throws ACCESS_DENIED (497) for the first grant that is missing. Grants are checked for names whether they
 * exist or not, so a denial tells nothing about them.
 */
@NullMarked
package io.millrace.database.statement.need;

import org.jspecify.annotations.NullMarked;

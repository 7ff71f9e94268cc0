/**
 * What each statement asks of its principal, before anything is done. Start at
 * {@link io.millrace.database.statement.need.StatementNeeds}. The tables that a query reads are asked for when they are opened.
 *
 * <p>Everything here is pure, and throws ACCESS_DENIED (497) for the first grant that is missing. Names are asked for whether they exist or
 * not, so a denial tells nothing about them.
 */
@NullMarked
package io.millrace.database.statement.need;

import org.jspecify.annotations.NullMarked;

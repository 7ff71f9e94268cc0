/**
 * Judges a recorded history of calls and answers. It knows no class of the product, so the simulation and real processes use it alike.
 *
 * <p>
 * Clients record in a {@link io.millrace.clustertests.history.History} what they have asked for and what they were told. Each row has an
 * id of its own. {@link io.millrace.clustertests.history.RowModel} follows each row from its INSERT or its message through the views,
 * and computes for each table when a copy of the row may be there, and when it must be. Where two calls overlap in time, or the outcome
 * of one is unknown, both results are allowed until a read shows which has happened.
 * {@link io.millrace.clustertests.history.HistoryChecker} then compares each read with these bounds.
 */
@NullMarked
package io.millrace.clustertests.history;

import org.jspecify.annotations.NullMarked;

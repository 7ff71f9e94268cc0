/**
 * Runs the queries of refreshable views on their schedules.
 *
 * <h2>Terms</h2>
 * A <i>slot</i> is a time at which the schedule wants a refresh. An <i>attempt</i> is one run of the query. A <i>claim</i> is the
 * version of the view's state that names a running attempt.
 *
 * <h2>Layout</h2>
 * <pre>
 * /refreshes/&lt;view uuid&gt;.shard.&lt;shard&gt;   persistent   refresh/1
 * /refreshes/&lt;view uuid&gt;.node.&lt;node&gt;     the same, for a view that each node refreshes by itself
 * /refreshes/&lt;view uuid&gt;.cluster          the same, for an incremental view, whose steps 2 to 4 are {@link io.millrace.database.refresh.IncrementalRounds}
 * /refreshes/&lt;view uuid&gt;.shared           persistent   refresh-shared/1: the slots of a view that one shard appends for all
 * </pre>
 *
 * <h2>Steps of a refresh</h2>
 * <ol>
 * <li>Read the state. If a slot is due and no attempt runs, write a claim by compare-and-set.</li>
 * <li>Run the query and write its rows as prepared parts.</li>
 * <li>Commit one transaction: the log entries of all tables, and the state with the slot done, if it still has the claim's version.</li>
 * <li>Apply the entries here. Without APPEND, forget the block hashes of the old rows.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * The rows and the slot commit together, so no slot gets rows twice. Any write of the state ends a claim, so a zombie commits nothing.
 * Only a round with a lake writes the state twice: it commits its rows with a new claim, and marks the slot as done when the lake has them.
 * Clocks decide only when a refresh starts. Without APPEND the entries are a swap; see {@code storage.table.PendingSwap}.
 *
 * <h2>After a crash</h2>
 * Any node ends the claim of a process that is no longer a member, and the slot is due again. A node does the same with its own claim if
 * the outcome of step 3 is unknown. The log decides about prepared parts, as for an insert.
 */
@NullMarked
package io.millrace.database.refresh;

import org.jspecify.annotations.NullMarked;

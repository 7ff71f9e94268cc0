/**
 * How a block gets from an INSERT or a consumer, through materialized views, into its tables.
 *
 * <h2>Terms</h2> An <i>insert</i> is one block and all that views make of it, with one token and one commit. It is <i>planned</i>, then
 * <i>prepared</i>, then <i>committed</i>. A class named {@code Insert…} is plain data. A class named {@code Prepared…} owns files that
 * nobody sees yet, and has {@code commit} and {@code close}.
 *
 * <h2>Planning</h2> An {@code InsertPlan}, made once per table and catalog, runs the views and fills in defaults. The engine of each
 * table turns its rows into a {@code TableWrite}. Rows with their keys are {@code InsertRows}; with their replica, an
 * {@code InsertTarget}. All of this happens in memory.
 *
 * <h2>Steps</h2> The numbers are those of the {@linkplain io.millrace.coordination.commit commit}. Steps 0 and 5 are the consumer's.
 * <ol>
 * <li>Write. Storage writes all targets to disk: {@code PreparedParts}. {@code PreparedWrites} adds the writes of tables without parts.
 * Consumers see it through the interface {@code PreparedInsert}.
 * <li>Produce. The rows for Kafka tables that have no outbox are sent.
 * <li>Commit. One ZooKeeper transaction covers all parts and ledgers.
 * <li>Apply. The replicas on this node apply their logs. Then the rows are visible.
 * </ol>
 *
 * <h2>After a crash</h2> Rows for a Kafka table that go through no outbox are sent before the commit: after a crash between the
 * two they are sent again. Rows for a Memory table are added after the commit and live as long as the process.
 */
@NullMarked
package io.millrace.database.table.insert;

import org.jspecify.annotations.NullMarked;

/**
 * Takes a block from an INSERT or a Kafka consumer, through the materialized views, into its tables.
 *
 * <h2>Terms</h2>
 * An <i>insert</i> is one block and all rows that views make of it, with one token and one commit. It is <i>planned</i>, then
 * <i>prepared</i>, then <i>committed</i>. A class named {@code Prepared…} owns files that no query sees yet, and has {@code commit} and
 * {@code close}.
 *
 * <h2>Planning</h2>
 * An {@code InsertPlan}, made once per table and catalog, runs the views and fills in defaults. The engine of each table turns its rows
 * into a {@code TableWrite}. {@code InsertRows} are rows with their computed keys, and an {@code InsertTarget} adds the replica that gets
 * them. All planning happens in memory.
 *
 * <h2>Steps</h2>
 * The numbers are those of the {@linkplain io.millrace.coordination.commit commit}. The consumer does steps 0 and 5.
 * <ol>
 * <li>Write. The storage layer writes the parts of all targets to disk, and returns them as {@code PreparedParts}. {@code PreparedWrites}
 * adds the writes to tables without parts. Consumers use the result through the interface {@code PreparedInsert}.
 * <li>Produce. The rows for Kafka tables that have no outbox are sent.
 * <li>Commit. One ZooKeeper transaction covers all parts and ledgers.
 * <li>Apply. The replicas on this node apply their logs, which makes the rows visible.
 * </ol>
 *
 * <h2>After a crash</h2>
 * Rows for a Kafka table without an outbox are sent before the commit, so they are sent again after a crash between the two steps. Rows for
 * a Memory table are added after the commit, and live only as long as the process.
 */
@NullMarked
package io.millrace.database.table.insert;

import org.jspecify.annotations.NullMarked;

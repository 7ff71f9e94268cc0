/**
 * Fields of Kafka messages that no column takes: counted, and with {@code kafka_new_fields = 'add'} made columns.
 *
 * <h2>Terms</h2>
 * The <i>column path</i> of a Kafka table is the tables that a new column must get: the targets of the views that pass all columns on, the
 * farthest first, and last the Kafka table itself. A field is <i>admitted</i> if it has a type and a usable name, and is within the limit.
 *
 * <h2>Layout</h2>
 * Nothing is durable but the statements in the DDL log. An added column is known by its comment. The lease
 * {@code /leases/new-columns-<uuid>} is held while columns are added.
 *
 * <h2>Steps</h2>
 * A block with an admitted field is not committed, but dropped and read again. Meanwhile another thread does this:
 * <ol>
 * <li>Take the lease, and apply the DDL log to its end.</li>
 * <li>Find the first table of the path that lacks a column, and run {@code ADD COLUMN IF NOT EXISTS}. A column that some table of the path
 * has already gives its type to the others; of several types, the one that all those tables can store. Repeat with the catalog that results.</li>
 * <li>Do the same for the Kafka table. As after any ALTER, its consumers begin again at the ledgers.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * The commit is not changed, so no message is stored twice. None loses an admitted field: until a node has applied step 3, its consumers do
 * not know the field and commit no block with it, and afterwards it has applied step 2 as well. All nodes take the tables in the same
 * order, so the first statement in the DDL log decides the type, with or without the lease. The lease only keeps two nodes from using the
 * last free columns below the limit at once. Two Kafka tables that share targets can give these different types. Each Kafka table comes
 * last, so it sees them all, and reads no value that one of its targets cannot store.
 *
 * <p>Another shard takes rows only when it has applied as much of the DDL log as their writer, so it has the column too.
 *
 * <h2>After a crash</h2>
 * Some targets may have a column that nothing fills yet. The message is not committed, so whoever reads it next goes on with step 2.
 */
@NullMarked
package io.millrace.database.table.newfield;

import org.jspecify.annotations.NullMarked;

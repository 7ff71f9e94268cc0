/**
 * Applies the TTL of tables to their parts: in merges, in the background, and on request. Nothing here is durable.
 *
 * <h2>Steps</h2>
 * A merge or drop that is based on a TTL
 * <ol>
 * <li>reads the structure version of its table partition,</li>
 * <li>checks that this node has applied the whole DDL log, and that the TTL is still the same,</li>
 * <li>commits under that version.</li>
 * </ol>
 * A statement that changes a TTL is logged, and then raises all structure versions of the table. A mutation applies the TTL too,
 * unless its node is behind in the DDL log when it starts a part. It could then wait in step 2 for an ALTER that waits for the mutation.
 *
 * <h2>Guarantees</h2>
 * Once such a statement has answered, no node deletes by the old rule: its step 2 sees the statement, or its step 3 fails.
 */
@NullMarked
package io.millrace.database.table.ttl;

import org.jspecify.annotations.NullMarked;

/**
 * The tables of a mirror, and the values that its changes leave out. {@code formats.debezium} has the terms, and {@code pipelines.mirror}
 * changes the tables.
 *
 * <h2>Steps</h2> For a block with omitted columns, before its views:
 * <ol>
 * <li>Catch up with the mirror's table in all shards, and read all versions of the block's keys.
 * <li>Give each omitted column the value of the version before it, which may be in the block.
 * <li>A row without such a version keeps its list of omitted columns, and the view makes a dead letter of it. A row with a new key waits
 * with its topic partition until the delete of the old key has arrived, whose marker has the values.
 * </ol>
 *
 * <h2>Guarantees</h2> The changes of a key are in one topic partition, which has one block in flight. So the version before a change is
 * committed or in its block. If another node has taken over meanwhile, the block's commit fails.
 */
@NullMarked
package io.millrace.database.table.mirror;

import org.jspecify.annotations.NullMarked;

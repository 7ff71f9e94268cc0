/**
 * Finds the tables of a mirror in the catalog, and fills in the values that Debezium leaves out of a change. Debezium sends a placeholder
 * for a large value that an update has not touched, so the value must come from the previous version of the row. The package
 * {@code formats.debezium} defines the terms, and {@code pipelines.mirror} changes the tables when their source changes.
 *
 * <h2>Steps</h2> For a block in which some rows omit columns, before the Kafka table's views get the block:
 * <ol>
 * <li>Wait until the replicas that are read have all committed rows of the mirror's table, and read all stored versions of the keys of
 * those rows from all shards.
 * <li>Give each omitted column the value that the previous version of its row has. That version may be stored, or earlier in the block.
 * <li>A row without such a version keeps its list of omitted columns, and the view turns the row into a dead letter. A row that has got a
 * new key takes its values from the delete marker of its old key. Until that delete has arrived, the row's topic partition waits.
 * <li>A delete that tells what its row had is compared with the version that it replaces. If another row of the same transaction has taken the
 * key, the delete is left out. If its key may be no real value, it becomes a dead letter. In a topic with several source tables, a change that
 * would replace another table's row makes its topic partition wait.
 * </ol>
 *
 * <h2>Guarantees</h2> All changes of one key are in one topic partition, and a topic partition has only one uncommitted block at a time. So
 * the version before a change is either committed or in the same block. If another node has taken over the topic partition meanwhile, the
 * block's commit fails, so values from a stale look-up are never stored.
 */
@NullMarked
package io.millrace.database.table.mirror;

import org.jspecify.annotations.NullMarked;

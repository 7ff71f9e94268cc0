/**
 * ON CLUSTER. A statement that changes rows is queued for all shards ({@code coordination.oncluster}), and one that acts on a single node
 * is sent to all live nodes.
 */
@NullMarked
package io.millrace.database.statement.oncluster;

import org.jspecify.annotations.NullMarked;

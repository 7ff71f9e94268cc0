/** Moves rows of a table to another shard: what the protocol in {@code storage.move} needs to know of SQL. */
@NullMarked
package io.millrace.rebalance.move;

import org.jspecify.annotations.NullMarked;

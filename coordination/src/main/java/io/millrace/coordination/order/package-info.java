/**
 * Statements that change the rows of all shards.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/orders                       persistent   empty; its version is the number of the newest order
 * /cluster/orders/queues/&lt;shard&gt;/&lt;n&gt;    persistent   empty; the shard has not made the change of order n yet
 * </pre>
 */
@NullMarked
package io.millrace.coordination.order;

import org.jspecify.annotations.NullMarked;

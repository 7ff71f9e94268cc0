/** The feature that moves rows between shards. Start at {@code rebalance.run}. */
@NullMarked
package io.millrace.rebalance;

import org.jspecify.annotations.NullMarked;

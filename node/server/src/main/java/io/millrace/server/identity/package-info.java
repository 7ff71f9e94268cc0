/** Which node, shard and cluster a data directory belongs to, and the check that ZooKeeper still has that cluster, not an older copy. */
@NullMarked
package io.millrace.server.identity;

import org.jspecify.annotations.NullMarked;

/**
 * What a node does when ZooKeeper no longer has the history that its disk was written by.
 *
 * <h2>Terms</h2>
 * <i>history</i>: the DDL log and the logs of the tables. <i>finding</i>: a proof that ZooKeeper is another cluster's, was emptied, or
 * was restored from an older copy. <i>rescue mode</i>: the state of a node after a finding, until it starts again. {@code server.zkrecovery} is the way out.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>After each connection to ZooKeeper, the first one included, one thread compares the history with the disk. No other request is
 * sent meanwhile. The server compares the cluster's id and the DDL log, and each open replica its table's log.</li>
 * <li>A replica that is opened later compares its log before it registers.</li>
 * <li>A difference may be that of a server that lags. It is a finding only if it is still there after a request that went through
 * the leader ({@link io.millrace.coordination.znode.ConfirmedRead}). That of a table stops the table at once, but is a finding only at
 * the end of the DDL log, which may drop the table and create it again.</li>
 * <li>Two findings need no comparison: a commit gets a log index that the replica had applied before, and the fence disappears
 * within one session.</li>
 * <li>After a finding the session is closed, and every request fails as it does in an outage.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Whatever changes or deletes data needs ZooKeeper first, so in rescue mode the disk stays as it is. No write is acknowledged at a log
 * index that this node would skip.
 *
 * <h2>After a crash</h2>
 * The mode is not stored. The next start compares again, so it ends the mode if the right ZooKeeper is back.
 */
@NullMarked
package io.millrace.coordination.zkrecovery;

import org.jspecify.annotations.NullMarked;

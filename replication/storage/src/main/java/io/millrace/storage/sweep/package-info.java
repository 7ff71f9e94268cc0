/**
 * Deletes the objects of cold parts that nobody needs. Nothing else deletes one.
 *
 * <h2>Terms</h2>
 * The <i>sweeper</i> of a disk is the node with its lease. A node <i>needs</i> a part from before the first byte of its upload, while it
 * has a record of it, while it reads it, and while it keeps it after a recovery of ZooKeeper. A node <i>vouches</i> for a table if it has
 * applied the table's log to its end, or if the whole DDL log leaves no such table. An object is <i>unneeded</i> in a round if all nodes
 * vouch for its table, each log of the table has a replica among them, and none needs the part.
 *
 * <h2>Layout</h2>
 * <pre>
 * {cluster id}/{table uuid}/{part id}.sst   an object; a key of any other form is never deleted
 * {cluster id}/users/{user's id}            the marker of a cluster that uses the folder; written in each round
 * {cluster id}/users/{user's id}.since      written once
 * {cluster id}/users/rounds/{run}.{round}   the marker of the latest round; only in the folder of the present id
 * /cluster/sweeps/{run}                     in ZooKeeper, empty: its version is the last round of that run of a node
 * /leases/sweep-{disk}                      in ZooKeeper
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Count the round in ZooKeeper, write its marker, and delete those of earlier rounds. In the folder of each id that the cluster has had:
 * write the cluster's marker, and list objects and unfinished uploads. Leave out what a live node needs. Nobody reads a log for that, so
 * tables without garbage cost ZooKeeper nothing.</li>
 * <li>Read the registered nodes, and ask each of them about the rest. It applies the logs to their ends, and then checks what it needs. If
 * one does not answer, or the nodes have changed meanwhile, the round ends. Leave out folders with a marker of another cluster, and all if
 * there is a marker of a round that ZooKeeper has not counted.</li>
 * <li>Delete what is unneeded now, and was so in a round that ended a grace period before this one began to ask.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * <b>After the first round, the part is not in the set at its log's end, and never will be.</b> It was listed, so its upload had begun
 * before anyone was asked. Its commit checks the uploader's fence, also if another node sends it under the uploader's fence token. The
 * uploader needs it until its log has decided, also while the outcome is unknown. So the uploader has given it up, or has applied its
 * removal, or is another run of the node, or was removed. In the last two cases its fence admits no more commits, so a commit is in the log
 * that a replica has applied before it answered. Part ids are never used twice.
 *
 * <p><b>After the second round, nobody reads it.</b> A replica that answered early in the first round may have seen the part afterwards.
 * Now each one is past its removal, and has neither a stand-in nor a reader. A node that joins later may see the part in the log, but
 * serves no query before it is past the removal too.
 *
 * <p>Neither guarantee depends on the lease or on a clock: a sweeper that is paused, or one of two, deletes only dead objects. Nodes answer
 * by part id, so it does not matter which disks they have, or that two disks name one place. The grace period is only a margin.
 *
 * <p>A node that is stopped or in rescue mode does not answer. One that clones, lags, or has the table closed (detached,
 * kept for UNDROP) does not vouch. The cold parts of a shard that has lost all its nodes stay as long as its log.
 *
 * <p>A recovery of ZooKeeper gives the cluster a new id, and the former one may live on beside it: see {@code FolderUsers}. A copy of the
 * disks together with ZooKeeper has the same id: see {@code RoundMarkers}. It is seen only once the other has done a round since the copy.
 *
 * <h2>After a crash</h2>
 * Only the markers and the counts of rounds are durable. The next sweeper begins with a first round.
 */
@NullMarked
package io.millrace.storage.sweep;

import org.jspecify.annotations.NullMarked;

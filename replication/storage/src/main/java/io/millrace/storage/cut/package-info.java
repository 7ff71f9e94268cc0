/**
 * A consistent cut: the parts of all replicas, and the ledgers' positions, as of one ZooKeeper transaction. Nothing pauses.
 *
 * <h2>Terms</h2>
 * <i>coordinator</i>: the node that takes the cut. <i>marker</i>: its znode, whose transaction is the instant of the cut. <i>armed</i>: a
 * replica that checks for the marker. <i>capture</i>: a replica's parts and mutations at that instant. <i>ledger history</i>: the positions
 * of ledgers in the entries that it has applied while it was armed.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/cuts/&lt;id&gt;   ephemeral, empty   the marker; deleted when the captures are in
 * </pre>
 * Nothing is on disk. {@link io.millrace.storage.cut.CutMessage} has the messages.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The coordinator calls the live nodes, and each arms its replicas of the wanted tables.</li>
 * <li>It reads the ledgers, after a request through ZooKeeper's leader.</li>
 * <li>It creates the marker, and reads the ledgers again.</li>
 * <li>An armed replica checks for the marker after each reading of its log. It applies only the entries before the marker, then captures,
 * then goes on. The node holds the files of its captures until the call ends.</li>
 * <li>The coordinator finds nodes for each part. A ledger that was last written before the marker counts as it is. Any other is that of
 * step 2, advanced by the ledger histories.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Reads of one session never go back. So entries that were read before a check that found no marker are older than the marker, and a
 * reading that follows a check that found it has all older entries. A replica whose session changes, or that clones, captures nothing.
 * <p>
 * An entry that was applied before step 1 is older than the ledgers of step 2, and any later one is in a ledger history. So each ledger is
 * past all messages that have rows in the cut, and past no other that would have any. It may lack a commit that gave these tables no row,
 * or a seek, if that came during the steps. If any of this cannot be shown, the attempt fails and the caller makes another.
 *
 * <h2>After a crash</h2>
 * If the coordinator dies, its calls break, the nodes release the files, and the marker ends with its session. If another node dies, its
 * files are read from the other replicas that hold them.
 *
 * <h2>Failpoints</h2>
 * {@link io.millrace.storage.cut.CutFailpoints}.
 */
@NullMarked
package io.millrace.storage.cut;

import org.jspecify.annotations.NullMarked;

/**
 * Moves rows of a table from one shard to another, while inserts, merges, mutations and queries go on.
 *
 * <h2>Terms</h2>
 * The <i>mover</i> is a replica of the source shard. The <i>receivers</i> are the live replicas of the target shard, and the first is the
 * <i>primary receiver</i>. A <i>copy</i> is a prepared part on the receivers, with the moving rows of one source part or of a few
 * neighbours. It is <i>valid</i> for the present parts while their lineages add up to its sources', and no mutation came between.
 *
 * <h2>Layout</h2>
 * A move has no znode and no record of its own. It writes the table's placement and both logs. {@link MoveMessage} has the messages.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Call the receivers. Each checks its schema and its free space.</li>
 * <li>Copy in rounds. The mover reads the rows with all mutations applied, and streams them to the primary receiver. The other receivers
 * fetch the copies from it. Copies that are no longer valid are dropped and made again. The primary receiver uploads the copy of a cold
 * part, if the table's {@link io.millrace.storage.mergescheduler.TargetDisk} says so, and the others read only its file tail.</li>
 * <li>For slots: when little is left, freeze the placement, so that writers wait, and copy the rest.</li>
 * <li>Each receiver confirms that it has all copies, and sends its fence token.</li>
 * <li>Apply the source's log to its end. If the copies are still valid for all rows, commit one transaction: the copies in the target's
 * log; in the source's log the drop of the parts, or a lightweight DELETE of the slots; the placement; and checks of the fence tokens and
 * the ON CLUSTER statements. Otherwise go on with step 3, or thaw and go on with step 2.</li>
 * <li>The mover and the receivers apply the entries.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * <ul>
 * <li>Each row is in one shard. A move of slots commits only if the source's log has no entry that the mover has not seen. So the freeze
 * only helps it to finish: a writer that ignores the freeze loses no row. A move of whole parts checks their structure versions.</li>
 * <li>Copies get new block numbers in the order of their sources. So the last row of a key stays the last, and no earlier mutation of the
 * target touches them, not even the DELETE of a move in the other direction.</li>
 * <li>A merge that began before the DELETE does not commit after it, where that matters ({@link MergeEffect}).</li>
 * <li>The object of a cold copy is not swept while it can be committed. The primary receiver needs it as a prepared part, and the
 * transaction checks its fence token.</li>
 * <li>Of two movers, or after a thaw, only the one that has the placement's present version commits.</li>
 * </ul>
 *
 * <h2>After a crash</h2>
 * A receiver whose call ends deletes its copies. If it has sent its fence token, it raises its fence first and lets its log decide, as does
 * one that restarts. The first writer that has waited 10 s thaws a placement that was left frozen. A mover whose reply is lost raises its
 * fence and looks for its entry in the source's log. A move that was not committed starts again from nothing.
 */
@NullMarked
package io.millrace.storage.move;

import org.jspecify.annotations.NullMarked;

/**
 * Statements that all nodes apply, in one order.
 *
 * <h2>Layout</h2>
 * <pre>
 * /ddl/log                         persistent   empty; its version rises with each statement
 * /ddl/log/log-&lt;ten digits&gt;        persistent   ddl/1 or ddl/2: statement, initiator, attributes, token, format level
 * /ddl/results/&lt;index&gt;/&lt;node&gt;      persistent   ddl-result/1: error code, message
 * /ddl/applied/&lt;node&gt;              persistent   ddl-applied/1: installation id, index up to which it has applied the log
 * /ddl/snapshot                    persistent   ddl-snapshot/1: its index, first index that the log keeps, names of its pieces
 * /ddl/pieces/piece-&lt;ten digits&gt;   persistent   ddl-piece/1: a slice of the snapshot's text
 * </pre>
 *
 * <h2>Steps</h2>
 * 1. The initiator appends the statement (a fenced write: exactly once). 2. Each node applies the statements in order,
 * 3. remembers the index durably on its own disk, 4. writes its result. 5. The initiator waits for the results.
 *
 * A statement names the format level that it needs: that of the previous release, or else this one's. It is appended only when all nodes
 * have that level. A lower-level node that starts later stops before it, and resumes there after its upgrade.
 *
 * <h2>Truncation</h2>
 * A snapshot, the definitions that all statements up to an index have led to, replaces the beginning of the log. A new node, or one whose
 * data directory was emptied, first raises its fence, then reads the snapshot, then follows the log from there.
 * <ol>
 * <li>Each node periodically reports how far it has applied the log. Go on if all known nodes, stopped ones included,
 * have applied more than twice as many statements as are kept.</li>
 * <li>Write the pieces of a snapshot of this node.</li>
 * <li>One multi makes it valid: {@code /ddl/snapshot}, expecting the version that was read, with a check that the pieces are there.</li>
 * <li>Delete all other pieces.</li>
 * <li>In one session read {@code /ddl/snapshot}, then the known nodes, then how far they are.</li>
 * <li>One multi raises the first kept index, to the lower of the snapshot's and the slowest node's less what is kept, expecting the
 * version read in 5; and puts a guard in place of the very first statement, which nodes of the first format level cannot read.</li>
 * <li>Read as in 5. If a node is there that has not applied all that is to be deleted, let it catch up first.</li>
 * <li>Delete the results, then the statements below the first kept index, the oldest first, but for the guard.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * All nodes see the same statements in the same order. Indexes rise; they may have gaps.
 * <p>
 * <b>No node misses a statement that was deleted.</b> A node that had raised its fence when 5 read the nodes counts there, and an emptied data
 * directory has an installation id with no reported progress yet. One that raises it later reads the snapshot after that, so it finds that
 * of 5 or a newer one, which covers all that is deleted. A level 1 node that starts on an empty directory after 6 stops at the guard; if it
 * has started before, 7 sees it. A node that was removed (its znode {@code /writers/<node>} deleted) and comes back, or has an old copy of
 * its data directory, finds the first kept index above its own and fails ({@link io.millrace.coordination.ddl.DdlTruncatedException}).
 *
 * <h2>After a crash</h2>
 * Between 2 and 3 a node applies a statement again: statements must be idempotent.
 * Between 3 and 4 the result is missing for good. Between any two steps of a truncation: the log and the snapshot, old or new, are whole, and
 * the next truncation, by any node, removes what is left over.
 */
@NullMarked
package io.millrace.coordination.ddl;

import org.jspecify.annotations.NullMarked;

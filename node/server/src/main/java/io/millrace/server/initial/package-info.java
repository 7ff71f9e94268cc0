/**
 * Statements that a cluster is created with: files of SQL, run once for the whole cluster, when it starts for the first time.
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * /initial-statements   persistent   initial-statements/1: the hashes of the statements that were run, in order; whether all have run
 * </pre>
 *
 * <h2>Steps</h2> They run on each node that is started with such files, before it answers any other statement:
 *
 * <pre>
 * 1. If the DDL log has a statement and the znode is not there, the cluster was created without them: nothing is run.
 * 2. Take the lease. A node that does not get it waits until all statements have run.
 * 3. Create the znode, if it is not there.
 * 4. Run the next statement.
 * 5. Write its hash into the znode, by compare-and-set.
 * 6. After the last one, mark the znode as complete.
 * </pre>
 *
 * <h2>Guarantees</h2> Each statement takes effect once, unless its node ends between 4 and 5.
 *
 * <h2>After a crash</h2> Another node gets the lease, or the same one when it is back, and continues after the last hash. It runs the
 * statement once more that the crash has left between 4 and 5: with IF NOT EXISTS that does nothing, and the rows of an INSERT are
 * known by their deduplication token.
 */
@NullMarked
package io.millrace.server.initial;

import org.jspecify.annotations.NullMarked;

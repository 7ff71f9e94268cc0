/**
 * Reads the parts of a table in rounds, each part once, while inserts and merges go on. Jobs are built on this.
 *
 * <h2>Terms</h2>
 * A <i>round</i> takes the parts whose block numbers lie above those of the earlier rounds, up to the end that the table's log had when the
 * round began. A <i>batch</i> is the rows of a round that one transaction accounts for. The reader's {@link
 * io.millrace.coordination.table.JobCursor} says how far it has got, and is kept in the head of the log.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Open a round. From now on no parts above the cursor are merged.</li>
 * <li>Read where the log ends, and write that into the cursor as the round's bound. Parts above the bound are merged again.</li>
 * <li>Read a batch, and move the cursor past it in the transaction that commits what was made of the batch. Repeat this until the round is
 * read.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Every merge checks the head of the log in its transaction, so no part ever has rows of two rounds. Every write of the cursor expects the
 * version of the head that it was decided on, so a batch is committed once even if two nodes read it.
 *
 * <h2>After a crash</h2>
 * Any replica can go on from the cursor, because the parts of a round stay as they are until the round is over.
 */
@NullMarked
package io.millrace.database.round;

import org.jspecify.annotations.NullMarked;

/**
 * Gathers small inserts into shared parts: {@code async_insert}.
 *
 * <h2>Terms</h2> A <i>queue</i> takes the inserts of one table, user and set of settings. It groups them into <i>batches</i>, and its
 * thread <i>flushes</i> one batch at a time. An insert is <i>answered early</i> if its client does not wait for the flush.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The statement parses its data and runs defaults, constraints and views. So a bad insert fails alone, and its client gets the error.
 * <li>It joins a batch. If there is no room, or the catalog has changed since step 1, it commits by itself.
 * <li>The queue's thread writes one set of parts for the batch.
 * <li>One multi commits the parts and the block hashes of all inserts. They are the hashes that normal INSERTs would have. If one exists,
 * nothing is applied. That insert is committed as a normal INSERT, which decides what of it is a duplicate. Then step 3 is repeated
 * without it.
 * <li>An insert that repeats a hash of its own batch was left out so far. It is committed alone, without the rows that are stored now.
 * <li>The waiting clients get their answers.
 * </ol>
 * Steps 3 to 5 pass the failpoints of any insert.
 *
 * <h2>Guarantees</h2> An insert's rows and hashes are stored together or not at all. So a retry is stored once, in any batch, on any node.
 *
 * <h2>After a crash</h2> The queues are in memory. Inserts that were answered early and not committed are lost.
 */
@NullMarked
package io.millrace.database.table.asyncinsert;

import org.jspecify.annotations.NullMarked;

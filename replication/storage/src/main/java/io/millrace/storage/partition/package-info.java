/**
 * Moves parts between tables, and between a table and its detached parts. Also runs FREEZE.
 *
 * <h2>Terms</h2>
 * A <i>handover</i> takes parts out of a table, puts parts into one, or both. A part that enters a table is a <i>copy</i>: a new part
 * in that table's layout. An <i>overwrite</i> is a parts-replaced entry whose results have other rows than its sources.
 *
 * <h2>Layout</h2>
 * {@code <table>/receipts/<node>} has the token of the node's last handover in the table. {@code storage.detached} has the folders.
 *
 * <h2>Steps of a handover</h2>
 * <ol>
 * <li>Write the copies and record them as prepared. Their sources must be local, and must have had all mutations. The copy of
 * a cold part is uploaded, if the target's {@link io.millrace.storage.mergescheduler.TargetDisk} says so.</li>
 * <li>Read the structure versions, apply the log to its end, and choose the parts that leave. If one has no copy, go back to step 1.
 * Put the parts to attach or detach into a folder that is named after the token.</li>
 * <li>Commit the entries of both tables and the receipt in one transaction. If a version has moved, go back to step 2.</li>
 * <li>Resolve that folder by the outcome, apply the entries, and forget the block hashes of the rows that left.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Each row is in one place: the source table, the target table or the detached parts. Each copy has a log entry of its own, in the
 * order of the sources, so the last row of a key stays the last. REPLACE PARTITION merges its sources into one copy and commits an
 * overwrite: the old parts stand in until a replica has the copy. They never cover it wholly, so no repair brings them back.
 * A job has kept block numbers free, so its overwrite can have one copy for each source ({@link PartitionOverwrite}).
 *
 * <h2>After a crash</h2>
 * The log decides about prepared copies, as for an insert. The next command on the table raises the fence, reads the receipt and resolves
 * the folder. The same happens if the outcome of step 3 is unknown. Block hashes stay if step 4 was not finished.
 */
@NullMarked
package io.millrace.storage.partition;

import org.jspecify.annotations.NullMarked;

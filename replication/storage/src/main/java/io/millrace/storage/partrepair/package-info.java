/**
 * Repairs a part that no live replica has, or declares it lost.
 *
 * <h2>Terms</h2>
 * The <i>history</i> of a part is the tree of merges and inserts that made it, as far as the log has it. A missing part is assembled from
 * its ancestors in that tree. A <i>copy</i> is a part in it that some replica has, a <i>gap</i> one that none has. To <i>replay</i> a gap
 * is to read its messages from Kafka and run the views again.
 *
 * <h2>Layout</h2>
 * Only log entries, from format level 4: parts-replaced and part-lost. A part-lost that names an ancestor leaves the part set as it is.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Apply the log to its end, ask all registered replicas what they have, and choose the ancestors.</li>
 * <li>Replay the gaps as prepared parts. Each must reach its recorded content checksum.</li>
 * <li>For each gap that is left, forget its block hashes and commit part-lost. If no ancestor is left, do so for the part itself.</li>
 * <li>Fetch the copies, merge the ancestors, and commit the result in place of the part, as a merge does.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Steps 3 and 4 expect the structure version, so a part is replaced or declared lost once, and never after a drop.
 *
 * <p>Step 3 needs every registered replica to confirm that it has no file of the part, not even a damaged one, and no hole in it. It needs
 * the same answer from Kafka twice, with a pause between; a failed request does not count. Only a replica that once had the whole table
 * runs it, so a cluster that is started on empty disks by mistake loses nothing.
 *
 * <p>Deleted rows do not come back. A copy is used only if the history or the lineage shows that it belongs to the part, and it gets the
 * mutations that it lacks. A replica that has reported one of these as purged leaves the work to the others. Replayed ancestors are used
 * only if the merges kept all their rows, or the result has the checksum of the part.
 *
 * <h2>After a crash</h2>
 * The log decides about prepared parts. Fetched copies have no record and are deleted at startup. Any replica starts again at step 1, and
 * leaves out the ancestors that were declared lost.
 */
@NullMarked
package io.millrace.storage.partrepair;

import org.jspecify.annotations.NullMarked;

/**
 * Compares a mirror with its source while both change, and mends the rows that differ.
 *
 * <h2>Terms</h2> A <i>verification</i> compares one table. A <i>suspect</i> is a key whose rows differed when they were read, which lag may explain. The
 * <i>proof</i> of a place in the source's log shows that the mirror has committed all changes before that place.
 *
 * <h2>Layout</h2>
 * <pre>
 * /mirrors                      persistent  written when a verification is requested or ends, so that nodes read its children again
 * /mirrors/{uuid}               persistent  the Verification of the mirror with this Kafka table
 * /leases/mirror-verification   ephemeral   held by the node that runs all verifications
 * </pre>
 * No backup has them. If they are lost, each mirror is verified anew.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Read the source's catalog. Answer the mirror's question if the catalog can tell. Columns that differ count only after a proof.
 * <li>Read both tables by ranges of keys, and collect the suspects.
 * <li>For some suspects, read the stored versions, then the source's rows, and then the end of the source's log. Forget those that are equal now.
 * <li>Wait for the proof of that place. A key that gets another version meanwhile is no difference: if the change is later than the place it has
 * brought a whole row. Otherwise, or if it may have left out the large value that differs, the key goes back to step 3.
 * <li>Read the remaining keys on both sides once more. Those that still have their version, and still differ, are differences.
 * <li>Repair them, if that was asked for.
 * <li>Store how far the ranges have come, and in the end the verdict.
 * </ol>
 *
 * <h2>Steps of a repair</h2>
 * <ol>
 * <li>Write the source's rows, or delete markers, into parts.
 * <li>Read the ledgers, the end of the DDL log, and then the stored versions. If a version has changed, begin again without its key.
 * <li>Commit the parts, in a transaction that fails if the ledgers or the DDL log have changed.
 * </ol>
 *
 * <h2>Guarantees</h2> A key that keeps its version from step 3 to step 5 had no change on its way when the source was read, so lag is never reported as a
 * difference. A repaired row's version is above all versions that were stored in step 3. Every change that the mirror had not committed by the proof was
 * sent after those, so it replaces the repaired row.
 *
 * <h2>After a crash</h2> The next holder of the lease goes on after the stored key. A repair is committed wholly or not at all, and repeating it finds no
 * difference.
 */
@NullMarked
package io.millrace.pipelines.verify;

import org.jspecify.annotations.NullMarked;

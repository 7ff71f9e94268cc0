/**
 * Pipelines as code: makes a cluster equal to a folder of CREATE statements. The client only sends the text of the files.
 *
 * <h2>Terms</h2>
 *
 * An <i>object</i> is a database, table, view, dictionary, function or named collection. A <i>declaration</i> is its statement in a file. A
 * <i>property</i> is one piece of its definition, such as a column or the sorting key. <i>Drift</i> is a property that somebody has changed
 * in the cluster since the folder was applied. A <i>plan</i> is a list of <i>steps</i>, each a statement that a person could send.
 *
 * <h2>Layout</h2>
 *
 * The KeeperMap table {@code _folders.applied} has a row for each object that a folder has made or taken over. See {@code AppliedTable}.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 * <li>Plan: a function of the files, those rows and the catalog. Each step is tried on a catalog in memory, and the end must equal the
 * files.
 * <li>Take the folder's lease, and plan again. Go on only if the user has seen every step.
 * <li>Add to the rows all definitions that the objects will go through, and what will be owed: a REPROCESS, or the end of a pause.
 * <li>Run steps as the caller, each only if its object is as planned. After a while, answer; the client then begins at step 2 again.
 * <li>When no step is left, write the files' definitions into the rows, and delete the rows of dropped objects.
 * </ol>
 *
 * <h2>Guarantees</h2>
 *
 * Nothing changes if a file has a mistake. An object or a column is dropped only if its row has it as it is now. The rows hold hashes, and
 * those are taken with the secrets hidden.
 *
 * <h2>After a crash</h2>
 *
 * No list of steps is stored. The next plan begins with the catalog as it is. Because of step 3, it takes no state in between for drift, and
 * knows what is owed. A REPROCESS may run twice, which is harmless. If the rows are lost, plans drop nothing.
 */
@NullMarked
package io.millrace.folders;

import org.jspecify.annotations.NullMarked;

/**
 * Writes, lists, verifies and deletes backups. {@code backup.format} has the files of a finished one.
 *
 * <h2>Terms</h2> A <i>run</i> is one attempt to write or delete; it holds the <i>lock</i> of its place. A <i>note</i> says that a backup is
 * being written or deleted, and where it may have claims. A <i>claim</i> lies in a holder and names the files that an increment needs of
 * it. A backup is <i>dead</i> if its place has no manifest of it and no note that it is being written. To <i>sweep</i> it is to delete its
 * files but for the claimed ones.
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * locks/lock-&lt;n&gt;                  backup-lock/1: the run and its node. A takeover writes n + 1
 * locks/beat-&lt;run&gt;                a number that the run raises while it lives
 * &lt;id&gt;/note                       backup-note/1
 * &lt;id&gt;/claims/&lt;increment&gt;-&lt;run&gt;   backup-claim/1
 * &lt;id&gt;/packed                     a .zip before it gets its name
 * </pre>
 *
 * <h2>Steps of a backup</h2>
 * <ol>
 * <li>Take the lock.
 * <li>Take the cut.
 * <li>Write the note. An earlier note with the same key gives its id, so that its files count; all other backups in the place are deleted.
 * <li>Write a claim into each holder. Then see that the base is still there, and is not being deleted.
 * <li>Copy the rows of KeeperMap tables, and the parts that are neither in a holder nor in the folder.
 * <li>Write the contents, and see that all files are there.
 * <li>Write the manifest unless there is one. Take it back if the lock was lost meanwhile.
 * <li>Delete the files and claims of earlier runs, and the note.
 * </ol>
 *
 * <h2>Steps of a deletion</h2> It holds the lock.
 * <ol>
 * <li>Write the note.
 * <li>Delete the manifest.
 * <li>Sweep.
 * <li>Delete its claims, and sweep each holder that is dead. Then delete the note.
 * </ol>
 *
 * <h2>Guarantees</h2> An increment writes its claims and then looks at its base; a deletion marks the base and then reads the claims. So
 * one of them sees the other. The base's own claims protect the other holders until then. Only files of the names above, in the folder of
 * an id, are ever deleted, and a new backup in an old place has a new id.
 *
 * <h2>After a crash</h2> Before step 7 there is no backup; the same statement resumes, and DROP BACKUP removes what is there. After it the
 * backup is whole, and what step 8 has left goes with it. A deletion is finished by repeating it.
 */
@NullMarked
package io.millrace.backup.write;

import org.jspecify.annotations.NullMarked;

/**
 * The files on a node's disk that statements read and write: which files a path means, and how one changes as a whole. Nothing here
 * knows formats or rows. {@code ObjectSearch}, {@code ObjectFiles} and {@code StagedObject} do the same for the objects of a bucket; the
 * rest of this text is about the disk.
 *
 * <h2>Terms</h2>
 * The <em>target</em> is the file that an INSERT is for. A <em>staged file</em> has the new bytes until they are complete. A
 * <em>note</em> is a marker file by which the next start finds a staged file.
 *
 * <h2>Layout</h2>
 * <pre>
 * {user_files_path}/…                             the files that statements may name
 * {path}/table_files/{table's UUID}/…             the files of a File table without a path
 * {directory of the target}/.millrace-{id}.tmp    a staged file: perhaps a header, then rows
 * {path}/table_files/pending/{id}                 a note; its content is the target's path in UTF-8
 * {path}/table_files/pending/{id}@{size}@{from}   the same, once the staged bytes from {from} on are being appended at {size}
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Write the note, then the staged file, and sync that.
 * <li>Wait until no other thread changes the target.
 * <li>If the target is missing, empty or to be replaced, rename the staged file to it. Otherwise rename and sync the note, append and
 * sync. If that fails, truncate the target.
 * <li>Delete the staged file, then the note.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A reader of this node sees all of a change or none of it. Other programs can see a part of an append while it runs, and after a crash
 * until the node starts. Only one process may append to a file.
 *
 * <h2>After a crash</h2>
 * The start does step 4 for each note. Before that, it truncates the target if that ends with a part of the staged bytes. So a finished
 * append stays, and so does a file that somebody has changed in the meantime.
 */
@NullMarked
package io.millrace.database.file;

import org.jspecify.annotations.NullMarked;

/**
 * The files of a backup, and how they are read.
 *
 * <h2>Terms</h2> A <i>place</i> has at most one finished backup, whose random <i>id</i> names its folder. The file {@code manifest} is the
 * <i>head</i>: it is small, never encrypted, and written last. It points to the <i>contents</i>. A <i>piece</i> is a range of a file with a
 * checksum of its own. A <i>holder</i> is an earlier backup that has pieces of this one.
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * manifest                            the head: a value of type backup/1, as in coordination.codec
 * &lt;id&gt;/contents-&lt;run&gt;                 pieces: the parts of each table and shard, a line of JSON for each; the rows of each
 *                                     KeeperMap, a line of Base64 for each; last the overview, one object of JSON
 * &lt;id&gt;/definitions-&lt;run&gt;.sql          for people, without secrets; not with a password
 * &lt;id&gt;/parts/&lt;part id&gt;-&lt;checksum&gt;     the file of one part
 * &lt;id&gt;/parts/pack-&lt;hash of names&gt;     the files of many small parts, one after the other
 * </pre>
 *
 * A {@code .zip} has the same entries. With a password each piece is sealed by itself; see {@link
 * io.millrace.backup.format.BackupKey}. {@code backup.write} has the steps, and the files that they keep meanwhile.
 *
 * <h2>Guarantees</h2> Each piece is compared with its checksum before its last byte is handed out. No name in a manifest leads out of the
 * folder of a backup, and no holder out of the places that the configuration allows.
 */
@NullMarked
package io.millrace.backup.format;

import org.jspecify.annotations.NullMarked;

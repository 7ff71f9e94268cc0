/**
 * Power failures under a real node. A preloaded library, {@code src/test/c/record_syncs.c}, records what the node has synced, and kills
 * it. The test then replaces the node's directory by one that a disk could have after a power failure at that moment.
 *
 * <h2>Layout</h2>
 * There is one record for each inode. A record that is empty or missing means that the inode was never synced.
 *
 * <pre>
 * f&lt;inode number&gt;   the bytes of a file at its last fsync, fdatasync, or write with O_SYNC or O_DSYNC
 * d&lt;inode number&gt;   the entries of a directory at its last fsync, one a line: the name of the entry's record, a space, its name
 * </pre>
 *
 * <h2>Guarantees</h2>
 * The disk keeps only what POSIX promises. The sync of a file does not make its name durable, and the sync of a directory covers neither
 * its own name nor the bytes of its files.
 */
@NullMarked
package io.millrace.clustertests.power;

import org.jspecify.annotations.NullMarked;

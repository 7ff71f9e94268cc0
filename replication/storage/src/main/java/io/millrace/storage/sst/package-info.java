/**
 * The bytes of a part's file, written and read without RocksDB. {@link io.millrace.storage.sst.SstTable} has the layout. Nothing here opens
 * a file: the caller supplies the bytes.
 *
 * <h2>Terms</h2>
 * The <i>rank</i> of a key is one number that sorts as the keys of a part do. The file tail is the end of a file, from the block that has
 * the index directory or else the manifest.
 *
 * <h2>Guarantees</h2>
 * No value is given out before the checksum of its block is compared, and before the block is known to be the one that the index names:
 * all its keys are the part's, and its last key is the index's. Anything else is a
 * {@link io.millrace.coordination.failure.CorruptionException}, and so is a file that RocksDB's own writer made in early releases.
 */
@NullMarked
package io.millrace.storage.sst;

import org.jspecify.annotations.NullMarked;

/**
 * The files of cold parts, in an {@link io.millrace.storage.object.ObjectStore}: uploads, reads by ranges, the cache and the disk's health.
 *
 * <h2>Terms</h2>
 * A <i>block</i> is the unit of checksum and compression in a file, and a <i>block span</i> is a run of adjacent blocks. Every replica
 * keeps the file's tail; see {@code storage.sst}. A disk counts as unreachable from the moment that a request and the probe after it have
 * failed, until a probe is answered. A failed probe does not count if something has arrived since it began.
 *
 * <h2>Layout</h2>
 * <pre>
 * &lt;cache&gt;/&lt;last two digits of the part id&gt;/&lt;part id&gt;_&lt;offset&gt;_&lt;length&gt;.blocks   one span, as it is in the object
 * </pre>
 * The modification time of a file is when it was last used. Files with other names are left alone.
 *
 * <h2>Steps of reading a block</h2>
 * 1. Look among the decoded blocks in memory. 2. Look among the finished downloads. 3. Read it from the cache. 4. Wait for the download
 * that has it, or request one. A block that fails its checks is dropped from all of these and fetched once more.
 * <p>
 * Scans report their reads to a {@link io.millrace.storage.cold.ReadAhead}, which prefetches the following granules and has them cached.
 * Merges and mutations report nothing, so they neither fill the cache nor change its order. Moves and backups do not use it at all.
 *
 * <h2>Guarantees</h2>
 * Each block is checked when it is decoded, wherever it came from. No thread waits for the store under a lock, and every wait can be
 * cancelled at once. What is cached is served while the disk is unreachable.
 *
 * <h2>After a crash</h2>
 * A file of the cache that has the wrong size is deleted at the start, and one with wrong bytes when they are read. Files of parts that
 * were removed just before the crash are evicted as they age.
 */
@NullMarked
package io.millrace.storage.cold;

import org.jspecify.annotations.NullMarked;

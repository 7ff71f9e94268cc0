/**
 * Where parts and small records are kept on a node. Disk operations are behind {@link io.millrace.storage.medium.Medium}; this package
 * decides their order. The layout below is that of production.
 *
 * <h2>Terms</h2>
 * A part is <i>prepared</i> when its bytes are here and its insert is not known to be committed, <i>known</i> when the log
 * names it and its bytes are elsewhere, <i>local</i> when the log names it and its bytes are here. A <i>stand-in</i> was
 * replaced in the log, and is kept until its replacement is local.
 *
 * <p>A part is <i>pending</i> while its file is in {@code parts} and not yet in the database; it is read from that file. Only the second
 * layout, of format level 8, has pending parts and statistics. A store changes to it when its node has started.
 *
 * <p>The file of a small inserted part is <i>unsynced</i> while the write-ahead log has a copy of it instead. Only pending parts are.
 * The copy repairs the file when it is damaged, or when its sync has failed.
 *
 * <p>The bytes of a <i>cold</i> part are an object on an S3 disk. The node keeps only the file tail, with the manifest and the index of
 * blocks; for its state, the tail counts as its bytes.
 *
 * <h2>Layout</h2>
 * <pre>
 * &lt;directory&gt;/LOCK               held by the process that has the store open
 * &lt;directory&gt;/db/                one RocksDB
 * &lt;directory&gt;/parts/&lt;partId&gt;.sst  a part's file, served byte for byte; unless it is pending, a hard link to the database's
 * &lt;directory&gt;/tmp/&lt;partId&gt;.sst    being written or received
 * &lt;directory&gt;/quarantine/&lt;partId&gt;.sst  damaged, or suspect; kept until a good copy is here
 * &lt;directory&gt;/tails/&lt;partId&gt;.sst  of a cold part: "MRTL"(4) version(2) tail CRC32C(4)
 *
 * column family parts   the pairs of all parts; only ever filled by ingesting files, never compacted
 *                       (made here and not by RocksDB, see SstTable; files that it made itself are read alike)
 * column family meta    write-ahead log, synced:
 *   'V'                              version of this layout: "1" or "2"
 *   'P' | tableId(16) | partId(16)   part record: "MPRR"(4) version(2) … CRC32C(4)
 *                                    version 2, only for merged parts and stand-ins, has lineage(8) before the CRC
 *                                    version 3, only for parts with a data version, has lineage(8) and data version(8) there
 *                                        version 4, only for cold parts, has disk and folder after those
 *   'S' | length(1) name | key       entry of a {@link MetaSpace}, its bytes are its owner's
 *                                    the space "statistics" has those of each part by its id, written without a sync
 *                                    the space "unsynced" has the bytes of each unsynced file by its part's id
 *                                    the space "dropped-tables" has a key for each table that was dropped since the start
 * </pre>
 *
 * <h2>Steps of taking in a block's parts</h2>
 * 1. Write each part to {@code tmp}. 2. Sync the files, link them into {@code parts}, sync the directory. 3. Remove their names
 * in {@code tmp}; in the first layout, have RocksDB ingest them from there in one call. 4. Record the parts as prepared, synced. A small
 * block leaves out the syncs of step 2, and the batch of step 4 has copies of its files.
 *
 * <h2>Steps of ingesting pending parts</h2>
 * 1. Sync the unsynced files of a batch, and delete their copies. 2. Give its files spare names in {@code tmp}, and have RocksDB ingest
 * those in one call. Their bytes stay as they are. No record changes: a start sees which files the database has.
 *
 * <h2>Steps of taking in a received part</h2>
 * 1. Compare the file's size and checksum with what the log says, its blocks with their checksums, and what its manifest says of
 * table, part, rows and content with the log. 2. Link it and take it out of {@code tmp}, as above. The caller records it as local,
 * together with whatever else must become durable with it.
 *
 * <p>The content is not decoded in 1. Its checksum was made of the values before they were encoded, the file's of the bytes
 * after; the log has both from the writer in one entry, so a file with the log's bytes has the log's content unless the writer
 * encoded something else than it hashed, and then no replica could give a better copy.
 *
 * <h2>Steps of an upload</h2> 1. Claim the part's id, in memory, and begin the object. 2. Send the pairs. 3. Complete the object. Then
 * the part's tail is taken in and the part is recorded as prepared, and only then does the claim end. So {@link
 * io.millrace.storage.store.ColdParts#needed} has the part from before its first byte until the log has decided about it.
 *
 * <h2>Steps of taking in a tail</h2> 1. Read it from the object, and compare its checksums, the object's size and the manifest with the
 * fact. 2. Write it to {@code tmp}, sync, and move it to {@code tails}. The caller records the part. A damaged tail is deleted instead of
 * quarantined. A damaged object changes nothing here: no replica has a better one.
 *
 * <h2>Steps of recording</h2>
 * 1. Write one batch, synced.
 *
 * <h2>Steps of deleting a part</h2>
 * 1. Take it out of the database unless it is pending, after its record is gone. 2. Remove its name in {@code parts}.
 *
 * <h2>Steps of putting a part aside</h2>
 * 1. Move its file from {@code parts} to {@code quarantine}, sync. 2. Take it out of the database.
 *
 * <h2>Steps of opening</h2>
 * 1. Empty {@code tmp}, delete the records that dropped tables have left, and write each unsynced file again from its copy.
 * 2. Delete the bytes of parts that no record names, and the tails of known parts; quarantine the bytes of known
 * parts, and in the first layout what is left of parts that the database has lost. 3. Make the names in {@code parts} those of the database
 * and of the pending parts; delete from {@code quarantine} what no record names, and what is here again. A part with statistics is then
 * opened by its record and the size of its file. Its manifest is read and checked when it is first needed.
 *
 * <h2>Damage</h2>
 * Every byte is under a checksum: RocksDB's of each block when it is read, the file's when it is sent, received or scrubbed. The first
 * reader that finds damage in a local part gets a {@link io.millrace.coordination.failure.CorruptionException} that names it, and from then
 * on the part cannot be read. Its table makes it known instead of local; with the last reference its file moves to {@code quarantine} and
 * leaves the database. Before it is fetched, the file is checked once more: it is taken in again when it is good after all, as when only
 * the database's name of it was lost, and keeps its name in {@code quarantine} until it is in. A good copy from another replica deletes it.
 * RocksDB reads the neighbours of a file that it takes in, so damaged neighbours are taken out at once and taking in is tried again.
 *
 * <h2>Guarantees</h2>
 * One {@link StoreBatch} is durable whole or not at all. A part's bytes are deleted after its record and its last reference.
 * A damaged part is never read, served or deleted before there is a good copy, or the part itself is dropped.
 *
 * <h2>After a crash</h2>
 * At start {@code tmp} is emptied; files in {@code parts} and in the database that no record names are deleted (crash in 2 to 4, or between
 * a record's removal and its bytes'), those of known parts are quarantined. Prepared parts stay: the log decides about them. A missing name
 * in {@code parts} is linked again. A local part without bytes, or with damaged ones, is reported, to be fetched again. The write-ahead log
 * may end in the middle of a record, which then was not acknowledged; damage before that, of the records' own files, of MANIFEST or
 * CURRENT, keeps the store from opening, with a message that says so.
 */
@NullMarked
package io.millrace.storage.store;

import org.jspecify.annotations.NullMarked;

/**
 * One replica of a table: it follows the table's log, fetches what it lacks, and inserts.
 *
 * <h2>Terms</h2> <i>applied index</i>: the log index of the last entry in the part set. <i>state hash</i>: a hash of the part
 * set, the same on every replica at the same applied index. <i>to clone</i>: to take part set and applied index from a live
 * replica instead of the log.
 *
 * <h2>Layout</h2> In the store, space {@code replica}, key {@code <table uuid>}: format u8 = 1, applied index i64, state hash
 * 2 × i64; written in the same batch as the part set. With the same key, one big-endian i64 each: in space
 * {@code swaps} the log index at which a swap ends, until its parts are here; in
 * {@code first-fill} the end of the log when a new replica joined, until it has those parts; in {@code losses} the number of
 * part-lost entries applied; in {@code published} an applied index that ZooKeeper has had, followed by the replica's name in UTF-8.
 * In ZooKeeper: see the coordination packages log, table and replica.
 *
 * <h2>Steps of an insert</h2>
 *
 * The numbers are those of the {@linkplain io.millrace.coordination.commit commit}. The inserting thread runs these:
 *
 * <pre>
 * 1. Write every target's parts as files; move them into the store; record them as prepared, synced.
 * 2. The caller sends the rows for Kafka tables that have no outbox.
 * 3. One multi: ledgers, block hashes, log entries of all targets.
 * </pre>
 *
 * Then it waits for step 4, which is the work of each target's replica. That applies its log up to the new entry: prepared parts become
 * local, part set and applied index in one batch. Then the insert is acknowledged. If the replica lags, it is acknowledged once ZooKeeper
 * has shown that it still has the entry.
 *
 * <h2>Steps of following</h2>
 *
 * <pre>
 * 1. Read the entries above the applied index. Those that this node has just written come from their writer, if they are next.
 * 2. Apply them in order: one synced batch of part set, applied index and state hash; then the new snapshot is visible.
 * 3. Queue what is known but not here. The tables share the fetchers in turn. These take a part from its origin, unless that is
 *    slow or unreachable, else from another live replica; they check it, and hand it to the owner thread, which makes it local.
 * 4. Publish applied index and state hash; only now and then while blocks come from Kafka.
 * </pre>
 *
 * <h2>Steps of cloning</h2>
 *
 * <pre>
 * 1. Ask the live replicas; take part set and applied index of the one that has applied most.
 * 2. One synced batch of part set, applied index and state hash. Parts that were merged meanwhile stay as stand-ins.
 * </pre>
 *
 * <h2>Failpoints</h2> {@link io.millrace.storage.replica.ReplicaFailpoints}, and commit.3 for the multi. Those named
 * insert.3 follow the multi: they enclose the wait for step 4.
 *
 * <h2>Guarantees</h2> Entries are applied strictly in order, each once. A part is visible only after its bytes were checked. A part that
 * the log names is on disk here, or known and being fetched, after any crash. A prepared part is deleted when the log certainly does not
 * name it, or no longer does. If its committer gave up without knowing the outcome, the owner thread raises the fence, so that the commit
 * cannot arrive later, and waits until it has applied the log up to where it ended then.
 *
 * <p>A replica follows only the log that it has applied so far; see {@code LogComparison} and {@link io.millrace.coordination.zkrecovery}.
 *
 * <h2>Cold parts</h2> For a cold part, step 3 fetches the file tail, from its disk and on threads of its own. No replica is asked for such
 * a part or serves it, so it is never unavailable or lost. While neither its tail nor a whole cover is here, the replica is not
 * {@linkplain io.millrace.storage.replica.FirstFill#isReadable readable}; it takes inserts all the same.
 *
 * <h2>Damaged parts</h2> A thread that finds damage while reading, serving or scrubbing (see {@link io.millrace.storage.replica.Scrub})
 * makes the owner thread record the part as known, which takes it out of what queries see, and queue it to be fetched. While no replica
 * serves a good copy the table's last error names the part, and the queue has it; it is asked for until one comes, or
 * {@code storage.partrepair} replaces it. When all replicas say, several times in a row, that they have no good copy, and it cannot be made
 * again, it is reported as lost.
 *
 * <h2>After a crash</h2>
 *
 * <ul>
 * <li>In step 1 of the commit: files without a record are deleted at the next start; prepared parts that the log does not name are deleted
 * once the log has been read to its end by a fenced reader, for then it never will name them.
 * <li>In step 3: the outcome is in the log, and the same reading finds it.
 * <li>Between steps 3 and 4: the next start applies the entry, and the parts it names are prepared here.
 * <li>In following: the batch is whole or absent; publishing is repeated. A half-received file is resumed or fetched anew.
 * <li>In a clone: one batch, so it happened or is done again.
 * </ul>
 */
@NullMarked
package io.millrace.storage.replica;

import org.jspecify.annotations.NullMarked;

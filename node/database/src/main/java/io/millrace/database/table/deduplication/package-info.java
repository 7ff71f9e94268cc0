/**
 * Implements {@code kafka_deduplicate_by}, which drops the rows of a Kafka table whose key was seen before, so that its views never get
 * them.
 *
 * <h2>Terms</h2>
 * A row is a <i>repeat</i> if an earlier row of its topic partition has the same key, was no repeat itself, and has a timestamp that
 * differs by less than the window. The other rows <i>pass</i>. A <i>stream</i> is a number that stands for one topic partition in the key
 * table. A <i>span</i> is the rows of one stream in one granule. A <i>run</i> is the rows of one topic partition in a block.
 *
 * <h2>Layout</h2>
 * The {@linkplain io.millrace.catalog.definition.KafkaKeyTables key table} has one log for all shards, and two table partitions:
 * <pre>
 * is_repeat = 0   each row with a key that has passed: offset, timestamp, 48 bits of the key's XXH3, and the key's bytes.
 *                 The stream is the XXH3 of topic id, topic, topic partition, and the key's expression and types
 * is_repeat = 1   each repeat: offset, row in the message, timestamp, and in place of the hash a generation ({@code RepeatRecords}).
 *                 The stream is computed in the same way, but with an empty text for the expression and types
 * </pre>
 * The {@code StreamIndex} of a stream is derived from the key table, and exists only in memory.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Unless the index has seen all blocks up to the ledger, apply the key table's log to its end, and begin an empty index. If this node
 * lacks a part that may have keys below the block's first offset, the block waits.</li>
 * <li>Ask the index which ranges of offsets may have the block's keys. Read these ranges from the key table, and also the ranges that the
 * index does not cover yet, and compare the keys' bytes. Load some more of the older keys into the index.</li>
 * <li>Decide for each row, in order, whether it is a repeat. The views get the rows that pass.</li>
 * <li>Commit the rows for the key table in the block's transaction, and add their keys to the index.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A consumer prepares a block only after the previous block is committed, and a commit expects the ledger's version. So a committed block
 * was decided with the keys of all blocks before it. Only keys of lower offsets count, so messages that are read again after a seek or a
 * restore are decided as before. The index only saves reads: no row is dropped unless its key's bytes are in the table or in its own block.
 *
 * <p>When a job, or the repair of another table's lost part, reads messages again, it leaves out the rows that are recorded as repeats. A
 * lost part of the key table itself is repaired by deciding its messages again.
 *
 * <p>A part of keys expires when it is older than the window, and the unread messages of its streams are at least a window later than its
 * timestamps. The unread messages are represented by the earliest timestamp among the next ones, and no timestamp counts as later than the
 * clock. A part of repeats expires when Kafka has deleted the repeated messages.
 *
 * <h2>After a crash</h2>
 * The next owner of the topic partition begins with step 1.
 */
@NullMarked
package io.millrace.database.table.deduplication;

import org.jspecify.annotations.NullMarked;

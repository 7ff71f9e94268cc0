/**
 * Small maps in ZooKeeper: the rows of KeeperMap tables. Format level 4.
 *
 * <h2>Layout</h2>
 * <pre>
 * /keeper-maps/{id}/rows             empty; its version rises when keys are added or deleted
 * /keeper-maps/{id}/rows/{key}       keeper-row/1: the value in Base64
 * /keeper-maps/{id}/receipt-{token}  empty; exists while its writer needs it
 * </pre>
 * {@code key} is the first 128 bits of the SHA-256 of the key's bytes, in URL-safe Base64.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Send an empty write, so that the following reads see all earlier writes. Read {@code rows} and the keys.
 * <li>One fenced multi makes the change. It expects the versions that the change depends on; on a conflict, go back to step 1.
 *     It is part of a block commit, or else it creates a receipt, which tells the outcome after a lost reply.
 * <li>Delete the receipt.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Reads and writes of one key are linearizable. A write is applied at most once. A read of several keys is not a snapshot.
 *
 * <h2>After a crash</h2>
 * Nothing needs repair. A receipt may stay until the map is dropped.
 */
@NullMarked
package io.millrace.coordination.keyvalue;

import org.jspecify.annotations.NullMarked;

/**
 * RESTORE's side of Kafka: which ledgers go back to the cut, and which tables would get messages twice or not at all.
 *
 * <h2>Terms</h2>
 * A Kafka table <i>feeds</i> the tables that its rows reach through views, and through Null, Buffer and Distributed tables. Detached ones
 * count, because they may be attached. A <i>rewind</i> takes the topics of one group back to the positions of the backup. An <i>other
 * target</i> is a table that a rewound group feeds, and that keeps its rows.
 *
 * <h2>Layout</h2>
 * See {@link io.millrace.coordination.ledger}.
 *
 * <h2>In the steps of a RESTORE</h2>
 * The numbers and the failpoints are those of {@code io.millrace.backup.restore}.
 * <ul>
 * <li>Step 1. A Kafka table that is restored under another name gets a group of its own. A Kafka table is rewound if it feeds a restored
 * table which the same topics fed in the backup. So is one that is restored itself, unless its group has positions and other targets.
 * The brokers are asked only to warn and to refuse.
 * <li>Step 4. All live nodes stop the consumers of the held tables.
 * <li>Step 5. Plan again: now the positions stand still, and the members that a group still has are not this cluster's. The ledgers are
 * written in the transaction that publishes the tables, which fences their previous owners. A ledger that the backup lacks loses its
 * position. A consumer that takes one of them afterwards first makes sure that its node has applied the DDL log. The same transaction
 * records the present positions for the topics and lakes that {@code FedOutputs} finds. Consumers cut their blocks there, and leave those
 * outputs out of the blocks below.
 * <li>Step 6. Apply the ledgers that did not fit into that transaction.
 * </ul>
 *
 * <h2>Guarantees</h2>
 * Tables and positions change together or not at all. No table gets a message twice unless a setting allows it; missed ones are reported.
 *
 * <h2>After a crash</h2>
 * Before step 5 no position has changed. After it, the first consumer, seek or backup does step 6.
 */
@NullMarked
package io.millrace.backup.offsets;

import org.jspecify.annotations.NullMarked;

/**
 * Creates mirrors, and changes their tables when their source changes. A mirror is a table that follows a table of another database through
 * Debezium's messages. A mirrored database gets a mirror for each topic that matches a pattern. The package {@code formats.debezium} defines
 * the other terms.
 *
 * <h2>Terms</h2> An <i>event</i> is something that the mirror must follow before it can read a message: a new layout of the source, a value
 * that does not fit its column, a TRUNCATE, the start or end of a snapshot, or something to take note of, such as another source table.
 * A <i>doubt</i> is a reason why a mirror that goes on may differ from its source. The <i>head</i> of a topic partition is its first change that
 * is not committed. A <i>plan</i> says which rows the mirror's table must lose, and which columns its tables must get.
 *
 * <h2>Layout</h2> All durable state is in the settings of the mirror's Kafka table, so it is part of the catalog and of backups.
 * <pre>
 * kafka_mirror_view      the name of the view that writes to the mirror's table
 * kafka_mirror_history   a SourceHistory with its SourceNotes, which the format Debezium reads
 * kafka_mirror_state     a MirrorState: the open question, the plan, the progress of a snapshot, and a log
 * /leases/mirror-{uuid}  ephemeral   held by the node that works on this Kafka table's mirror, or looks for its database's topics
 * </pre>
 *
 * <h2>Steps</h2> A node takes these steps when one of its consumers waits at a message, or when it finds a stored plan.
 * It also takes them once to give a mirror of release 0.4 its notes, and when another mirror has seen the end of a snapshot of MongoDB:
 * <ol>
 * <li>The node takes the lease, and reads the heads of all topic partitions. Only the oldest head counts, so all earlier changes are
 * committed before an event is followed.
 * <li>The node plans how to follow the event. If the messages do not tell what has happened, it stores a question for the user, and stops
 * until the question is answered.
 * <li>One ALTER of the Kafka table stores the new history and the plan. While a plan is stored, the consumers read no message.
 * <li>The node detaches the view, changes the table, the Distributed table and the Kafka table, and attaches the view again.
 * <li>One ALTER of the Kafka table removes the plan, and the consumers go on.
 * </ol>
 *
 * <h2>Steps for a lake</h2> The node that looks for a database's topics also repeats this for each of its mirrors:
 * <ol>
 * <li>Run the one statement that {@code LakeDesign} derives from the catalog, if the definitions are still those that it saw.
 * </ol>
 *
 * <h2>Guarantees</h2> Each statement of steps 3 to 5 is a {@code MirrorStep} with a guard. Except for a REBUILD TABLE, it enters the DDL
 * log only while the Kafka table and the table with the rows have the definitions that the sending node saw. A copy replaces the table only
 * if the same node has filled that copy. So a node that has lost its lease does no harm. The ALTER of the table's columns also
 * writes the plan's number into a column's comment, which keeps that ALTER from running twice.
 *
 * <h2>After a crash</h2> Before step 3, nothing has changed. After step 3, any node finds the stored plan and repeats step 4.
 */
@NullMarked
package io.millrace.pipelines.mirror;

import org.jspecify.annotations.NullMarked;

/**
 * Mirrors: tables that follow a source table through Debezium's messages, and databases of them. {@code formats.debezium} has the terms.
 *
 * <h2>Terms</h2> An <i>event</i> is what a message waits for: a new layout, a value that does not fit, a TRUNCATE, or a bound of a
 * snapshot. The <i>head</i> of a topic partition is its first change that is not committed. A <i>plan</i> is what the tables must become.
 *
 * <h2>Layout</h2> All that is durable stands in the settings of the mirror's Kafka table, so it is part of the catalog and of backups.
 * <pre>
 * kafka_mirror_view      the name of the view
 * kafka_mirror_history   a SourceHistory, which the format reads
 * kafka_mirror_state     a MirrorState: the question, the plan, the snapshot, and what has happened
 * /leases/mirror-{uuid}  ephemeral   held while a node follows that table, or looks for the topics of that database
 * </pre>
 *
 * <h2>Steps</h2> A node whose consumer waits at a message, or that finds a plan:
 * <ol>
 * <li>It takes the lease, and reads the heads. Only the oldest counts, so all earlier changes are committed before an event is followed.
 * <li>It plans. If the messages cannot tell what has happened, it stores a question, and stops until that is answered.
 * <li>One ALTER stores the new history and the plan. From then on the format reads no message.
 * <li>It detaches the view, changes the table, the Distributed table and the Kafka table, and attaches the view.
 * <li>One ALTER removes the plan.
 * </ol>
 *
 * <h2>Guarantees</h2> A statement is logged only while the Kafka table and the table are as its author saw them, and a copy replaces the
 * table only if that node has filled it. So a node that has lost its lease does no harm.
 * The ALTER of the table's columns also writes the plan's number into a comment, and so runs once.
 *
 * <h2>After a crash</h2> Before step 3 nothing has changed. After it, any node finds the plan, and repeats step 4.
 */
@NullMarked
package io.millrace.pipelines.mirror;

import org.jspecify.annotations.NullMarked;

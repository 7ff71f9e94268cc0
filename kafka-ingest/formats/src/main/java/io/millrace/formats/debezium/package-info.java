/**
 * Decodes the format Debezium: the change events of a database, as JSON with or without schemas, or as Avro. Only Kafka tables can use this
 * format, because a change also needs the key of its Kafka message.
 *
 * <h2>Terms</h2> A <i>change</i> is an insert, update or delete of one row of the <i>source</i> table. A change comes in Debezium's
 * <i>envelope</i>, which has the row before and after, or as a <i>flat</i> row if the connector uses the transform ExtractNewRecordState. The
 * <i>layout</i> of a change is the source's columns and key at that time. The <i>position</i> of a change orders it among all changes of the
 * table. A <i>mirror</i> is a table that is kept equal to its source. This package sees only the mirror's Kafka table, which has a
 * {@link io.millrace.formats.debezium.SourceHistory}.
 *
 * <h2>Layout</h2> The history is stored as JSON in the Kafka table's setting {@code kafka_mirror_history}. The names of the JSON members are
 * those of the records' components. A later release may add members, and must then still read a history that lacks them.
 *
 * <h2>Steps</h2> For each message:
 * <ol>
 * <li>Parse the key and the value. Avro is first converted to the JSON that Kafka Connect would have sent, so that one reader serves both.
 * <li>In a mirror, drop the change if the history shows that it is superseded, for example by a TRUNCATE. Wait if the change shows an event
 * that the mirror has not followed yet, such as a new column.
 * <li>Bind the message's fields to the table's columns. For an old change, apply the renames and drops that came after it.
 * <li>Convert each value. Debezium's placeholder for an unchanged large value is not converted. Its column is listed in
 * {@code _cdc_omitted} instead, so that the value can be looked up later.
 * </ol>
 *
 * <h2>Guarantees</h2> The rows of a message depend only on the message and the table's definition. A placeholder is never stored as a value.
 *
 * <h2>After a crash</h2> This package keeps no durable state of its own, so a message is simply decoded again.
 */
@NullMarked
package io.millrace.formats.debezium;

import org.jspecify.annotations.NullMarked;

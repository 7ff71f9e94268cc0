/**
 * The format Debezium: change events in JSON, with or without schemas, and in Avro. Only Kafka tables have it, since a change needs the
 * key of its message.
 *
 * <h2>Terms</h2> A <i>change</i> is an insert, update or delete of one row of the <i>source</i> table. It comes in an <i>envelope</i>, or
 * <i>flat</i> behind the transform ExtractNewRecordState. Its <i>layout</i> is the source's columns and key. Its <i>position</i> orders it
 * among all changes of the table. A <i>mirror</i> is a Kafka table with a {@link io.millrace.formats.debezium.SourceHistory}.
 *
 * <h2>Layout</h2> The history is JSON, in the setting {@code kafka_mirror_history}. Its members are the components of its records. A later
 * release may add members, and must read their absence.
 *
 * <h2>Steps</h2> For each message:
 * <ol>
 * <li>Read the key and the value. Avro is first written as the JSON that Kafka Connect would have sent, so one reader serves both.
 * <li>In a mirror, drop the change if the history has superseded it. Wait if it needs something that the history does not have yet.
 * <li>Bind its fields to columns. An old change is bound through the renames and drops that came after it.
 * <li>Convert each value. A placeholder is not converted: its column is named in {@code _cdc_omitted}, for a later look-up.
 * </ol>
 *
 * <h2>Guarantees</h2> The rows of a message depend only on the message and the table's definition. No placeholder becomes a value.
 *
 * <h2>After a crash</h2> Nothing here has state.
 */
@NullMarked
package io.millrace.formats.debezium;

import org.jspecify.annotations.NullMarked;

/** Kafka tables: their settings, and the clients that read and write their topics. */
@NullMarked
package io.millrace.database.table.kafka;

import org.jspecify.annotations.NullMarked;

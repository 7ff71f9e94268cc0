package io.millrace.backup.offsets;

import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.TopicList;

/**
 * Takes one group of a Kafka table back to the positions that a group had in the backup.
 *
 * @param table  of the catalog after the RESTORE
 * @param source of the backup
 * @param topics that both read
 */
record Rewind(KafkaFeed table, String group, KafkaFeed source, String sourceGroup, TopicList topics) {}

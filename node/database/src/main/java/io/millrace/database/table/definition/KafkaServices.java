package io.millrace.database.table.definition;

import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.meter.Meters;
import io.millrace.ingest.settings.KafkaTableSettings;

/**
 * What only Kafka tables need of the node.
 *
 * @param setup         the configuration's section and the named collections
 * @param defaults      the settings of the default profile that Kafka tables read
 * @param maxPartitions table partitions that one block of a Kafka table may touch
 */
public record KafkaServices(KafkaSetup setup, KafkaTableSettings.SessionDefaults defaults, long maxPartitions,
        Ledgers ledgers, Meters meters) {}

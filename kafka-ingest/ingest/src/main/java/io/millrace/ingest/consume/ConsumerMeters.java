package io.millrace.ingest.consume;

import io.millrace.coordination.meter.BlockStage;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;

/** What all consumers of a node count together. Any thread. */
record ConsumerMeters(Counter messagesRead, Counter messagesFailed, Counter rowsRead, Counter rowsRejected,
        Counter commits, Counter revocations, Counter assignments, Counter failures, Counter datesChanged,
        Histogram fill, Histogram decode,
        Histogram visible) {
    static ConsumerMeters of(Meters meters) {
        return new ConsumerMeters(
                meters.counter("ClickHouseProfileEvents_KafkaMessagesRead",
                        "Messages read from Kafka, including repeated reads."),
                meters.counter("ClickHouseProfileEvents_KafkaMessagesFailed",
                        "Messages from Kafka that could not be parsed."),
                meters.counter("ClickHouseProfileEvents_KafkaRowsRead",
                        "Rows read from Kafka, including repeated reads."),
                meters.counter("ClickHouseProfileEvents_KafkaRowsRejected",
                        "Rows that were dropped after a failure or a rebalance, to be read again."),
                meters.counter("ClickHouseProfileEvents_KafkaCommits",
                        "Blocks from Kafka that were committed with their offsets."),
                meters.counter("ClickHouseProfileEvents_KafkaRebalanceRevocations",
                        "Topic partition revocations."),
                meters.counter("ClickHouseProfileEvents_KafkaRebalanceAssignments",
                        "Topic partition assignments."),
                meters.counter("millrace_kafka_failures_total",
                        "Consumer failures (broker, view, target or commit). Each is retried."),
                meters.counter("millrace_kafka_dates_changed_total",
                        "Dates and times in messages that did not exist or did not fit, and were stored as other values."),
                BlockStage.FILL.in(meters), BlockStage.DECODE.in(meters),
                meters.durations("millrace_message_visible_seconds",
                        "Time from a message's timestamp until its rows are visible on this node,"
                                + " for the first message of each topic partition in a block."));
    }
}

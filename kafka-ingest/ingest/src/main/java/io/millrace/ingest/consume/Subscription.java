package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.Ledgers;
import io.millrace.ingest.pin.Pins;
import io.millrace.ingest.source.TopicIds;
import java.util.List;

/**
 * What a table reads, and where its progress is recorded.
 *
 * @param positions where to read when the ledger does not say
 */
record Subscription(String group, List<String> topics, PositionPolicy positions, Ledgers ledgers, TopicIds topicIds,
        Pins pins) {}

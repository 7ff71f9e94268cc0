package io.millrace.ingest.peek;

import java.time.Duration;
import java.util.Optional;

/**
 * What the brokers report about a topic.
 *
 * @param messageCount the offsets from start to end, so it includes compacted messages and the markers of transactions
 * @param removedCount the offsets before the start, whose messages retention or a command has removed
 * @param isCompacted  false also if the brokers do not show the topic's configuration
 * @param retention    empty if messages are kept for ever, or if the brokers do not report it
 */
public record TopicSummary(String name, int partitionCount, long messageCount, long removedCount, boolean isCompacted,
        Optional<Duration> retention) {}

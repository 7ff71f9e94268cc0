package io.millrace.ingest.source;

import java.time.Duration;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * Polls for a reader that finishes its topic partitions one after the other. Kafka's client keeps what it has fetched of a paused topic
 * partition, so pausing them would fill the heap on a wide topic. They are unassigned instead.
 */
public final class NarrowingPoll {
    private NarrowingPoll() {}

    /** {@code unfinished} is a part of the client's assignment, and not empty. */
    public static <K, V> ConsumerRecords<K, V> poll(Consumer<K, V> client, Set<TopicPartition> unfinished,
            Duration timeout) {
        if (client.assignment().size() > unfinished.size()) {
            client.assign(unfinished); // keeps their positions, and what was fetched of them
        }
        return client.poll(timeout);
    }
}

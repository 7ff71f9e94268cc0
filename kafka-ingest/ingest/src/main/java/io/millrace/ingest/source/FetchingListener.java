package io.millrace.ingest.source;

import io.millrace.ingest.fetch.BrokerFetcher;
import java.util.Collection;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps a fetcher in step with the assignment. The fetcher knows a topic partition during all calls of {@code outer} about it.
 *
 * @param beforeFetching is told of new topic partitions first
 */
record FetchingListener(BrokerFetcher fetcher, Consumer<Collection<TopicPartition>> beforeFetching,
        ConsumerRebalanceListener outer) implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        beforeFetching.accept(partitions);
        fetcher.add(partitions);
        outer.onPartitionsAssigned(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        outer.onPartitionsRevoked(partitions);
        fetcher.remove(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        outer.onPartitionsLost(partitions);
        fetcher.remove(partitions);
    }
}

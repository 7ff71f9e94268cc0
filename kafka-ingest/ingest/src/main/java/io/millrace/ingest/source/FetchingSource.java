package io.millrace.ingest.source;

import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.LogBounds;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** A source whose messages come through a {@link BrokerFetcher}. The two kinds differ in who is the member of the group. */
sealed interface FetchingSource extends RecordSource permits KafkaRecordSource, SharingRecordSource {
    BrokerFetcher fetcher();

    @Override
    default OptionalLong lag(TopicPartition partition) {
        return fetcher().lag(partition);
    }

    @Override
    default Optional<LogBounds> bounds(TopicPartition partition) {
        return fetcher().bounds(partition);
    }

    @Override
    default void useMemory(ConsumerMemory memory) {
        fetcher().useMemory(memory);
    }

    @Override
    default void forgetFetched() {
        fetcher().forgetFetched();
    }

    @Override
    default boolean isAnswerWaiting() {
        return fetcher().isAnswerWaiting();
    }
}

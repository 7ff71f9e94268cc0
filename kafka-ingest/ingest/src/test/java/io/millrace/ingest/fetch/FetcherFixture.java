package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.ingest.connection.PartitionLeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.internals.LogContext;

/** A fetcher and brokers made by hand, stepped by the test; what came stands in {@link #read}. */
abstract class FetcherFixture implements SideChannel {
    static final TopicPartition A = new TopicPartition("a", 0);
    static final TopicPartition B = new TopicPartition("b", 0);

    final FakeBrokers brokers = new FakeBrokers(3);
    final List<String> read = new ArrayList<>();
    /** What others know. */
    final Map<TopicPartition, PartitionLeader> surveyed = new HashMap<>();
    /** {@code broker: session}. */
    final List<String> endedSessions = new ArrayList<>();
    BrokerFetcher fetcher = open(Map.of());

    BrokerFetcher open(Map<String, Object> more) {
        Map<String, Object> properties = new HashMap<>(more);
        properties.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:1");
        properties.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        properties.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        ConsumerConfig config = new ConsumerConfig(properties);
        TopicMetadata metadata = new TopicMetadata(config, new LogContext(), this);
        brokers.informs(metadata);
        return new BrokerFetcher(config, metadata,
                _ -> new FetchNetwork(brokers, new ApiVersions(), new Metrics(), null),
                brokers.time);
    }

    void follow(TopicPartition... partitions) {
        fetcher.add(List.of(partitions));
        for (TopicPartition each : partitions) {
            fetcher.seek(each, new OffsetAndMetadata(0));
        }
    }

    void round() {
        fetcher.request();
        MessageRun run = fetcher.take();
        if (run == null) {
            fetcher.await(10);
            return;
        }
        while (run.hasNext()) {
            Message message = run.next();
            read.add(run.topicPartition() + "@" + message.offset() + "=" + new String(message.valueBytes(),
                    message.valueAt(), message.valueLength(), StandardCharsets.UTF_8));
        }
    }

    void rounds(int count) {
        for (int i = 0; i < count; i++) {
            round();
        }
    }

    /** More than any pause before a second try takes. */
    void settle() {
        rounds(60);
    }

    <E extends Exception> E failure(Class<E> type) {
        return catchThrowableOfType(type, this::settle);
    }

    static OffsetAndMetadata position(long offset, int epoch) {
        return new OffsetAndMetadata(offset, Optional.of(epoch), "");
    }

    @Override
    public Optional<PartitionLeader> leader(TopicPartition partition) {
        return Optional.ofNullable(surveyed.get(partition));
    }

    @Override
    public void endSession(Node broker, int sessionId) {
        endedSessions.add(broker.id() + ": " + sessionId);
    }
}

package io.millrace.ingest.source;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.TopicPattern;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A {@link LogProbe} on Kafka's own client, which is made at the first request. */
public final class KafkaLogProbe implements LogProbe {
    private static final Duration POLL = Duration.ofMillis(100);
    /** A broker sends the first batch even if it is larger. */
    private static final int PARTITION_FETCH_BYTES = 64 << 10;
    /** For each broker: Kafka's client asks all at once. */
    private static final int FETCH_BYTES = 1 << 20;

    private final KafkaClientConfig config;
    private final String clientId;
    private final Duration timeout;
    private @Nullable RangeClient client;

    KafkaLogProbe(KafkaClientConfig config, String clientId, Duration timeout) {
        this.config = config;
        this.clientId = clientId;
        this.timeout = timeout;
    }

    private Consumer<ByteBuffer, ByteBuffer> client() {
        return reader().consumer();
    }

    private RangeClient reader() {
        if (client == null) {
            Map<String, Object> properties = KafkaConnection.consumerProperties(config, clientId, 1);
            properties.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, PARTITION_FETCH_BYTES);
            properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES);
            client = new RangeClient(properties);
        }
        return client;
    }

    @Override
    public List<TopicPartition> partitions(List<String> topics) {
        Predicate<String> isRead = TopicPattern.of(topics).asMatchPredicate();
        return client().listTopics(timeout)
                .values()
                .stream()
                .flatMap(List::stream)
                .filter(info -> isRead.test(info.topic()))
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .toList();
    }

    @Override
    public Map<TopicPartition, LogBounds> bounds(Collection<TopicPartition> partitions) {
        client().assign(partitions); // or the client warns about each
        Map<TopicPartition, Long> starts = client().beginningOffsets(partitions, timeout);
        Map<TopicPartition, LogBounds> bounds = new HashMap<>();
        client().endOffsets(partitions, timeout)
                .forEach((partition, end) -> bounds.put(partition,
                        new LogBounds(Math.min(end, starts.getOrDefault(partition, 0L)), end)));
        return bounds;
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time) {
        client().assign(partitions);
        return offsetsAt(client(), partitions, time, timeout);
    }

    /** The same with any client. */
    public static Map<TopicPartition, Long> offsetsAt(Consumer<?, ?> client, Collection<TopicPartition> partitions,
            Instant time, Duration timeout) {
        // The ends come first, so that a message which arrives between the two requests is not skipped.
        Map<TopicPartition, Long> offsets = new HashMap<>(client.endOffsets(partitions, timeout));
        client.offsetsForTimes(partitions.stream().collect(Collectors.toMap(each -> each, _ -> time.toEpochMilli())),
                timeout)
                .forEach((partition, found) -> {
                    if (found != null) {
                        offsets.put(partition, found.offset());
                    }
                });
        return offsets;
    }

    @Override
    public Map<TopicPartition, First> firstMessages(Map<TopicPartition, LogBounds> ranges) {
        client().assign(ranges.keySet());
        ranges.forEach((partition, range) -> client().seek(partition, range.startOffset()));
        Set<TopicPartition> unfinished = new HashSet<>(ranges.keySet());
        Map<TopicPartition, First> found = new HashMap<>();
        Deadline deadline = Deadline.after(Ticker.SYSTEM, timeout);
        while (!unfinished.isEmpty() && !deadline.isPassed()) {
            ConsumerRecords<ByteBuffer, ByteBuffer> polled = reader().poll(unfinished, POLL);
            polled.nextOffsets().forEach((partition, next) -> {
                long end = Objects.requireNonNull(ranges.get(partition)).endOffsetExclusive();
                First first = polled.records(partition)
                        .stream()
                        .filter(message -> message.offset() < end)
                        .findFirst()
                        .map(message -> new First(message.offset(), message.timestamp()))
                        .orElse(new First(end, -1));
                if (first.offset() < end || next.offset() >= end) {
                    found.put(partition, first);
                    unfinished.remove(partition);
                }
            });
        }
        client().unsubscribe(); // frees what was fetched
        return found;
    }

    @Override
    public void close() {
        RangeClient open = client;
        client = null;
        if (open != null) {
            open.close();
        }
    }
}

package io.millrace.ingest.consume;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.fetch.ListedRun;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.RangeClient;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Reads what the topics of a table hold, in batches and outside the consumer group. Owned by one thread. Its methods throw
 * {@link RetriableException} if the brokers, or a service that the format needs, do not answer.
 */
public final class HistoryReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int TIMED_MESSAGES = 1000;

    private final KafkaTableSettings settings;
    private final TopicIds topics;
    private final Runnable closeTopics;
    private final RangeClient client;

    /** Of the batch that is being read. */
    private long skippedCount;

    /**
     * @param reached      for each of the ranges, the offset that the next batch begins at
     * @param skippedCount the broken messages that are left out
     */
    public record Batch(Block rows, List<Long> reached, long skippedCount) {}

    /** At least one message is read, however large. */
    public record Limits(long messageCount, long sizeBytes) {}

    public HistoryReader(KafkaTableSettings settings, KafkaClientConfig config, String clientId) {
        Map<String, Object> properties = KafkaConnection.consumerProperties(config, clientId, settings.pollMaxBatch());
        this.settings = settings;
        this.client = asking(() -> new RangeClient(properties));
        KafkaConnection connection = new KafkaConnection(config, settings.group(), clientId, clientId, 1,
                settings.pollMaxBatch(), TIMEOUT);
        this.topics = connection;
        this.closeTopics = connection::close;
    }

    /** With another client than Kafka's own. */
    public HistoryReader(KafkaTableSettings settings, Consumer<ByteBuffer, ByteBuffer> client, TopicIds topics) {
        this.settings = settings;
        this.client = new RangeClient(_ -> client);
        this.topics = topics;
        this.closeTopics = () -> {};
    }

    /** The id of the Kafka cluster; empty if its brokers report none. */
    public String cluster() {
        return asking(topics::lookupCluster);
    }

    /** The offsets of every topic partition, also of an empty one. */
    public List<SourceRange> holdings() {
        return asking(() -> {
            Predicate<String> isRead = TopicPattern.of(settings.topics()).asMatchPredicate();
            List<TopicPartition> partitions = client.consumer()
                    .listTopics(TIMEOUT)
                    .values()
                    .stream()
                    .flatMap(List::stream)
                    .filter(each -> isRead.test(each.topic())
                            && (!Topic.isInternal(each.topic()) || settings.topics().contains(each.topic())))
                    .map(each -> new TopicPartition(each.topic(), each.partition()))
                    .toList();
            Map<TopicPartition, Long> starts = client.consumer().beginningOffsets(partitions, TIMEOUT);
            Map<TopicPartition, Long> ends = client.consumer().endOffsets(partitions, TIMEOUT);
            Map<String, String> ids = new HashMap<>();
            return partitions.stream().map(each -> {
                long start = starts.getOrDefault(each, 0L);
                String id = ids.computeIfAbsent(each.topic(), topic -> topics.lookup(topic)
                        .orElseThrow(() -> new RetriableException("there is no topic " + topic)));
                return new SourceRange(id, each.topic(), each.partition(), start,
                        Math.max(start, ends.getOrDefault(each, 0L)));
            }).toList();
        });
    }

    /**
     * Reads from the beginning of these ranges on.
     *
     * @throws UserException INCORRECT_DATA (117) for a broken message that would stop a consumer
     */
    public Batch read(List<SourceRange> ranges, MessageRows rows, Limits limits) {
        return asking(() -> {
            skippedCount = 0;
            long[] count = {0};
            Map<TopicPartition, Long> reached = read(ranges, (partition, message) -> {
                decode(rows, partition, message);
                return ++count[0] >= limits.messageCount() || rows.sizeBytes() >= limits.sizeBytes() ? Next.STOP
                        : Next.MESSAGE;
            });
            // Ids never come again. So one that is the same afterwards has been the topic's all the time.
            Map<String, Optional<String>> ids = new HashMap<>();
            for (SourceRange range : ranges) {
                if (ids.computeIfAbsent(range.topic(), topics::lookup)
                        .filter(id -> !TopicIds.areOfTwo(id, range.topicId()))
                        .isEmpty()) {
                    throw new RetriableException("topic " + range.topic() + " was deleted");
                }
            }
            return new Batch(rows.build(), List.copyOf(reached.values()), skippedCount);
        });
    }

    /** For each range that has a message, the earliest timestamp among its first ones. A few wrong clocks cannot make it late. */
    public Map<SourceRange, Long> earliestTimesMs(List<SourceRange> ranges) {
        Map<TopicPartition, LongSummaryStatistics> seen = new HashMap<>();
        var _ = asking(() -> read(ranges, (partition, message) -> {
            LongSummaryStatistics timesMs = seen.computeIfAbsent(partition, _ -> new LongSummaryStatistics());
            timesMs.accept(message.timestampMs());
            return timesMs.getCount() < TIMED_MESSAGES ? Next.MESSAGE : Next.PARTITION;
        }));
        Map<SourceRange, Long> earliest = new HashMap<>();
        ranges.forEach(range -> Optional.ofNullable(seen.get(partitionOf(range)))
                .ifPresent(timesMs -> earliest.put(range, timesMs.getMin())));
        return earliest;
    }

    /** Hands out the first messages of each range, for as long as the taker returns true. They are valid only during the call. */
    public void peek(List<SourceRange> ranges, BiPredicate<String, Message> taker) {
        var _ = asking(() -> read(ranges,
                (partition, message) -> taker.test(partition.topic(), message) ? Next.MESSAGE : Next.PARTITION));
    }

    private static TopicPartition partitionOf(SourceRange range) {
        return new TopicPartition(range.topic(), range.topicPartition());
    }

    /** What is read after a message. */
    private enum Next {
        MESSAGE,
        /** No more of its topic partition. */
        PARTITION,
        STOP
    }

    /** Returns the offsets that were reached, in the order of the ranges. */
    private Map<TopicPartition, Long> read(List<SourceRange> ranges, BiFunction<TopicPartition, Message, Next> taker) {
        Map<TopicPartition, Long> reached = new LinkedHashMap<>();
        // Loses the topic partitions that are done.
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (SourceRange range : ranges) {
            reached.put(partitionOf(range), range.firstOffset());
            ends.put(partitionOf(range), range.endOffsetExclusive());
        }
        client.consumer().assign(ends.keySet());
        client.consumer().resume(ends.keySet());
        reached.forEach(client.consumer()::seek);
        long idlePolls = 0;
        while (!ends.isEmpty()) {
            Map<TopicPartition, Long> before = Map.copyOf(reached);
            for (MessageRun run : ListedRun.of(client.poll(POLL))) {
                TopicPartition partition = run.topicPartition();
                while (run.hasNext()) {
                    Message message = run.next();
                    if (message.offset() < ends.getOrDefault(partition, 0L)) {
                        Next next = taker.apply(partition, message);
                        reached.put(partition, message.offset() + 1);
                        if (next == Next.STOP) {
                            return reached;
                        }
                        if (next == Next.PARTITION) {
                            ends.put(partition, message.offset() + 1);
                        }
                    }
                }
            }
            // Offsets of transactions and of compacted messages come without a message.
            ends.forEach(
                    (partition, end) -> reached.put(partition,
                            Math.min(end, client.consumer().position(partition, TIMEOUT))));
            List<TopicPartition> done = ends.keySet()
                    .stream()
                    .filter(partition -> Objects.equals(reached.get(partition), ends.get(partition)))
                    .toList();
            client.consumer().pause(done);
            done.forEach(ends::remove);
            idlePolls = reached.equals(before) ? idlePolls + 1 : 0;
            if (idlePolls > TIMEOUT.dividedBy(POLL)) {
                throw new RetriableException("no message of " + ends.keySet() + " came from " + settings.brokerList()
                        + " within " + TIMEOUT.toSeconds() + " s");
            }
        }
        return reached;
    }

    private void decode(MessageRows rows, TopicPartition partition, Message message) {
        try {
            var _ = rows.add(partition.topic(), partition.partition(), message);
        } catch (UserException e) {
            if (!MessageRows.isOfMessage(e)) {
                throw e;
            }
            if (settings.errorMode() == ErrorMode.DEFAULT && settings.skipBrokenMessages() == 0) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "The message at offset " + message.offset() + " of " + partition
                                + " cannot be read. To leave such messages out, set kafka_skip_broken_messages. Cause: "
                                + e.getMessage(),
                        e);
            }
            skippedCount++;
        }
    }

    private <T> T asking(Supplier<T> question) {
        try {
            return question.get();
        } catch (KafkaException | DecoderUnavailableException e) {
            throw new RetriableException(
                    "messages cannot be read from " + settings.brokerList() + " now: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } finally {
            closeTopics.run();
        }
    }
}

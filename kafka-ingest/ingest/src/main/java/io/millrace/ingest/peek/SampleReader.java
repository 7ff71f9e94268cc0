package io.millrace.ingest.peek;

import io.millrace.coordination.time.Deadline;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.source.RangeClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Takes one sample, in rounds. Each round divides the missing messages among the topic partitions, and reads a range of each.
 *
 * <p>Kafka reads only forwards, and a range of offsets may have few messages or very large ones. So the first round is small and tells how
 * many messages fit, and the ranges of a topic partition grow while they come up short. Used once, by one thread.
 */
final class SampleReader {
    static final int MAX_BYTES = 16 << 20;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int FIRST_ROUND_MESSAGES = 16;
    private static final int GROWTH = 8;

    private final RangeClient client;
    private final boolean isNewestFirst;
    private final Deadline deadline;
    private final Map<TopicPartition, Unread> unread = new LinkedHashMap<>();
    private final List<KeptMessage> taken = new ArrayList<>();
    /** Of {@link #taken} and of the messages in the ranges of this round. */
    private long sizeBytes;

    /** The offsets of a topic partition that no round has covered. */
    private static final class Unread {
        long start;
        long endExclusive;
        /** How many offsets a round reads for each message that it wants. */
        long stride = 1;
    }

    /** What one round reads of a topic partition. */
    private record Range(long start, long endExclusive, long wanted, Deque<KeptMessage> found) {}

    SampleReader(RangeClient client, Map<TopicPartition, LogBounds> bounds, boolean isNewestFirst,
            Deadline deadline) {
        this.client = client;
        this.isNewestFirst = isNewestFirst;
        this.deadline = deadline;
        bounds.forEach((partition, log) -> {
            Unread offsets = new Unread();
            offsets.start = log.startOffset();
            offsets.endExclusive = log.endOffsetExclusive();
            unread.put(partition, offsets);
        });
    }

    /** @throws TimeoutException if the deadline passes before the first message */
    TopicSample read(TopicSummary topic, int limit) {
        while (true) {
            unread.values().removeIf(offsets -> offsets.start >= offsets.endExclusive);
            if (taken.size() >= limit || unread.isEmpty()) {
                return sample(topic, Optional.empty());
            }
            if (deadline.isPassed()) {
                if (taken.isEmpty()) {
                    throw new TimeoutException("no message of topic " + topic.name() + " came in time");
                }
                return sample(topic, Optional.of(TopicPeek.READ_TIMEOUT.toSeconds() + " s"));
            }
            long room = taken.isEmpty() ? FIRST_ROUND_MESSAGES : (MAX_BYTES - sizeBytes) / (sizeBytes / taken.size());
            if (room <= 0) {
                return sample(topic, Optional.of((MAX_BYTES >> 20) + " MiB"));
            }
            readRound(Math.min(room, limit - taken.size()));
        }
    }

    private TopicSample sample(TopicSummary topic, Optional<String> cutBy) {
        Comparator<KeptMessage> byTime = Comparator.<KeptMessage> comparingLong(each -> each.content().timestampMs())
                .thenComparingLong(KeptMessage::offset)
                .thenComparingInt(KeptMessage::partition);
        return new TopicSample(topic, taken.stream().sorted(isNewestFirst ? byTime.reversed() : byTime).toList(),
                cutBy);
    }

    private void readRound(long messageCount) {
        Map<TopicPartition, Long> available = new LinkedHashMap<>();
        unread.forEach((partition, offsets) -> available.put(partition, offsets.endExclusive - offsets.start));
        Map<TopicPartition, Range> ranges = new HashMap<>();
        EvenShares.of(messageCount, available).forEach((partition, wanted) -> {
            Unread offsets = unread(partition);
            long start = isNewestFirst ? Math.max(offsets.start, offsets.endExclusive - wanted * offsets.stride)
                    : offsets.start;
            ranges.put(partition, new Range(start, offsets.endExclusive, wanted, new ArrayDeque<>()));
        });
        client.consumer().assign(ranges.keySet());
        ranges.forEach((partition, range) -> client.consumer().seek(partition, range.start()));
        while (!ranges.isEmpty() && !deadline.isPassed() && sizeBytes < MAX_BYTES) {
            poll(ranges);
        }
        ranges.values().forEach(range -> taken.addAll(range.found()));
    }

    /** Removes the ranges that are done. */
    private void poll(Map<TopicPartition, Range> ranges) {
        ConsumerRecords<ByteBuffer, ByteBuffer> polled;
        try {
            polled = client.poll(ranges.keySet(), POLL);
        } catch (OffsetOutOfRangeException e) {
            // Retention has deleted them meanwhile, and so all that are older.
            client.consumer().beginningOffsets(e.partitions(), TopicPeek.ANSWER_TIMEOUT).forEach((partition, start) -> {
                Range range = Objects.requireNonNull(ranges.get(partition));
                unread(partition).start = start;
                if (start >= range.endExclusive()) {
                    finish(partition, ranges);
                } else {
                    client.consumer().seek(partition, start);
                }
            });
            return;
        }
        for (TopicPartition partition : List.copyOf(ranges.keySet())) {
            Range range = Objects.requireNonNull(ranges.get(partition));
            polled.records(partition).forEach(message -> keep(message, range));
            var next = polled.nextOffsets().get(partition);
            if (isFilled(range) || (next != null && next.offset() >= range.endExclusive())) {
                finish(partition, ranges);
            }
        }
    }

    private boolean isFilled(Range range) {
        return !isNewestFirst && range.found().size() == range.wanted();
    }

    private void keep(ConsumerRecord<ByteBuffer, ByteBuffer> message, Range range) {
        if (message.offset() >= range.endExclusive() || isFilled(range) || sizeBytes >= MAX_BYTES) {
            return;
        }
        KeptMessage kept = KeptMessage.copyOf(message.topic(), message.partition(), Message.of(message), 0);
        range.found().addLast(kept);
        sizeBytes += kept.sizeBytes();
        if (range.found().size() > range.wanted()) {
            sizeBytes -= range.found().removeFirst().sizeBytes();
        }
    }

    private void finish(TopicPartition partition, Map<TopicPartition, Range> ranges) {
        Range range = Objects.requireNonNull(ranges.remove(partition));
        taken.addAll(range.found());
        Unread offsets = unread(partition);
        boolean isShort = range.found().size() < range.wanted();
        if (!isNewestFirst) {
            offsets.start = isShort ? offsets.endExclusive : range.found().getLast().offset() + 1;
        } else if (isShort) {
            offsets.endExclusive = range.start();
            offsets.stride = Math.min(offsets.stride * GROWTH, Integer.MAX_VALUE);
        } else {
            offsets.endExclusive = range.found().getFirst().offset();
        }
    }

    private Unread unread(TopicPartition partition) {
        return Objects.requireNonNull(unread.get(partition));
    }
}

package io.millrace.ingest.consume;

import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.source.LogProbe;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Looks into a {@link FakeKafka}, and counts the questions. */
final class FakeLogProbe implements LogProbe {
    private final FakeKafka kafka;
    int fetches;
    boolean isOpen;

    FakeLogProbe(FakeKafka kafka) {
        this.kafka = kafka;
    }

    @Override
    public List<TopicPartition> partitions(List<String> topics) {
        return List.of(LoopFixture.P0, LoopFixture.P1);
    }

    @Override
    public Map<TopicPartition, LogBounds> bounds(Collection<TopicPartition> partitions) {
        isOpen = true;
        return partitions.stream().collect(Collectors.toMap(p -> p, p -> new LogBounds(kafka.begin(p), kafka.end(p))));
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time) {
        return partitions.stream()
                .collect(Collectors.toMap(p -> p, p -> kafka.read(p, 0, Integer.MAX_VALUE)
                        .stream()
                        .filter(message -> message.timestamp() >= time.toEpochMilli())
                        .map(ConsumerRecord::offset)
                        .findFirst()
                        .orElse(kafka.end(p))));
    }

    @Override
    public Map<TopicPartition, First> firstMessages(Map<TopicPartition, LogBounds> ranges) {
        fetches++;
        Map<TopicPartition, First> found = new HashMap<>();
        ranges.forEach((p, range) -> found.put(p, kafka.read(p, range.startOffset(), 1)
                .stream()
                .map(message -> new First(message.offset(), message.timestamp()))
                .findFirst()
                .orElse(new First(range.endOffsetExclusive(), -1))));
        return found;
    }

    @Override
    public void close() {
        isOpen = false;
    }
}

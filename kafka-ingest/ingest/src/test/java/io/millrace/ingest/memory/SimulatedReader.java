package io.millrace.ingest.memory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** A client outside any group, with the calls that {@code HistoryReader} makes. Owned by one thread. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // a monitor must not be held while simulated time passes
final class SimulatedReader extends MockConsumer<ByteBuffer, ByteBuffer> {
    private final SimulatedKafka kafka;
    private final SimulatedRecordSources process;
    private final BrokerTransit transit;
    private final String topic;
    /** Of the topic partitions that are assigned and not paused. */
    private final Map<TopicPartition, Long> positions = new TreeMap<>(
            Comparator.comparingInt(TopicPartition::partition));

    SimulatedReader(SimulatedKafka kafka, SimulatedRecordSources process, BrokerTransit transit, String topic) {
        super("none");
        this.kafka = kafka;
        this.process = process;
        this.transit = transit;
        this.topic = topic;
    }

    private <T> T ask(BrokerCall call, Supplier<T> answer) {
        transit.request(call);
        process.requireBroker(kafka.timing().requestTimeout());
        T result;
        synchronized (kafka) {
            result = answer.get();
        }
        transit.reply(call);
        return result;
    }

    @Override
    public Map<String, List<PartitionInfo>> listTopics(Duration timeout) {
        return ask(BrokerCall.LOOKUP, () -> Map.of(topic, IntStream.range(0, kafka.partitions(topic).size())
                .mapToObj(number -> new PartitionInfo(topic, number, null, null, null))
                .toList()));
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return ask(BrokerCall.LOOKUP, () -> partitions.stream().collect(Collectors.toMap(each -> each, kafka::begin)));
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return ask(BrokerCall.LOOKUP, () -> partitions.stream().collect(Collectors.toMap(each -> each, kafka::end)));
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        positions.clear();
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> positions.put(partition, 0L));
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        partitions.forEach(positions::remove);
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        positions.put(partition, offset);
    }

    @Override
    public long position(TopicPartition partition, Duration timeout) {
        return positions.get(partition);
    }

    @Override
    public ConsumerRecords<ByteBuffer, ByteBuffer> poll(Duration timeout) {
        return ask(BrokerCall.POLL, () -> {
            Map<TopicPartition, List<ConsumerRecord<ByteBuffer, ByteBuffer>>> records = new LinkedHashMap<>();
            positions.replaceAll((partition, from) -> {
                SimulatedLog.Fetched fetched = kafka.find(partition).fetch(from, kafka.timing().maxPollRecords());
                if (!fetched.records().isEmpty()) {
                    records.put(partition, fetched.records());
                }
                return fetched.nextOffset();
            });
            return new ConsumerRecords<>(records, Map.of());
        });
    }
}

package io.millrace.ingest.memory;

import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.source.LogProbe;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** The questions that a seek to an offset or to an end of a topic asks. */
record SimulatedProbe(SimulatedKafka kafka, SimulatedRecordSources process) implements LogProbe {
    @Override
    public List<TopicPartition> partitions(List<String> topics) {
        return topics.stream()
                .flatMap(topic -> kafka.partitions(topic).stream())
                .sorted(Comparator.comparing(TopicPartition::toString))
                .toList();
    }

    @Override
    public Map<TopicPartition, LogBounds> bounds(Collection<TopicPartition> partitions) {
        return process.askCoordinator(BrokerCall.LOOKUP, kafka.timing().requestTimeout(), () -> partitions.stream()
                .collect(Collectors.toMap(each -> each, each -> new LogBounds(kafka.begin(each), kafka.end(each)))));
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time) {
        throw new UnsupportedOperationException("the simulated brokers have no index of timestamps");
    }

    @Override
    public Map<TopicPartition, First> firstMessages(Map<TopicPartition, LogBounds> ranges) {
        throw new UnsupportedOperationException("a seek reads no message");
    }

    @Override
    public void close() {}
}

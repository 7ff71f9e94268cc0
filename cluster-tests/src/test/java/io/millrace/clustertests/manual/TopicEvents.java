package io.millrace.clustertests.manual;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.oracle.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads JSON messages with a plain {@code read_committed} Kafka consumer. */
final class TopicEvents {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private TopicEvents() {}

    /**
     * Reads to the topic's current end, so it waits for open transactions.
     *
     * @param starts
     *            the first offset by topic partition; 0 where absent
     */
    static void read(String bootstrap, String topic, Map<Integer, Long> starts, Consumer<JsonNode> action)
            throws Exception {
        ObjectMapper json = new ObjectMapper();
        Map<Integer, Long> ends = Topics.endOffsets(bootstrap, topic);
        List<TopicPartition> assigned = ends.keySet().stream().map(i -> new TopicPartition(topic, i)).toList();
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                        "read_committed"),
                new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(assigned);
            assigned.forEach(each -> consumer.seek(each, starts.getOrDefault(each.partition(), 0L)));
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (assigned.stream().anyMatch(each -> consumer.position(each) < ends.get(each.partition()))) {
                if (System.nanoTime() > deadlineNs) {
                    throw new IOException("topic " + topic + " was not read within " + TIMEOUT.toSeconds() + " s");
                }
                for (ConsumerRecord<byte[], byte[]> message : consumer.poll(Duration.ofSeconds(1))) {
                    action.accept(json.readTree(message.value()));
                }
            }
        }
    }
}

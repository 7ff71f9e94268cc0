package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends events with repeats to a topic, and knows by the manual's rule which rows must pass. Each row has a number of its own. */
final class RepeatedEvents {
    static final int PARTITIONS = 3;
    static final int WINDOW_SECONDS = 100;
    private static final long WINDOW_MS = WINDOW_SECONDS * 1000L;

    private final EmbeddedBroker broker;
    private final String topic;
    private final Random random;
    private final Map<String, List<Long>> passedAtMs = new HashMap<>();
    private final List<Long> passed = new ArrayList<>();
    private long clockMs = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
    private long rowCount;
    private long messageCount;
    private long repeatedMessages;

    RepeatedEvents(EmbeddedBroker broker, String topic, long seed) throws Exception {
        this.broker = broker;
        this.topic = topic;
        this.random = new Random(seed);
        broker.createTopic(topic, PARTITIONS);
    }

    /** The statement for a Kafka table that reads them. */
    String table(String name, String moreSettings) {
        return "CREATE TABLE " + name + " (id Nullable(String), n UInt64) ENGINE = Kafka('" + broker.bootstrap()
                + "', '" + topic
                + "', '" + topic
                + "', 'JSONEachRow') SETTINGS kafka_deduplicate_by = 'id', kafka_deduplicate_window_seconds = "
                + WINDOW_SECONDS + moreSettings;
    }

    /** Half of the rows have the key of an earlier one. Timestamps advance by a window in 1000 messages, and are out of order. */
    void send(int count) {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (int i = 0; i < count; i++) {
                clockMs += random.nextInt(200);
                long timeMs = clockMs + switch (random.nextInt(50)) {
                    case 0 -> -random.nextLong(3 * WINDOW_MS);
                    case 1 -> random.nextLong(Duration.ofHours(20).toMillis());
                    default -> 0;
                };
                int partition = random.nextInt(PARTITIONS);
                send(producer, partition, timeMs,
                        Stream.generate(this::nextKey).limit(random.nextInt(10) == 0 ? 3 : 1).toList());
            }
        }
    }

    private Optional<String> nextKey() {
        return switch (random.nextInt(20)) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of("");
            case 2, 3 -> Optional.of("frequent");
            case 4, 5, 6, 7 -> Optional.of("k" + (rowCount - random.nextInt(4000)));
            case 8, 9, 10, 11 -> Optional.of("k" + (rowCount - random.nextInt(20)));
            default -> Optional.of("k" + rowCount);
        };
    }

    void sendOne(int partition, long timeMs, String key) {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            send(producer, partition, timeMs, List.of(Optional.of(key)));
        }
    }

    private void send(KafkaProducer<String, byte[]> producer, int partition, long timeMs, List<Optional<String>> keys) {
        StringBuilder message = new StringBuilder();
        int passedBefore = passed.size();
        for (Optional<String> key : keys) {
            long n = rowCount++;
            message.append("{\"id\":" + key.map(text -> "\"" + text + "\"").orElse("null") + ",\"n\":" + n + "}\n");
            List<Long> earlier = passedAtMs.computeIfAbsent(partition + "/" + key.orElse(""), _ -> new ArrayList<>());
            if (key.orElse("").isEmpty() || earlier.stream().allMatch(then -> Math.abs(then - timeMs) >= WINDOW_MS)) {
                earlier.add(timeMs);
                passed.add(n);
            }
        }
        messageCount++;
        repeatedMessages += passed.size() == passedBefore ? 1 : 0;
        var _ = producer.send(
                new ProducerRecord<>(topic, partition, timeMs, null,
                        message.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Waits until the rows that must pass are in the table so many times, and no others. */
    void awaitIn(TestNode node, String table, int times) throws Exception {
        assertThat(passed.size()).isLessThan((int) rowCount);
        node.await("SELECT count(), uniqExact(n), sum(n), sum(n * n) FROM " + table,
                times * passed.size() + "\t" + passed.size() + "\t" + times * passed.stream().mapToLong(n -> n).sum()
                        + "\t"
                        + times * passed.stream().mapToLong(n -> n * n).sum());
    }

    /** Consumed, inserted and repeated. */
    String counters() {
        return messageCount + "\t" + (messageCount - repeatedMessages) + "\t" + repeatedMessages;
    }
}

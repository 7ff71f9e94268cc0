package io.millrace.ingest.source;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Kafka's consumer for a reader that asks only for offsets which the brokers have.
 *
 * <p>The client also fetches beyond what its reader wants, and at the end of a log that fetch holds up the next one for the whole of
 * {@code fetch.max.wait.ms}. So the wait is very short at first. But brokers of Kafka 3.6 and 3.7 give up a read from tiered storage after
 * that time, and answer with no message. When that happens again and again, the client is replaced by one that waits longer. Owned by one
 * thread.
 */
public final class RangeClient implements AutoCloseable {
    private static final List<Integer> WAITS_MS = List.of(10, 500, 5000);
    /** So many empty answers in a row, and for so long, are no accident. */
    private static final int LEAST_EMPTY_ANSWERS = 2;
    private static final int LEAST_EMPTY_MS = 200;

    private final IntFunction<Consumer<ByteBuffer, ByteBuffer>> clientWithWait;
    private Consumer<ByteBuffer, ByteBuffer> client;
    private int step;
    /** The client's count of answers to fetches when the present series of empty polls began; negative outside such a series. */
    private double answersBefore = -1;

    /** @param properties of the consumer. Its {@code fetch.max.wait.ms} counts only where it is longer than the longest wait here */
    public RangeClient(Map<String, Object> properties) {
        this(waitMs -> {
            Map<String, Object> own = new HashMap<>(properties);
            int configuredMs = Integer
                    .parseInt(String.valueOf(own.getOrDefault(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 0)));
            own.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                    waitMs == WAITS_MS.getLast() ? Math.max(waitMs, configuredMs) : waitMs);
            return new KafkaConsumer<>(own, new ViewDeserializer(), new ViewDeserializer());
        });
    }

    /** With another client than Kafka's own. It is never replaced, unless it has Kafka's metrics. */
    public RangeClient(IntFunction<Consumer<ByteBuffer, ByteBuffer>> clientWithWait) {
        this.clientWithWait = clientWithWait;
        this.client = clientWithWait.apply(WAITS_MS.getFirst());
    }

    /** The client, for all but polls. Ask again after each poll. */
    public Consumer<ByteBuffer, ByteBuffer> consumer() {
        return client;
    }

    /** As {@link NarrowingPoll#poll}. */
    public ConsumerRecords<ByteBuffer, ByteBuffer> poll(Set<TopicPartition> unfinished, Duration timeout) {
        return noted(NarrowingPoll.poll(client, unfinished, timeout));
    }

    public ConsumerRecords<ByteBuffer, ByteBuffer> poll(Duration timeout) {
        return noted(client.poll(timeout));
    }

    private ConsumerRecords<ByteBuffer, ByteBuffer> noted(ConsumerRecords<ByteBuffer, ByteBuffer> polled) {
        if (!polled.isEmpty() || !polled.nextOffsets().isEmpty()) {
            answersBefore = -1;
        } else if (answersBefore < 0) {
            answersBefore = answerCount();
        } else if (step + 1 < WAITS_MS.size()) {
            double empty = answerCount() - answersBefore;
            if (empty >= LEAST_EMPTY_ANSWERS && empty * WAITS_MS.get(step) >= LEAST_EMPTY_MS) {
                waitLonger();
            }
        }
        return polled;
    }

    private double answerCount() {
        return client.metrics()
                .entrySet()
                .stream()
                .filter(metric -> metric.getKey().name().equals("fetch-total"))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    private void waitLonger() {
        Set<TopicPartition> paused = client.paused();
        Map<TopicPartition, Long> positions = client.assignment()
                .stream()
                .collect(Collectors.toMap(partition -> partition, client::position));
        close(); // first, because two clients cannot register one name
        client = clientWithWait.apply(WAITS_MS.get(++step));
        client.assign(positions.keySet());
        positions.forEach(client::seek);
        client.pause(paused);
        answersBefore = -1;
    }

    @Override
    public void close() {
        client.close(CloseOptions.timeout(Duration.ZERO));
    }
}

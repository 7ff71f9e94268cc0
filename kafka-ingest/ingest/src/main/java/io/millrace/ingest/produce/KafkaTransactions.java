package io.millrace.ingest.produce;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.connection.ClockWatch;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's transactions. The progress is an offset for partition 0 of the topic, in a group that is named like the transactional id. */
final class KafkaTransactions implements TopicTransactions {
    /** Closing aborts an open transaction, if that is possible in this time. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final String CLOSED_CONNECTIONS = "connection-close-total";

    private final String topic;
    private final TopicPartition progressKey;
    private final KeyPartitioner partitioner;
    private final boolean isForLarge;
    private final Producer<byte[], byte[]> producer;
    /** Never joins the group. Unlike the admin client, it waits for an offset whose transaction is still being completed. */
    private final KafkaConsumer<byte[], byte[]> group;
    private final TopicTimestamps timestamps;
    private final TopicCheck brokers;
    private final ClockWatch clock = ClockWatch.ofSystem();
    /** Of the open transaction, or the next. */
    private TopicTimestamps.Delivery delivery;
    private boolean isInTransaction;
    /** The result of {@link #closedConnections} when the last transaction began. */
    private OptionalLong closedAtBegin = OptionalLong.empty();
    private boolean isReusable = true;

    private KafkaTransactions(KafkaClientConfig config, String clientId, String topic, String id, boolean isForLarge,
            TopicTimestamps timestamps, TopicCheck brokers) {
        this.brokers = brokers;
        this.timestamps = timestamps;
        this.delivery = timestamps.begin();
        this.topic = topic;
        this.progressKey = new TopicPartition(topic, 0);
        this.partitioner = KeyPartitioner.byName(config.partitioner());
        this.isForLarge = isForLarge;
        this.producer = new KafkaProducer<>(ProducerProperties.ofTransactions(config, clientId, id, isForLarge),
                new ByteArraySerializer(), new ByteArraySerializer());
        try {
            this.group = new KafkaConsumer<>(ProducerProperties.ofProgress(config, clientId, id),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer());
        } catch (RuntimeException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    static KafkaTransactions open(KafkaClientConfig config, String clientId, String topic, String id,
            int largestBytes, TopicTimestamps timestamps, TopicCheck brokers) {
        try {
            KafkaTransactions opened = new KafkaTransactions(config, clientId, topic, id,
                    largestBytes > ProducerProperties.MAX_USUAL_BYTES, timestamps, brokers);
            try {
                opened.producer.initTransactions();
                return opened;
            } catch (RuntimeException e) {
                opened.close();
                throw e;
            }
        } catch (KafkaException e) {
            throw failed(topic, e);
        }
    }

    /** Runs a transaction without messages, and aborts it. Returns why that fails. */
    static Optional<String> probe(KafkaClientConfig config, String clientId, String topic, String id,
            TopicTimestamps timestamps, TopicCheck brokers) {
        try (KafkaTransactions probe = open(config, clientId, topic, id, 0, timestamps, brokers)) {
            var _ = probe.readProgress();
            probe.addProgress(new Progress(0, ""));
            probe.producer.abortTransaction();
            return Optional.empty();
        } catch (KafkaException | RetriableException e) {
            return Optional.of("a test transaction failed: " + reason(e));
        }
    }

    @Override
    public Optional<Progress> readProgress() {
        try {
            OffsetAndMetadata found = group.committed(Set.of(progressKey), ProducerProperties.TRANSACTION_TIMEOUT)
                    .get(progressKey);
            return found == null ? Optional.empty() : Optional.of(new Progress(found.offset(), found.metadata()));
        } catch (KafkaException e) {
            throw failed(topic, e);
        }
    }

    @Override
    public String readTopicIdentity() {
        try {
            var _ = producer.partitionsFor(topic); // waits for the brokers, and lets them create the topic
            return topic + "/" + brokers.readId(topic);
        } catch (KafkaException e) {
            throw failed(topic, e);
        }
    }

    @Override
    public boolean isFor(int messageBytes) {
        return isForLarge || messageBytes <= ProducerProperties.MAX_USUAL_BYTES;
    }

    @Override
    public void send(Block packed) {
        try {
            int partitionCount = producer.partitionsFor(topic).size();
            begin();
            PackedMessages.unpack(packed, own -> {
                OutgoingMessage message = delivery.fit(own);
                // A message that fails makes the commit fail.
                var _ = producer.send(new ProducerRecord<>(topic,
                        partitioner.partition(message.key(), () -> partitionCount, ThreadLocalRandom.current()),
                        message.timestampMs(), message.key(), message.value(), message.headers()), delivery);
            });
        } catch (KafkaException e) {
            throw refused(e);
        }
    }

    @Override
    public void commit(Progress progress) {
        try {
            producer.flush(); // waits longer than the commit would
            addProgress(progress);
            producer.commitTransaction();
            isInTransaction = false;
        } catch (KafkaException e) {
            throw refused(e);
        }
        // The client repeats a request only after an answer, or after it has closed the connection. Only then can the first one be late.
        isReusable = closedAtBegin.isPresent() && closedAtBegin.equals(closedConnections());
        delivery.succeeded();
        delivery = timestamps.begin();
    }

    @Override
    public boolean isReusable() {
        isReusable &= !clock.wasSetBack();
        return isReusable;
    }

    /** Returns how many connections the producer has closed or lost; empty if the client does not tell. */
    private OptionalLong closedConnections() {
        return producer.metrics()
                .values()
                .stream()
                .filter(metric -> metric.metricName().name().equals(CLOSED_CONNECTIONS))
                .flatMapToLong(metric -> metric.metricValue() instanceof Number count ? LongStream.of(count.longValue())
                        : LongStream.empty())
                .reduce(Long::sum);
    }

    private RetriableException refused(KafkaException e) {
        delivery.onFailure(e);
        if (delivery.learnFromFailure()) {
            return new RetriableException(
                    "topic " + topic + " refused a timestamp; the next try replaces it: " + reason(e), e);
        }
        return failed(topic, e);
    }

    private void begin() {
        if (!isInTransaction) {
            closedAtBegin = closedConnections();
            producer.beginTransaction();
            isInTransaction = true;
        }
    }

    private void addProgress(Progress progress) {
        begin();
        producer.sendOffsetsToTransaction(Map.of(progressKey, new OffsetAndMetadata(progress.index(), progress.mark())),
                group.groupMetadata());
    }

    private static RetriableException failed(String topic, KafkaException e) {
        return new RetriableException("cannot write to topic " + topic + ": " + reason(e), e);
    }

    private static String reason(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return "no answer from the brokers: " + failure.getMessage();
        }
        Throwable cause = failure.getCause();
        return cause == null ? String.valueOf(failure.getMessage()) : reason(cause);
    }

    @Override
    public void close() {
        try {
            group.close(CloseOptions.timeout(Duration.ZERO));
        } finally {
            producer.close(CLOSE_TIMEOUT);
        }
    }
}

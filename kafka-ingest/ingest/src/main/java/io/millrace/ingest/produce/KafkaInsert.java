package io.millrace.ingest.produce;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One INSERT on its way. Owned by one thread. */
public final class KafkaInsert {
    /** So many acknowledgements may be outstanding; then the INSERT waits for the oldest. */
    private static final int MAX_PENDING = 100_000;

    private final Producer<byte[], byte[]> usual;
    private final Supplier<Producer<byte[], byte[]>> large;
    private final String topic;
    private final MessageWriter writer;
    private final KeyPartitioner partitioner;
    private final TopicTimestamps timestamps;
    /** Called with a client that the brokers refused. It may never work again, even with a renewed certificate. */
    private final Consumer<Producer<byte[], byte[]>> refused;
    private final Deque<Future<RecordMetadata>> pending = new ArrayDeque<>();
    /** Has the messages that are not flushed yet. */
    private Producer<byte[], byte[]> client;
    private boolean isForLarge;
    private long messageCount;
    private boolean hasTimestamps;
    private volatile boolean hasInvalidRecord;

    /** {@code large} gives the client for messages above {@link ProducerProperties#MAX_USUAL_BYTES}. */
    KafkaInsert(Producer<byte[], byte[]> usual, Supplier<Producer<byte[], byte[]>> large, String topic,
            MessageWriter writer, KeyPartitioner partitioner, TopicTimestamps timestamps,
            Consumer<Producer<byte[], byte[]>> refused) {
        this.usual = usual;
        this.large = large;
        this.client = usual;
        this.topic = topic;
        this.writer = writer;
        this.partitioner = partitioner;
        this.timestamps = timestamps;
        this.refused = refused;
    }

    /**
     * Encodes the rows and hands them to the client; waits when its buffer is full.
     *
     * @throws UserException a message cannot be sent; some of the others may have been
     */
    public void write(Block block) {
        writer.requireTimestamps(block, timestamps);
        Callback answers = (_, failure) -> {
            if (TopicTimestamps.isAboutRecords(failure)) {
                hasInvalidRecord = true;
            }
        };
        writer.write(block, message -> send(message, answers));
    }

    /** As {@link #write}, but for a view: a timestamp that the topic would refuse is replaced. */
    void deliver(Block block, TopicTimestamps.Delivery delivery) {
        writer.write(block, message -> send(delivery.fit(message), delivery));
    }

    private void send(OutgoingMessage message, Callback answers) {
        hasTimestamps |= message.timestampMs() != null;
        byte @Nullable [] key = message.key();
        choose(message.sizeBytes());
        try {
            pending.addLast(client.send(new ProducerRecord<>(topic,
                    partitioner.partition(key, () -> client.partitionsFor(topic).size(), ThreadLocalRandom.current()),
                    message.timestampMs(), key, message.value(), message.headers()), answers));
            messageCount++;
        } catch (InterruptException e) {
            throw interrupted(e);
        } catch (KafkaException | IllegalStateException e) { // IllegalStateException: another INSERT has discarded the client
            throw failed(e);
        }
        while (pending.size() > MAX_PENDING || !pending.isEmpty() && pending.peekFirst().isDone()) {
            await(pending.removeFirst());
        }
    }

    /** Picks the client for a message of this size. Two clients keep no order between them, so one is flushed before the other sends. */
    private void choose(long sizeBytes) {
        boolean isLarge = sizeBytes > ProducerProperties.MAX_USUAL_BYTES;
        if (isLarge != isForLarge) {
            flush();
            client = isLarge ? large.get() : usual;
            isForLarge = isLarge;
        }
    }

    /**
     * Waits until every message is acknowledged; within the client's {@code message_timeout_ms} (two minutes unless configured).
     *
     * @return messages written
     * @throws UserException one could not be written
     */
    public long finish() {
        flush();
        return messageCount;
    }

    private void flush() {
        try {
            client.flush();
        } catch (InterruptException e) {
            throw interrupted(e);
        }
        while (!pending.isEmpty()) {
            await(pending.removeFirst());
        }
    }

    private void await(Future<RecordMetadata> sent) {
        try {
            sent.get();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw failed(e.getCause() == null ? e : e.getCause());
        }
    }

    private UserException interrupted(Exception cause) {
        Thread.currentThread().interrupt();
        return new UserException(ErrorCode.QUERY_WAS_CANCELLED,
                "INSERT into topic " + topic + " was interrupted", cause);
    }

    private UserException failed(Throwable cause) {
        if (cause instanceof AuthenticationException || cause.getCause() instanceof AuthenticationException) {
            refused.accept(client);
        }
        if (hasTimestamps && hasInvalidRecord) {
            return new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Topic " + topic + " refused a message: " + cause.getMessage()
                            + ". Compare _timestamp with the topic's " + TimestampWindow.AFTER + " and "
                            + TimestampWindow.BEFORE
                            + ". Some messages of the INSERT may have been written",
                    cause);
        }
        if (cause instanceof RecordTooLargeException) {
            return new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                    "A message could not be written to topic " + topic + ": " + cause.getMessage()
                            + ". The topic's max.message.bytes may be too low for it. Above 16 MiB message_max_bytes in the"
                            + " <kafka> section has to be set, too",
                    cause);
        }
        ErrorCode code = cause instanceof TimeoutException ? ErrorCode.TIMEOUT_EXCEEDED : ErrorCode.NETWORK_ERROR;
        return new UserException(code, "A message could not be written to topic " + topic + ": " + cause.getMessage()
                + ". Some messages of the INSERT may have been written", cause);
    }
}

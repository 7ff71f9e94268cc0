package io.millrace.ingest.fetch;

import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.connection.AnswerLimit;
import java.nio.ByteBuffer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the answers of all brokers to one fetcher within the consumer's memory. The selector asks here when it has read an answer's
 * length; one that is refused stays in its socket, and is asked about again at the next poll. Owned by the consumer's thread.
 */
final class AnswerMemory implements MemoryPool {
    /** librdkafka's setting. Kafka's client passes it on unread. */
    static final String QUEUED_SETTING = "queued.max.messages.kbytes";
    /** Smaller answers, such as metadata and those of idle topics, never wait. */
    static final int SMALL_BYTES = 16 << 10;
    private static final int DEFAULT_QUEUED_KIB = 65_536;

    private final int answerLimitBytes;
    private final long queueLimitBytes;
    private ConsumerMemory memory = ConsumerMemory.unlimited();
    private long heldBytes;
    private boolean isRefusing;
    private @Nullable String tooLong;

    AnswerMemory(ConsumerConfig config) {
        this.answerLimitBytes = AnswerLimit.of(config);
        this.queueLimitBytes = Long
                .parseLong(config.originals().getOrDefault(QUEUED_SETTING, DEFAULT_QUEUED_KIB).toString()) << 10;
    }

    void use(ConsumerMemory consumers) {
        memory = consumers;
    }

    /** A new request would let its response overtake the one that waits for memory. */
    boolean mayAsk() {
        return memory.mayFetch() && !isRefusing;
    }

    boolean isRefusing() {
        return isRefusing;
    }

    /** What to ask one of so many brokers for. Each has one answer being read and one on its way. */
    int requestBytes(int brokerCount) {
        long each = Math.min(queueLimitBytes, memory.fetchLimitBytes()) / 2 / brokerCount;
        return Math.clamp(each, 1, answerLimitBytes / 2);
    }

    /** Sets how many bytes of earlier responses are still in memory. */
    void recount(long bytes) {
        heldBytes = bytes;
        memory.fetched(bytes);
    }

    /** Lets the next poll ask again about the answers that wait. */
    void askAgain() {
        isRefusing = false;
    }

    void requireUnpacking(long bytes) {
        memory.requireUnpacking(bytes);
    }

    /** Why a connection was closed for the length of its answer since the last call; null if none was. */
    @Nullable
    String takeTooLong() {
        String why = tooLong;
        tooLong = null;
        return why;
    }

    @Override
    public @Nullable ByteBuffer tryAllocate(int bytes) {
        if (bytes > answerLimitBytes) {
            tooLong = AnswerLimit.explain(bytes, answerLimitBytes);
            throw new KafkaException("a broker " + tooLong); // the selector closes the connection
        }
        boolean isQueueFull = heldBytes > 0 && heldBytes + bytes > queueLimitBytes;
        if (bytes > SMALL_BYTES && (isQueueFull || !memory.admitsAnswer(bytes, heldBytes))) {
            isRefusing = true;
            return null;
        }
        heldBytes += bytes;
        return ByteBuffer.allocate(bytes);
    }

    @Override
    public void release(ByteBuffer unfinished) {
        heldBytes = Math.max(0, heldBytes - unfinished.capacity());
    }

    @Override
    public long size() {
        return queueLimitBytes;
    }

    /** While it is low, the selector takes the connections in random order. */
    @Override
    public long availableMemory() {
        return 0;
    }

    @Override
    public boolean isOutOfMemory() {
        return isRefusing;
    }
}

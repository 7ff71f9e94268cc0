package io.millrace.ingest.consume;

import io.millrace.ingest.fetch.BatchSlice;
import io.millrace.ingest.fetch.ListedRun;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.fetch.MessageRun;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Polled messages in batches of five. Each batch claims to be so large that the consumer has it decoded on the pool. */
final class BatchedRun implements BatchSlice {
    private static final int BATCH_MESSAGES = 5;
    private static final int BATCH_BYTES = 32 << 10;

    private final TopicPartition partition;
    private final List<ConsumerRecord<ByteBuffer, ByteBuffer>> records;
    private final @Nullable OffsetAndMetadata nextPosition;
    private final Runnable onCopy;
    private int taken;

    /** @param onCopy is called for each slice that goes to the pool */
    BatchedRun(TopicPartition partition, List<ConsumerRecord<ByteBuffer, ByteBuffer>> records,
            @Nullable OffsetAndMetadata nextPosition, Runnable onCopy) {
        this.partition = partition;
        this.records = records;
        this.nextPosition = nextPosition;
        this.onCopy = onCopy;
    }

    @Override
    public TopicPartition topicPartition() {
        return partition;
    }

    @Override
    public boolean hasNext() {
        return taken < records.size();
    }

    @Override
    public Message next() {
        return ListedRun.of(new ConsumerRecords<>(Map.of(partition, List.of(records.get(taken++))), Map.of()))
                .getFirst()
                .next();
    }

    @Override
    public int divisibleBytes() {
        return taken % BATCH_MESSAGES == 0 ? (int) recordsAhead() / BATCH_MESSAGES * BATCH_BYTES : 0;
    }

    @Override
    public @Nullable BatchSlice cutOff(int leastBytes, long mostRecords) {
        if (divisibleBytes() == 0 || mostRecords < BATCH_MESSAGES) {
            return null;
        }
        List<ConsumerRecord<ByteBuffer, ByteBuffer>> batch = records.subList(taken, taken + BATCH_MESSAGES);
        taken += BATCH_MESSAGES;
        return new BatchedRun(partition, batch, new OffsetAndMetadata(batch.getLast().offset() + 1), onCopy);
    }

    @Override
    public @Nullable OffsetAndMetadata nextPosition() {
        return nextPosition;
    }

    @Override
    public int sizeBytes() {
        return BATCH_BYTES;
    }

    @Override
    public long recordsAhead() {
        return (long) records.size() - taken;
    }

    @Override
    public MessageRun copy(long mostUnpackedBytes) {
        onCopy.run();
        return new BatchedRun(partition, records, nextPosition, onCopy);
    }
}

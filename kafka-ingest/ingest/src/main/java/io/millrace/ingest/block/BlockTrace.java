package io.millrace.ingest.block;

import io.millrace.ingest.fetch.Message;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** The messages that are kept beside the rows of one block. Filled by one thread, and only read after the block is closed. */
public final class BlockTrace {
    private final List<KeptMessage> messages = new ArrayList<>();
    private final List<Rejection> unparsed = new ArrayList<>();
    private int maxMessages;
    private long sizeBytes;

    /** @param maxMessages 0 to keep only dead letters */
    public BlockTrace(int maxMessages) {
        this.maxMessages = maxMessages;
    }

    /** Whether each row can be traced to its message. */
    public boolean isOn() {
        return maxMessages > 0;
    }

    public boolean isFull() {
        return isOn() && messages.size() >= maxMessages;
    }

    public void add(TopicPartition partition, Message message, int rowCount) {
        if (isOn()) {
            messages.add(KeptMessage.copyOf(partition.topic(), partition.partition(), message, rowCount));
            sizeBytes += messages.getLast().sizeBytes();
        }
    }

    public Rejection addUnparsed(TopicPartition partition, Message message, UserException cause) {
        Rejection letter = Rejection.of(KeptMessage.copyOf(partition.topic(), partition.partition(), message, 0),
                List.of(), cause, ErrorPolicy.DEAD_LETTER_QUEUE);
        unparsed.add(letter);
        sizeBytes += letter.message().sizeBytes() + letter.error().length();
        return letter;
    }

    /** A copy for the block that is left without these rows. */
    public BlockTrace without(BitSet rows) {
        BlockTrace rest = new BlockTrace(maxMessages);
        rest.unparsed.addAll(unparsed);
        rest.sizeBytes = sizeBytes;
        int first = 0;
        for (KeptMessage message : messages()) {
            int left = message.rowCount() - rows.get(first, first + message.rowCount()).cardinality();
            if (left > 0) {
                rest.messages.add(message.withRowCount(left));
            }
            first += message.rowCount();
        }
        return rest;
    }

    /** Frees all but the dead letters. */
    public void turnOff() {
        sizeBytes -= messages.stream().mapToLong(KeptMessage::sizeBytes).sum();
        messages.clear();
        maxMessages = 0;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** Those that gave rows, in the order of the rows. */
    public List<KeptMessage> messages() {
        return messages.stream().sorted(KeptMessage.ORDER).toList();
    }

    public List<Rejection> unparsed() {
        return List.copyOf(unparsed);
    }
}

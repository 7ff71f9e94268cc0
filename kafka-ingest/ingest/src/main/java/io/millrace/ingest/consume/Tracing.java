package io.millrace.ingest.consume;

import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.Rejection;
import org.apache.kafka.common.TopicPartition;

/** Decides which blocks keep their messages: those that follow a view's failure. Owned by the consumer's thread. */
final class Tracing {
    private static final int MAX_MESSAGES = 65_536;
    private static final int SHRINK_FACTOR = 8;

    private int maxMessages = MAX_MESSAGES;
    /** To commit before tracing ends. */
    private long messagesLeft;

    BlockTrace newTrace() {
        return new BlockTrace(messagesLeft > 0 ? maxMessages : 0);
    }

    void poisoned(ClosedBlock block, PoisonException poison) {
        messagesLeft = Math.max(messagesLeft, block.counts().messages());
        if (poison.isTooLarge()) {
            maxMessages = Math.max(1, block.trace().messages().size() / SHRINK_FACTOR);
        }
        for (OwnedPartition partition : block.partitions()) {
            for (Rejection stop : poison.stops()) {
                if (partition.topicPartition()
                        .equals(new TopicPartition(stop.message().topic(), stop.message().partition()))) {
                    partition.suspect(stop.message().offset());
                }
            }
        }
    }

    void committed(ClosedBlock block) {
        // While messages keep failing, a trace is cheaper than reading each block twice.
        messagesLeft = Math.max(messagesLeft - block.counts().messages(),
                block.counts().rejected() > 0 ? MAX_MESSAGES : 0);
        if (block.trace().isFull()) {
            maxMessages = Math.min(MAX_MESSAGES, maxMessages + maxMessages / 4 + 1);
        }
    }
}

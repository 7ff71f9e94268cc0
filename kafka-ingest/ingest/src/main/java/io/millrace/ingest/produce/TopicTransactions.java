package io.millrace.ingest.produce;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.values.type.Block;
import java.util.Optional;

/**
 * Writes messages and their <i>progress</i> atomically. Opening it has fenced all earlier writers with its id, and has ended
 * their transactions. Calls throw {@link RetriableException}; close it then. Owned by one thread.
 */
public interface TopicTransactions extends AutoCloseable {
    /**
     * How far the messages are in the topic.
     *
     * @param mark tells what stood at the index; empty if an earlier release wrote the progress
     */
    record Progress(long index, String mark) {
        /** Says that no waiting message was sent. Its index is beyond every log, so release 0.4 concludes the same from it. */
        public static final Progress NOTHING_SENT = new Progress(Long.MAX_VALUE, "nothing sent");

        public boolean isNothingSent() {
            return index == NOTHING_SENT.index;
        }
    }

    /** Asks the brokers for a text that tells this topic from others, and from an earlier one of its name if they report topic ids. */
    String readTopicIdentity();

    /** The progress of the last transaction with this id; empty if there was none, or the brokers have forgotten it. */
    Optional<Progress> readProgress();

    /** False if a message of this size needs another client. */
    boolean isFor(int messageBytes);

    /**
     * False if this client must not begin another transaction, because a request of its last one may still be on its way to a broker.
     * Without KIP-890 such a request has the epoch of the next transaction too, and could end it. A new client has a higher epoch.
     * It is also false after the clock was set back under this client.
     */
    boolean isReusable();

    /** Adds rows of {@link PackedMessages} to the open transaction, or begins one. */
    void send(Block packed);

    /** If this throws, only the next writer can tell whether the transaction is committed. */
    void commit(Progress progress);

    @Override
    void close();
}

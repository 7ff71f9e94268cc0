package io.millrace.ingest.produce;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.values.type.Block;
import java.util.OptionalLong;

/**
 * Writes messages and a number, the <i>progress</i>, atomically. Opening it has fenced all earlier writers with its id, and has ended
 * their transactions. Calls throw {@link RetriableException}; close it then. Owned by one thread.
 */
public interface TopicTransactions extends AutoCloseable {
    /** The progress of the last transaction with this id; empty if there was none, or the brokers have forgotten it. */
    OptionalLong readProgress();

    /** False if a message of this size needs another client. */
    boolean isFor(int messageBytes);

    /** Adds rows of {@link PackedMessages} to the open transaction, or begins one. */
    void send(Block packed);

    /** If this throws, only the next writer can tell whether the transaction is committed. */
    void commit(long progress);

    @Override
    void close();
}

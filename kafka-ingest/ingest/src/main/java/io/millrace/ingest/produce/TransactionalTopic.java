package io.millrace.ingest.produce;

import io.millrace.coordination.time.Ticker;
import io.millrace.values.type.Block;
import java.util.Optional;

/** What an outbox asks of the brokers that have its topic. Any thread. */
public interface TransactionalTopic {
    /** @throws io.millrace.values.error.UserException the topic, as it is set up now, would not take one of these packed messages */
    void requireSendable(Block packed, Ticker ticker);

    /** Tries a transaction with this id. Returns why the brokers allow none, or empty if they do. */
    Optional<String> probeTransactions(String id);

    /** Fences all earlier writers with this id. */
    TopicTransactions openTransactions(String id, int largestBytes);
}

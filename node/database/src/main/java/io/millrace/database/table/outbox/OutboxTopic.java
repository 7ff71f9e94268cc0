package io.millrace.database.table.outbox;

import io.millrace.ingest.produce.Restamped;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.ingest.settings.ViewDelivery;
import io.millrace.values.type.Block;
import java.util.Optional;

/** What an outbox needs of its Kafka table. Any thread. */
public interface OutboxTopic {
    /** The table's name, for messages. */
    String table();

    ViewDelivery delivery();

    /** See {@link KafkaTableProducer#pack}. */
    Block pack(Block rows);

    /** See {@link KafkaTableProducer#requireSendable}. */
    void requireSendable(Block packed);

    /** See {@link KafkaTableProducer#probeTransactions}. */
    Optional<String> probeTransactions(String id);

    TopicTransactions openTransactions(String id, int largestBytes);

    Restamped restamped();
}

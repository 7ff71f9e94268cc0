package io.millrace.backup.offsets;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.ingest.seek.GroupDescription;
import java.util.Map;

/** What ZooKeeper and the brokers say now. Within one plan, the same question gets the same answer. */
interface PresentPositions {
    /** Whether every node can leave outputs out of the blocks that it reads again, which those of format level 8 cannot. */
    boolean canWithhold();

    /** Of all topics and Kafka clusters. */
    Map<LedgerKey, LedgerState> ledgers(String group);

    /** The ledger that a consumer of this Kafka cluster would take. */
    LedgerKey locate(String cluster, String group, String topic, int topicPartition);

    /** With the table's brokers and topics. */
    GroupDescription look(KafkaFeed table, String group);
}

package io.millrace.server.rpc;

import io.millrace.api.rpc.proto.Consumer;
import io.millrace.api.rpc.proto.Member;
import io.millrace.api.rpc.proto.QueueEntry;
import io.millrace.api.rpc.proto.Replica;
import io.millrace.api.rpc.proto.Table;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.storage.store.PartRecord;
import java.util.List;
import java.util.Optional;

/**
 * The running node, as the admin RPC needs it. Called from many threads at once; a call may wait for ZooKeeper, within a
 * deadline of the source's own.
 *
 * <p>Any call may throw {@link io.millrace.values.error.UserException} with the code that the client gets: the database
 * or the table does not exist, the table has no consumers or no parts, ZooKeeper cannot be reached; and
 * {@link io.millrace.coordination.failure.RetriableException} when it may work later.
 */
public interface AdminSource {
    /** This node's name. */
    String nodeName();

    /** Empty if the node cannot be drained. */
    default Optional<DrainService> drain() {
        return Optional.empty();
    }

    /** The nodes, by name; this one is among them while its session lasts. */
    List<Member> members();

    /** The consumers of this node, by database, table and index. */
    List<Consumer> consumers(TableFilter filter);

    /** Stops fetching, of the whole table when no topic partition is given. Harmless to repeat. */
    void pauseConsumption(TableRef table, Optional<TopicPartitionRef> topicPartition);

    /** Undoes a pause of the same scope. Harmless to repeat. */
    void resumeConsumption(TableRef table, Optional<TopicPartitionRef> topicPartition);

    /**
     * Goes on at another offset. Only called while {@link #consumers} says that the topic partition is assigned here.
     *
     * @param offset the next to consume, 0 or more
     */
    void seekConsumption(TableRef table, TopicPartitionRef topicPartition, long offset);

    /** A seek that needs no consumer on this node. */
    List<TableSeek.Moved> moveLedgers(TableRef table, SeekCommand order);

    Optional<String> seekWarning(TableRef table, SeekTarget target);

    /** Tables and views, detached ones included, by database and name. */
    List<Table> tables(TableFilter filter);

    /** All replicas of one table, by name. */
    List<Replica> replicas(TableRef table);

    /** The parts of one table here, prepared ones included, by table partition and block number. */
    List<PartRecord> parts(TableRef table);

    /** Parts that are known and not here, oldest first. */
    List<QueueEntry> queue(TableFilter filter);

    /** Names one table. */
    record TableRef(String database, String table) {
        public TableRef {
            if (database.isEmpty() || table.isEmpty()) {
                throw new IllegalArgumentException("database='" + database + "' table='" + table + "'");
            }
        }

        @Override
        public String toString() {
            return database + "." + table;
        }
    }

    /** Names one topic partition. */
    record TopicPartitionRef(String topic, int topicPartition) {
        public TopicPartitionRef {
            if (topic.isEmpty() || topicPartition < 0) {
                throw new IllegalArgumentException("topic='" + topic + "' topicPartition=" + topicPartition);
            }
        }

        @Override
        public String toString() {
            return topic + "-" + topicPartition;
        }
    }

    /** Which tables are asked for; empty is all. A name that no table has gives an empty answer, not an error. */
    record TableFilter(Optional<String> database, Optional<String> table) {
        public boolean accepts(String databaseName, String tableName) {
            return database.map(databaseName::equals).orElse(true) && table.map(tableName::equals).orElse(true);
        }
    }
}

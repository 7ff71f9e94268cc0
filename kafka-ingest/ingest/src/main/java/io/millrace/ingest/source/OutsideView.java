package io.millrace.ingest.source;

import io.millrace.ingest.group.Roster;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** A table's topics and group, seen without the help of its consumers. For any thread. */
public interface OutsideView extends AutoCloseable {
    /**
     * All topic partitions of the table's topics, as of some seconds ago; empty at first. Does not wait.
     *
     * @throws RuntimeException the brokers' names cannot be resolved, or the security settings cannot be used
     */
    Map<TopicPartition, ObservedPartition> partitions();

    /**
     * Asks the coordinator for the group's offsets; a topic partition without one is absent.
     *
     * @throws RuntimeException no answer in time, or not allowed
     */
    Map<TopicPartition, Long> committed(Set<TopicPartition> partitions);

    /**
     * Asks the coordinator who is in the group.
     *
     * @throws RuntimeException no answer in time, or not allowed
     */
    Roster roster();

    /** Whether it is one of this node's consumers of this table. */
    boolean isOurs(Roster.Member member);

    @Override
    void close();
}

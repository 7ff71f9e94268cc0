package io.millrace.ingest.source;

import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Looks up Kafka's id of a topic, by which a recreated topic differs from the old one. Safe for use by many threads. */
@FunctionalInterface
public interface TopicIds {
    /**
     * The id that stands for none: brokers of before Kafka 2.8, some others, and some proxies do not report it. It says nothing of
     * which topic it is, neither in an answer nor in a ledger.
     */
    String UNTOLD = Uuid.ZERO_UUID.toString();

    /**
     * Asks a broker.
     *
     * @return empty when there is no such topic now
     * @throws RuntimeException no answer in time, or not allowed
     */
    Optional<String> lookup(String topic);

    /**
     * Asks a broker for the id of its cluster.
     *
     * @return empty when the brokers report none
     * @throws RuntimeException no answer in time
     */
    default String lookupCluster() {
        return "";
    }

    /**
     * Whether there is such a topic, or one that such a pattern finds.
     *
     * @throws RuntimeException no answer in time, or not allowed
     */
    default boolean exists(String topicOrPattern) {
        return lookup(topicOrPattern).isPresent();
    }

    /**
     * For how many milliseconds the topic keeps a message.
     *
     * @return empty when for ever, by size alone, or when the brokers do not report it
     */
    default OptionalLong retentionMs(String topic) {
        return OptionalLong.empty();
    }

    /**
     * Looks the leader up afresh, at several brokers, and asks it for its log.
     *
     * @return empty if the brokers can be reached only as a consumer
     * @throws RuntimeException no answer in time
     */
    default Optional<LeaderLog> lookupLog(TopicPartition partition) {
        return Optional.empty();
    }

    /** Whether both ids are known, and of two topics. */
    static boolean areOfTwo(String one, String other) {
        return !one.equals(other) && !one.equals(UNTOLD) && !other.equals(UNTOLD);
    }
}

package io.millrace.ingest.source;

import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.fetch.MessageRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The Kafka consumer as the loop sees it. One thread, except {@link #wakeup}. Methods throw Kafka's own exceptions; automatic
 * offset reset is off, so {@link #poll} throws OffsetOutOfRangeException instead of choosing an offset.
 */
public interface RecordSource {
    /** Joins the group, for topics and patterns of topics. Nothing is read of a newly assigned topic partition until it was sought and resumed. */
    void subscribe(Collection<String> topics, ConsumerRebalanceListener listener);

    /**
     * Runs, each with messages or at least a new position, to be read one after the other before the next poll of anything but
     * paused topic partitions. Calls the listener. Returns early, and empty, after a {@link #wakeup}.
     */
    List<MessageRun> poll(Duration timeout);

    void pause(Collection<TopicPartition> partitions);

    void resume(Collection<TopicPartition> partitions);

    void seek(TopicPartition partition, OffsetAndMetadata position);

    /** The group's committed offsets; a topic partition without one is absent. */
    Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout);

    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout);

    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout);

    /** The offset of the first message at or after the time, or else the end. */
    Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time, Duration timeout);

    /** Messages behind the end as last seen, without asking the broker. */
    OptionalLong lag(TopicPartition partition);

    /** What a broker last said of the log, without asking it; empty where nobody says anything. */
    default Optional<LogBounds> bounds(TopicPartition partition) {
        return Optional.empty();
    }

    /** Best effort; failures are counted, not thrown. */
    void commitAdvisory(Map<TopicPartition, OffsetAndMetadata> offsets);

    void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout);

    /** Asks the group to assign all topic partitions again. Does not wait. */
    default void rejoin() {}

    /** What is fetched counts against this memory. Called before the first poll. */
    default void useMemory(ConsumerMemory memory) {}

    /** Frees what was fetched and not polled yet; it is fetched again. */
    default void forgetFetched() {}

    /** Whether an answer of a broker waits for memory. */
    default boolean isAnswerWaiting() {
        return false;
    }

    /** Why the answers of some broker are refused, as those of a wrong port are. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    /** Live connections to brokers; 0 when none can be reached. */
    int connectionCount();

    /** Ends a poll that is waiting, or the next one. Any thread. */
    void wakeup();

    /**
     * Whether everything was read some time ago and nothing is paused. A poll then only waits, at no cost, and returns empty when a
     * log or the group changes.
     */
    default boolean isResting() {
        return false;
    }

    /** Ends the long poll of an idle source. Unlike {@link #wakeup}, it never makes another call fail. Any thread. */
    default void rouse() {}

    /** Never waits longer than {@code timeout}. Does not call the listener. */
    void close(Duration timeout, Departure departure);
}

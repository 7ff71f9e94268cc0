package io.millrace.ingest.source;

import io.millrace.ingest.fetch.LogBounds;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Looks at topic partitions without joining the group. Owned by one thread. Methods throw Kafka's exceptions. */
public interface LogProbe extends AutoCloseable {
    /** The partitions that these topics and patterns have now, in order. */
    List<TopicPartition> partitions(List<String> topics);

    Map<TopicPartition, LogBounds> bounds(Collection<TopicPartition> partitions);

    /** The offset of the first message at or after the time, or else the end. */
    Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time);

    /**
     * The first message that a consumer would get from each range. Transaction markers, aborted messages and compacted offsets are
     * passed over. A range is absent if the time ran out.
     */
    Map<TopicPartition, First> firstMessages(Map<TopicPartition, LogBounds> ranges);

    /**
     * @param offset      the range's end if it has no message
     * @param timestampMs Unix time; negative if there is none
     */
    record First(long offset, long timestampMs) {}

    /** Closes the connections. The next request opens new ones. */
    @Override
    void close();
}

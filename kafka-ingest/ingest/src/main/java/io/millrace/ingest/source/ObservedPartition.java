package io.millrace.ingest.source;

import java.util.Optional;
import org.apache.kafka.common.Node;

/**
 * A topic partition, as brokers last reported it to the leader monitor.
 *
 * @param leader             empty while it has none
 * @param endOffsetExclusive as far as messages could be read; {@link #NO_END} if the leader did not report it
 */
public record ObservedPartition(Optional<Node> leader, long endOffsetExclusive) {
    public static final long NO_END = -1;
}

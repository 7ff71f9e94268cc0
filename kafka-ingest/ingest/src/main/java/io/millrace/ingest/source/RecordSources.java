package io.millrace.ingest.source;

import io.millrace.ingest.pin.Pins;
import java.util.List;
import java.util.Optional;

/** Opens Kafka consumers. Safe for use by many threads. */
public interface RecordSources extends AutoCloseable {
    /** The client id of the consumer of this index. */
    String clientId(int consumerIndex);

    /**
     * A new client for the consumer of this index within its table.
     *
     * @throws RuntimeException the brokers' names cannot be resolved, a certificate is missing, …; tried again later
     */
    RecordSource open(int consumerIndex);

    /** The same, with an assignor that knows shards. Without one, a topic partition may be parked although some member could read it. */
    default RecordSource openForShards(int consumerIndex, Pins pins) {
        return open(consumerIndex);
    }

    /** A new probe, which the caller closes. Empty if the brokers can be reached only as a consumer. */
    default Optional<LogProbe> newProbe() {
        return Optional.empty();
    }

    /** A new view of these topics and patterns, which the caller closes. Empty if the brokers can be reached only as a consumer. */
    default Optional<OutsideView> newView(List<String> topics) {
        return Optional.empty();
    }

    /**
     * The brokers do not support what this consumer's client asked for: clients opened from now on use an older protocol. Clients
     * that were open together may all report it; that counts as one fallback.
     */
    void fallBack(int consumerIndex);

    /**
     * Removes this node's member of that index from the group, after it died without leaving.
     *
     * @throws RuntimeException no answer in time, or not allowed
     */
    void evict(int consumerIndex);

    @Override
    void close();
}

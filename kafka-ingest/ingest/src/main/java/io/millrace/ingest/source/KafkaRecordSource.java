package io.millrace.ingest.source;

import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.settings.TopicPattern;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link RecordSource} on Kafka's own client, which is the member of the group, and a {@link BrokerFetcher}, which fetches. Owned
 * by the consumer's thread, but for {@link #wakeup}. Used for the consumer protocol, for old brokers, and when {@code group_member} says so.
 */
final class KafkaRecordSource implements FetchingSource {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaRecordSource.class);
    /** While messages may arrive, the client is polled this often for group events. */
    private static final long GROUP_EVERY_MS = 20;
    /** What the member is assigned is taken up within this time. */
    private static final long IDLE_MS = 100;
    private static final long COMMIT_AGAIN_NS = Duration.ofSeconds(3).toNanos();

    private final Consumer<ByteBuffer, ByteBuffer> client;
    private final BrokerFetcher fetcher;
    private final boolean isStatic;
    private final @Nullable Metric connections;
    private volatile boolean isWoken;
    /** The latest offsets of assigned topic partitions that the group has not confirmed. */
    private final Map<TopicPartition, OffsetAndMetadata> untold = new HashMap<>();
    private OptionalLong commitAgainNs = OptionalLong.empty();

    /** Takes ownership of both. {@code isStatic}: the client has a group instance id. */
    KafkaRecordSource(Consumer<ByteBuffer, ByteBuffer> client, BrokerFetcher fetcher, boolean isStatic) {
        this.client = client;
        this.fetcher = fetcher;
        this.isStatic = isStatic;
        this.connections = client.metrics()
                .entrySet()
                .stream()
                .filter(e -> e.getKey().name().equals("connection-count")
                        && e.getKey().group().equals("consumer-metrics"))
                .<Metric> map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    /** Whether the member keeps its name across restarts. */
    boolean isStatic() {
        return isStatic;
    }

    @Override
    public void subscribe(Collection<String> topics, ConsumerRebalanceListener listener) {
        // The client stays paused, or it would fetch as well.
        FetchingListener fetching = new FetchingListener(fetcher, assigned -> {
            client.pause(assigned);
            untold.keySet().removeAll(assigned); // another member may have had them in between
        }, listener);
        if (topics.stream().anyMatch(TopicPattern::isPattern)) {
            client.subscribe(TopicPattern.of(topics), fetching);
        } else {
            client.subscribe(topics, fetching);
        }
    }

    @Override
    public List<MessageRun> poll(Duration timeout) {
        long endNs = System.nanoTime() + timeout.toNanos();
        Duration groupWait = Duration.ZERO;
        while (true) {
            try {
                attendGroup(groupWait);
            } catch (WakeupException e) {
                isWoken = false;
                return List.of();
            }
            fetcher.request();
            MessageRun run = fetcher.take();
            if (run != null) {
                fetcher.request(); // on its way while the run is decoded
                return List.of(run);
            }
            long leftMs = (endNs - System.nanoTime()) / 1_000_000;
            if (isWoken || leftMs <= 0) {
                isWoken = false;
                return List.of();
            }
            // If no message can arrive, only group events are waited for.
            if (fetcher.isWanted()) {
                groupWait = Duration.ZERO;
                fetcher.await(Math.min(leftMs, GROUP_EVERY_MS));
            } else {
                groupWait = Duration.ofMillis(Math.min(leftMs, IDLE_MS));
            }
        }
    }

    private void attendGroup(Duration wait) {
        ConsumerRecords<ByteBuffer, ByteBuffer> none = client.poll(wait);
        if (!none.isEmpty()) {
            throw new IllegalStateException("the group's member fetched messages itself: " + none.partitions());
        }
        if (commitAgainNs.isPresent() && System.nanoTime() - commitAgainNs.getAsLong() >= 0) {
            commitAgainNs = OptionalLong.empty();
            untold.keySet().retainAll(client.assignment());
            if (!untold.isEmpty()) {
                commitAdvisory(Map.copyOf(untold));
            }
        }
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        fetcher.pause(partitions);
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        fetcher.resume(partitions);
    }

    @Override
    public void seek(TopicPartition partition, OffsetAndMetadata position) {
        client.seek(partition, position); // it checks the leader epoch
        fetcher.seek(partition, position);
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        Map<TopicPartition, OffsetAndMetadata> found = new HashMap<>(client.committed(partitions, timeout));
        found.values().removeIf(java.util.Objects::isNull);
        return found;
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return client.beginningOffsets(partitions, timeout);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return client.endOffsets(partitions, timeout);
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time, Duration timeout) {
        return KafkaLogProbe.offsetsAt(client, partitions, time, timeout);
    }

    @Override
    public BrokerFetcher fetcher() {
        return fetcher;
    }

    @Override
    public void commitAdvisory(Map<TopicPartition, OffsetAndMetadata> offsets) {
        untold.putAll(offsets);
        try {
            client.commitAsync(offsets, (_, failure) -> {
                if (failure == null) {
                    offsets.forEach(untold::remove);
                } else {
                    LOG.debug("the group was not told of {}", offsets, failure);
                    commitAgainNs = OptionalLong.of(System.nanoTime() + COMMIT_AGAIN_NS);
                }
            });
        } catch (RuntimeException e) {
            LOG.debug("the group was not told of {}", offsets, e);
        }
    }

    @Override
    public void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
        untold.keySet().removeAll(offsets.keySet());
        client.commitSync(offsets, timeout);
    }

    @Override
    public void rejoin() {
        client.enforceRebalance("a topic partition has no owner");
    }

    @Override
    public Optional<String> refusal() {
        return fetcher.refusal();
    }

    @Override
    public int connectionCount() {
        return connections != null && connections.metricValue() instanceof Number n ? n.intValue() : 1;
    }

    @Override
    public void rouse() {
        isWoken = true;
        fetcher.wakeup();
    }

    @Override
    public void wakeup() {
        isWoken = true;
        client.wakeup();
        fetcher.wakeup();
    }

    @Override
    public void close(Duration timeout, Departure departure) {
        // A static member that leaves for good must say so; one that returns must not, whatever the protocol.
        GroupMembershipOperation operation = switch (departure) {
            case LEAVE -> GroupMembershipOperation.LEAVE_GROUP;
            case RETURN -> isStatic ? GroupMembershipOperation.DEFAULT : GroupMembershipOperation.LEAVE_GROUP;
        };
        try {
            fetcher.close();
        } catch (RuntimeException e) {
            LOG.debug("closing what fetches", e);
        }
        try {
            client.close(CloseOptions.timeout(timeout).withGroupMembershipOperation(operation));
        } catch (RuntimeException e) {
            LOG.debug("closing a Kafka client", e);
        }
    }
}

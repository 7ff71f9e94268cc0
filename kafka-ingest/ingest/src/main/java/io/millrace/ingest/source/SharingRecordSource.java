package io.millrace.ingest.source;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Threads;
import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.RefusedAnswers;
import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.fetch.SideChannel;
import io.millrace.ingest.group.GroupMember;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RecordSource} on shared connections. It has connections of its own only for fetching, and only while messages come. Owned by
 * the consumer's thread, but for {@link #wakeup} and {@link #rouse}.
 */
final class SharingRecordSource implements FetchingSource {
    /** A topic partition that could not be asked about is tried again so often. */
    private static final long RETRY_MS = 20;

    private final ConsumerConfig config;
    private final SharedBrokers shared;
    private final KnownBrokers brokers;
    private final BrokerFetcher fetcher;
    private final OffsetLookup offsets;
    private final IdlePolicy rest;
    private final Signal news = Threads.PLATFORM.newSignal();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private @Nullable GroupMember member;
    private @Nullable FetchingListener listener;

    /** Takes ownership of {@code shared}. */
    SharingRecordSource(ConsumerConfig config, SharedBrokers shared) {
        IsolationLevel isolation = IsolationLevel
                .valueOf(config.getString(ConsumerConfig.ISOLATION_LEVEL_CONFIG).toUpperCase(Locale.ROOT));
        this.config = config;
        this.shared = shared;
        this.brokers = new KnownBrokers(shared.link(), config, config.getString(ConsumerConfig.CLIENT_ID_CONFIG));
        SideChannel side = shared.sideChannel(isolation);
        this.fetcher = new BrokerFetcher(config, side);
        this.offsets = new OffsetLookup(brokers, isolation);
        this.rest = new IdlePolicy(fetcher, shared.logWatcher(isolation), shared.turns(), this::raise,
                log -> member().isOutOfSync(log.partition(), log.broker().id())
                        || side.leader(log.partition()).filter(log::isOlderThan).isPresent());
    }

    @Override
    public void subscribe(Collection<String> topics, ConsumerRebalanceListener outer) {
        listener = new FetchingListener(fetcher, _ -> {}, outer);
        member = new GroupMember(brokers, config, topics, this::raise);
    }

    private GroupMember member() {
        if (member == null) {
            throw new IllegalStateException("the consumer is closed, or has not subscribed");
        }
        return member;
    }

    @Override
    public List<MessageRun> poll(Duration timeout) {
        long endNs = System.nanoTime() + timeout.toNanos();
        GroupMember polled = member();
        polled.setPolling(true);
        try {
            if (rest.isResting()) {
                sleep(endNs);
                return List.of();
            }
            return fetch(endNs);
        } catch (InterruptedException e) {
            throw new InterruptException(e); // sets the flag again
        } finally {
            polled.setPolling(false);
        }
    }

    /** Only waits. The event that ends the idle state is left to the next poll. */
    private void sleep(long endNs) throws InterruptedException {
        while (true) {
            long seen = news.count();
            rest.endIfDue(member().hasNews());
            long leftNs = endNs - System.nanoTime();
            if (isWoken.getAndSet(false) || !rest.isResting() || leftNs <= 0) {
                return;
            }
            news.awaitBeyond(seen, Duration.ofNanos(Math.min(leftNs, rest.turnInNs())));
        }
    }

    private List<MessageRun> fetch(long endNs) throws InterruptedException {
        while (!Thread.interrupted()) {
            long seen = news.count();
            if (member().hasNews()) {
                rest.end();
                member().deliver(Objects.requireNonNull(listener));
                return List.of();
            }
            fetcher.request();
            MessageRun run = fetcher.take();
            if (run != null) {
                rest.messagesCame();
                fetcher.request(); // on its way while the run is decoded
                return List.of(run);
            }
            if (isWoken.getAndSet(false)) {
                rest.end();
                return List.of();
            }
            rest.beginIfDue();
            long leftMs = (endNs - System.nanoTime()) / 1_000_000;
            if (leftMs <= 0 || rest.isResting()) {
                return List.of();
            }
            if (!fetcher.isWanted()) {
                news.awaitBeyond(seen, Duration.ofMillis(leftMs));
            } else if (news.count() == seen) { // else the request may have used up the wake-up
                fetcher.await(fetcher.hasAskedAll() ? leftMs : Math.min(leftMs, RETRY_MS));
            }
        }
        throw new InterruptedException();
    }

    @Override
    public boolean isResting() {
        return rest.isResting();
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        rest.end();
        fetcher.pause(partitions);
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        rest.end();
        fetcher.resume(partitions);
    }

    @Override
    public void seek(TopicPartition partition, OffsetAndMetadata position) {
        rest.end();
        fetcher.seek(partition, position);
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        return member().committed(partitions, timeout);
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return offsets.at(partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP, timeout);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return offsets.at(partitions, ListOffsetsRequest.LATEST_TIMESTAMP, timeout);
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, Instant time, Duration timeout) {
        // The ends come first, so that a message which arrives between the two requests is not skipped.
        Map<TopicPartition, Long> found = new HashMap<>(endOffsets(partitions, timeout));
        found.putAll(offsets.at(partitions, Math.max(0, time.toEpochMilli()), timeout));
        return found;
    }

    @Override
    public BrokerFetcher fetcher() {
        return fetcher;
    }

    @Override
    public void commitAdvisory(Map<TopicPartition, OffsetAndMetadata> positions) {
        member().commitLater(positions);
    }

    @Override
    public void commitSync(Map<TopicPartition, OffsetAndMetadata> positions, Duration timeout) {
        member().commit(positions, timeout);
    }

    @Override
    public void rejoin() {
        member().rejoin();
    }

    @Override
    public Optional<String> refusal() {
        return fetcher.refusal().or(() -> RefusedAnswers.about(config.originals(), brokers.known()));
    }

    @Override
    public int connectionCount() {
        return shared.link().connectionCount();
    }

    @Override
    public void wakeup() {
        isWoken.set(true);
        raise();
    }

    @Override
    public void rouse() {
        wakeup();
    }

    private void raise() {
        news.raise();
        fetcher.wakeup();
    }

    @Override
    public void close(Duration timeout, Departure departure) {
        GroupMember leaving = member;
        member = null;
        try (shared; fetcher) {
            rest.end();
            if (leaving != null) {
                leaving.close(timeout, departure == Departure.LEAVE);
            }
        }
    }
}

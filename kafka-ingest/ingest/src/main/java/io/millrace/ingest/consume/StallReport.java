package io.millrace.ingest.consume;

import io.millrace.coordination.time.Retry;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.ingest.pin.TopicGrowth;
import io.millrace.ingest.source.ObservedPartition;
import io.millrace.ingest.source.OutsideView;
import io.millrace.ingest.stall.ConsumedPartition;
import io.millrace.ingest.stall.OwnerWatch;
import io.millrace.ingest.stall.Stall;
import io.millrace.ingest.stall.StallWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the stalls of one table in the status of its consumers, and logs them. Owned by the thread {@code kafka-watch-<db>.<table>}, but
 * for {@link #complete}.
 */
final class StallReport implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StallReport.class);
    /** These states do not explain a stall. Any other state is more precise than STALLED. */
    private static final Set<ConsumerState> VAGUE = EnumSet.of(ConsumerState.CONNECTING, ConsumerState.UNASSIGNED,
            ConsumerState.CONSUMING, ConsumerState.COMMIT_BOUND);
    private static final int NAMED_STALLS = 3;
    private static final Duration LONGEST_REBALANCE_PAUSE = Duration.ofMinutes(5);

    private final ConsumerSetup setup;
    private final Timing timing;
    private final OutsideView view;
    private final StallWatch stalls;
    private final OwnerWatch owners;
    private final TopicGrowth growth;
    private final Runnable rejoin;
    private boolean isConnected;
    /** By consumer. The first one also has those that nobody reads. */
    private volatile Map<Integer, List<Found>> found = Map.of();

    private volatile Set<String> silentLeaders = Set.of();

    private record Found(Stall stall, long sinceMs) {}

    /** Takes ownership of the view. {@code rejoin} starts a rebalance. */
    StallReport(ConsumerSetup setup, OutsideView view, Runnable rejoin) {
        Duration maxWait = setup.timing().tuning().stallTimeout();
        this.setup = setup;
        this.timing = setup.timing();
        this.view = view;
        this.stalls = new StallWatch(view, maxWait, setup.blocks().limits().maxAge());
        this.owners = new OwnerWatch(view, Retry.doubling(timing.tuning().topicCheck(), LONGEST_REBALANCE_PAUSE));
        this.growth = new TopicGrowth(setup.tableName());
        this.rejoin = rejoin;
    }

    void look(List<ConsumerStatus> consumers) {
        Map<TopicPartition, ObservedPartition> seen = new HashMap<>(observations());
        ShardRule rule = setup.subscription().pins().rule();
        growth.look(seen.keySet(), rule);
        seen.keySet().removeIf(each -> rule.ignores(each.partition()));
        Map<TopicPartition, ConsumedPartition> held = new HashMap<>();
        long changeCount = 0;
        for (ConsumerStatus consumer : consumers) {
            consumer.assignments().forEach(shown -> held.put(nameOf(shown), held(consumer, shown)));
            ConsumerStatus.Counts counts = consumer.counts();
            changeCount += counts.clientRecreations() + counts.rebalanceAssignments() + counts.rebalanceRevocations();
        }
        long nowMs = TimeUnit.NANOSECONDS.toMillis(timing.nowNs());
        Set<TopicPartition> elsewhere = new HashSet<>(seen.keySet());
        elsewhere.removeAll(held.keySet());
        seen.keySet().removeIf(setup.pauses()::isPaused);
        silentLeaders = held.keySet()
                .stream()
                .map(seen::get)
                .filter(observed -> observed != null && observed.endOffsetExclusive() == ObservedPartition.NO_END)
                .flatMap(observed -> observed.leader().stream())
                .map(leader -> leader.host() + ":" + leader.port())
                .collect(Collectors.toUnmodifiableSet());
        List<Stall> now = stalls.look(seen, held, nowMs);
        publish(now, held);
        if (now.stream().anyMatch(stall -> elsewhere.contains(stall.partition()))) {
            owners.doubt();
        }
        Set<TopicPartition> ownerless = owners.look(elsewhere, changeCount, nowMs);
        if (!ownerless.isEmpty()) {
            LOG.warn("{}: group {} has given {} to nobody; asking for a rebalance", setup.tableName(),
                    setup.subscription().group(), ownerless);
            rejoin.run();
        }
    }

    /** Any thread. */
    List<String> grownTopics() {
        return growth.warnings();
    }

    /** Any thread. */
    Set<String> silentLeaders() {
        return silentLeaders;
    }

    private Map<TopicPartition, ObservedPartition> observations() {
        try {
            // The first time, names are resolved and a login may be made.
            var seen = isConnected ? view.partitions() : setup.threads().callHeavy("kafka-watch", view::partitions);
            isConnected = true;
            return seen;
        } catch (KafkaException e) {
            LOG.debug("the topics cannot be surveyed; the consumers fail for the same reason, and show it", e);
            isConnected = false;
            return Map.of();
        }
    }

    private static TopicPartition nameOf(ConsumerStatus.Assignment shown) {
        return new TopicPartition(shown.topic(), shown.topicPartition());
    }

    private static ConsumedPartition held(ConsumerStatus consumer, ConsumerStatus.Assignment shown) {
        String waitsIn = shown.phase() != PartitionPhase.RUNNING ? shown.phase().name()
                : consumer.state() == ConsumerState.MEMORY_BOUND ? consumer.state().name() : "";
        return new ConsumedPartition(consumer.index(), waitsIn,
                shown.committedOffset().orElse(-1), shown.nextOffset(), shown.lag().orElse(-1) == 0);
    }

    private void publish(List<Stall> now, Map<TopicPartition, ConsumedPartition> held) {
        Set<TopicPartition> before = found.values()
                .stream()
                .flatMap(List::stream)
                .map(each -> each.stall().partition())
                .collect(Collectors.toSet());
        List<Stall> begun = now.stream().filter(stall -> !before.contains(stall.partition())).toList();
        if (!begun.isEmpty()) {
            LOG.warn("{} is stalled: {}", setup.tableName(), describe(begun));
        } else if (now.isEmpty() && !before.isEmpty()) {
            LOG.info("{} is no longer stalled", setup.tableName());
        }
        long unixMs = timing.clock().millis();
        found = now.stream()
                .map(stall -> new Found(stall, unixMs - stall.duration().toMillis()))
                .collect(Collectors.groupingBy(each -> Optional.ofNullable(held.get(each.stall().partition()))
                        .map(ConsumedPartition::consumerIndex)
                        .orElse(0)));
    }

    private static String describe(List<Stall> all) {
        return all.stream().limit(NAMED_STALLS).map(Stall::describe).collect(Collectors.joining(". "))
                + (all.size() > NAMED_STALLS ? ". " + (all.size() - NAMED_STALLS) + " more topic partitions stand still"
                        : "");
    }

    /** Adds what the consumer does not know of itself. Any thread. */
    ConsumerStatus complete(ConsumerStatus consumer) {
        List<Found> all = found.getOrDefault(consumer.index(), List.of());
        if (all.isEmpty() || consumer.state() == ConsumerState.STOPPED || setup.pauses().isEverythingPaused()) {
            return consumer;
        }
        Map<TopicPartition, Found> unowned = new LinkedHashMap<>();
        all.forEach(each -> unowned.put(each.stall().partition(), each));
        List<ConsumerStatus.Assignment> assignments = new ArrayList<>();
        for (ConsumerStatus.Assignment shown : consumer.assignments()) {
            Found stalled = unowned.remove(nameOf(shown));
            assignments.add(stalled == null ? shown : withLag(shown, stalled));
        }
        boolean isVague = VAGUE.contains(consumer.state());
        String reason = consumer.stateReason();
        if (isVague) {
            reason = (reason.isEmpty() ? "" : reason + ". ") + describe(all.stream().map(Found::stall).toList());
        }
        return consumer.withAssignments(assignments)
                .stalled(isVague ? ConsumerState.STALLED : consumer.state(), reason,
                        new ConsumerStatus.Stalled(all.getFirst().sinceMs(),
                                unowned.values().stream().map(StallReport::unowned).toList()));
    }

    private static ConsumerStatus.Assignment unowned(Found found) {
        Stall stall = found.stall();
        return withLag(new ConsumerStatus.Assignment(stall.partition().topic(), stall.partition().partition(),
                PartitionPhase.UNOWNED, false,
                Math.max(0, stall.position()),
                stall.position() < 0 ? OptionalLong.empty() : OptionalLong.of(stall.position()),
                OptionalLong.empty(), 0), found);
    }

    /** The consumer may know an end that is long past, and believe that it is up to date. */
    private static ConsumerStatus.Assignment withLag(ConsumerStatus.Assignment shown, Found found) {
        ConsumerStatus.Standing own = shown.standing();
        long end = found.stall().endOffsetExclusive();
        long doneOffset = own.doneOffset() >= 0 ? own.doneOffset() : Math.max(0, found.stall().position());
        OptionalLong lag = shown.lag();
        Optional<LogBounds> log = own.log();
        if (end == ObservedPartition.NO_END) {
            if (own.lagMessages().orElse(0L) == 0) { // it is not known to be 0
                lag = OptionalLong.empty();
                log = Optional.empty();
            }
        } else if (log.isEmpty() || log.get().endOffsetExclusive() < end) {
            lag = OptionalLong.of(Math.max(0, end - Math.max(doneOffset, shown.nextOffset())));
            log = Optional.of(new LogBounds(log.map(LogBounds::startOffset).orElse(0L), end));
        }
        long upToDateMs = own.upToDateMs() < 0 ? found.sinceMs() : Math.min(own.upToDateMs(), found.sinceMs());
        return new ConsumerStatus.Assignment(shown.topic(), shown.topicPartition(), shown.phase(), shown.isPaused(),
                shown.nextOffset(),
                shown.committedOffset(), lag, shown.epoch(), shown.ledger(),
                new ConsumerStatus.Standing(log, doneOffset, upToDateMs, own.retentionMs(), own.counters()));
    }

    @Override
    public void close() {
        view.close();
    }
}

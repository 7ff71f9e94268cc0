package io.millrace.ingest.source;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.connection.BrokerPoll;
import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.MetadataAnswers;
import io.millrace.ingest.connection.PartitionLeader;
import io.millrace.ingest.settings.TopicPattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks, again and again, who leads the topic partitions of all tables of one cluster, and where their logs end. It trusts no single
 * broker and uses no consumer's connections. A round costs a few requests, however many tables there are. For any thread; the rounds
 * are made by the thread {@code kafka-survey}, which runs while somebody subscribes.
 */
final class LeaderMonitor {
    static final String CLIENT_ID = "millrace-survey";

    private static final Logger LOG = LoggerFactory.getLogger(LeaderMonitor.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /** The most credible broker of the last round is asked, and so many others in turn. */
    private static final int OTHER_BROKERS = 2;
    /** The list of all topics, which patterns need, may be long. */
    private static final int ROUNDS_PER_FULL_LIST = 2;

    private final KnownBrokers brokers;
    private final BrokerPoll canvass;
    private final IsolationLevel isolation;
    private final Duration interval;
    /** Guarded by this, like the next. */
    private final Set<Subscription> subscriptions = new HashSet<>();
    private boolean isRunning;
    private volatile Map<TopicPartition, PartitionLeader> leaders = Map.of();
    // Owned by the thread that makes the rounds:
    private MetadataAnswers last = new MetadataAnswers(Map.of());
    private Set<String> internalTopics = Set.of();
    private int roundCount;
    private int nextTurn;

    /** One table's subscription to the monitor. */
    final class Subscription implements AutoCloseable {
        private final List<String> names;
        private final Optional<Predicate<String>> pattern;
        private volatile Map<TopicPartition, ObservedPartition> observations = Map.of();

        private Subscription(List<String> listed) {
            this.names = listed.stream().filter(each -> !TopicPattern.isPattern(each)).toList();
            this.pattern = names.size() == listed.size() ? Optional.empty()
                    : Optional.of(TopicPattern.of(listed).asMatchPredicate());
        }

        /** Of the last round; empty before the first. */
        Map<TopicPartition, ObservedPartition> observations() {
            return observations;
        }

        private Stream<String> topicsAmong(Set<String> all) {
            return pattern.map(isFound -> all.stream().filter(isFound).filter(topic -> !internalTopics.contains(topic)))
                    .orElseGet(() -> names.stream().filter(all::contains));
        }

        boolean isOf(LeaderMonitor survey) {
            return survey == LeaderMonitor.this;
        }

        @Override
        public void close() {
            synchronized (LeaderMonitor.this) {
                subscriptions.remove(this);
            }
        }
    }

    LeaderMonitor(KnownBrokers brokers, IsolationLevel isolation, Duration interval) {
        this.brokers = brokers;
        this.canvass = new BrokerPoll(brokers, TIMEOUT);
        this.isolation = isolation;
        this.interval = interval;
    }

    /** @param listed topics and patterns */
    synchronized Subscription subscribe(List<String> listed) {
        Subscription subscription = new Subscription(listed);
        subscriptions.add(subscription);
        if (!isRunning) {
            isRunning = true;
            var _ = Threads.PLATFORM.startLight("kafka-survey", this::run);
        }
        return subscription;
    }

    Optional<PartitionLeader> leader(TopicPartition partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    private void run() {
        Signal never = Threads.PLATFORM.newSignal();
        try {
            for (List<Subscription> served = serve(); !served.isEmpty(); served = serve()) {
                Deadline next = Deadline.after(Ticker.SYSTEM, interval);
                List<Subscription> those = served;
                Threads.PLATFORM.runHeavy("kafka-survey", () -> tryRound(those));
                never.awaitBeyond(0, Duration.ofNanos(Math.max(1, next.remainingNs())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Subscription> serve() {
        isRunning = !subscriptions.isEmpty();
        if (!isRunning) {
            leaders = Map.of();
        }
        return List.copyOf(subscriptions);
    }

    private void tryRound(List<Subscription> served) {
        try {
            round(served);
        } catch (RuntimeException e) {
            LOG.warn("The ends of the topics could not be surveyed; trying again in {} ms", interval.toMillis(), e);
        }
    }

    /** If no broker answers, the topic partitions of the last round are shown without ends. */
    private void round(List<Subscription> served) {
        last = canvass.metadata(witnesses(), question(served));
        boolean isAnswered = last.mostCredible().isPresent();
        Map<TopicPartition, PartitionLeader> known = isAnswered ? last.leaders() : leaders;
        internalTopics = isAnswered ? last.internalTopics() : internalTopics;
        Map<String, List<TopicPartition>> byTopic = known.keySet()
                .stream()
                .collect(Collectors.groupingBy(TopicPartition::topic));
        Map<Subscription, List<TopicPartition>> shares = new HashMap<>();
        Map<TopicPartition, PartitionLeader> wanted = new HashMap<>();
        for (Subscription each : served) {
            List<TopicPartition> share = each.topicsAmong(byTopic.keySet())
                    .distinct()
                    .flatMap(topic -> byTopic.getOrDefault(topic, List.of()).stream())
                    .toList();
            shares.put(each, share);
            share.forEach(partition -> wanted.put(partition, known.get(partition)));
        }
        leaders = wanted;
        Map<TopicPartition, Long> ends = isAnswered
                ? canvass.offsets(wanted, ListOffsetsRequest.LATEST_TIMESTAMP, isolation)
                : Map.of();
        shares.forEach((each, share) -> each.observations = share.stream()
                .collect(Collectors.toMap(partition -> partition,
                        partition -> new ObservedPartition(leader(partition).flatMap(PartitionLeader::node),
                                ends.getOrDefault(partition, ObservedPartition.NO_END)))));
    }

    private MetadataRequest.Builder question(List<Subscription> served) {
        if (roundCount++ % ROUNDS_PER_FULL_LIST == 0 && served.stream().anyMatch(each -> each.pattern.isPresent())) {
            return MetadataRequest.Builder.allTopics();
        }
        Set<String> topics = new HashSet<>();
        served.forEach(each -> topics.addAll(each.names));
        leaders.keySet().forEach(partition -> topics.add(partition.topic()));
        return MetadataRequest.Builder.forTopicNames(List.copyOf(topics), false);
    }

    private Set<Node> witnesses() {
        List<Node> others = new ArrayList<>(last.mostCredible().isPresent() ? last.brokers() : findBrokers());
        Set<Node> asked = new HashSet<>();
        last.mostCredible().ifPresent(asked::add);
        others.removeAll(asked);
        for (int i = 0; i < Math.min(OTHER_BROKERS, others.size()); i++) {
            asked.add(others.get(Math.floorMod(nextTurn++, others.size())));
        }
        return asked;
    }

    private Collection<Node> findBrokers() {
        try {
            return ((MetadataResponse) brokers.askAny(MetadataRequest.Builder.forTopicNames(List.of(), false), TIMEOUT))
                    .brokers();
        } catch (KafkaException | IllegalStateException e) { // IllegalStateException: the link was closed meanwhile
            LOG.debug("no broker tells which brokers there are", e);
            return List.of();
        }
    }
}

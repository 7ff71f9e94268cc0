package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks periodically that the topics are still those that the ledgers count for. A commit checks too, but nothing is committed if a
 * recreated topic has exactly as many messages as were read of the old one. Also reports missing topics, and now and then asks for the
 * retention of the others. Owned by the consumer's thread; brokers are asked on the executor's, one request at a time.
 */
final class TopicWatch {
    /** Deleting a topic wakes an idle consumer anyway, so an idle consumer asks this many times less often. */
    private static final int RESTING_FACTOR = 30;
    private static final long SOON_NS = 1_000_000_000;
    private static final long RETENTION_ASKED_AGAIN_NS = 300_000_000_000L;

    private final TopicIds topicIds;
    private final List<String> subscribed;
    private final Executor executor;
    private final Ticker ticker;
    private final long intervalNs;
    private final ConsumerLog log;
    private long askedNs;
    private volatile boolean isAsking;
    private volatile boolean hasAnswer;
    private volatile Set<String> missing = Set.of();
    /** The ids that the brokers reported last; null once they were compared. */
    private volatile @Nullable Map<String, String> told;

    private final Map<String, Retention> retentions = new ConcurrentHashMap<>();

    private record Retention(OptionalLong ms, long askedNs) {}

    /** {@code subscribed}: topics and patterns. */
    TopicWatch(TopicIds topicIds, List<String> subscribed, Executor executor, Ticker ticker, Duration interval,
            ConsumerLog log) {
        this.subscribed = List.copyOf(subscribed);
        this.topicIds = topicIds;
        this.executor = executor;
        this.ticker = ticker;
        this.intervalNs = interval.toNanos();
        this.log = log;
        this.askedNs = ticker.nanoTime();
    }

    /** Asks for the topics of what is being read, and for those of which nothing is assigned here, if it is time. */
    void look(Assignment assignment, boolean isResting) {
        long nowNs = ticker.nanoTime();
        // A user who has just created a table should learn soon that its topic is missing.
        long pauseNs = assignment.isEmpty() && (!hasAnswer || !missing.isEmpty()) ? Math.min(SOON_NS, intervalNs)
                : intervalNs;
        if (isResting && !assignment.isEmpty() && hasAnswer && missing.isEmpty()) {
            pauseNs *= RESTING_FACTOR;
        }
        if (isAsking || nowNs - askedNs < pauseNs) {
            return;
        }
        askedNs = nowNs;
        Set<String> read = new TreeSet<>();
        assignment.inPhase(PartitionPhase.RUNNING).forEach(p -> read.add(p.topicPartition().topic()));
        Set<String> absent = new TreeSet<>(subscribed);
        assignment.all().forEach(p -> absent.remove(p.topicPartition().topic()));
        if (!assignment.isEmpty()) {
            absent.removeIf(TopicPattern::isPattern);
        }
        if (!read.isEmpty() || !absent.isEmpty()) {
            isAsking = true;
            executor.execute(() -> ask(read, absent));
        }
    }

    private void ask(Set<String> read, Set<String> absent) {
        try {
            Map<String, String> found = new HashMap<>();
            for (String topic : read) {
                Optional<String> id = topicIds.lookup(topic);
                id.ifPresent(each -> found.put(topic, each));
            }
            told = found;
            Set<String> gone = new TreeSet<>(absent);
            gone.removeIf(topicIds::exists);
            tell(gone);
            hasAnswer = true;
            read.forEach(this::askRetention);
        } catch (RuntimeException e) {
            Set<String> asked = new TreeSet<>(read);
            asked.addAll(absent);
            log.failed("cannot check for recreated topics; retrying in " + intervalNs / 1_000_000
                    + " ms: " + asked, e);
        } finally {
            isAsking = false;
        }
    }

    private void askRetention(String topic) {
        long nowNs = ticker.nanoTime();
        Retention known = retentions.get(topic);
        if (known == null || nowNs - known.askedNs > RETENTION_ASKED_AGAIN_NS) {
            retentions.put(topic, new Retention(topicIds.retentionMs(topic), nowNs));
        }
    }

    /** For how many milliseconds the topic keeps a message; empty if for ever, or not known. */
    OptionalLong retentionMs(String topic) {
        Retention known = retentions.get(topic);
        return known == null ? OptionalLong.empty() : known.ms();
    }

    private void tell(Set<String> gone) {
        for (String topic : gone) {
            if (!missing.contains(topic)) {
                log.record(describe(topic));
            }
        }
        missing = Set.copyOf(gone);
    }

    private static String describe(String topic) {
        return TopicPattern.isPattern(topic) ? "no topic matches " + topic : "topic " + topic + " does not exist";
    }

    /** Which topics were missing when they were asked for last; empty if none was. */
    String missing() {
        return missing.stream().sorted().map(TopicWatch::describe).collect(Collectors.joining(", "));
    }

    /**
     * The topics that were recreated while a topic partition is still read with the old topic's ledger. Each answer is compared once;
     * ledgers without an id get the reported one.
     */
    Set<String> takeRecreated(Assignment assignment, LedgerIdentity identity) {
        Map<String, String> ids = told;
        if (ids == null) {
            return Set.of();
        }
        told = null;
        Set<String> recreated = new TreeSet<>();
        for (OwnedPartition partition : assignment.inPhase(PartitionPhase.RUNNING)) {
            String topic = partition.topicPartition().topic();
            String id = ids.getOrDefault(topic, TopicIds.UNTOLD);
            LedgerState ledger = partition.heldLedger().value();
            if (TopicIds.areOfTwo(ledger.topicId(), id)) {
                recreated.add(topic);
            } else {
                identity.learnWhileRead(partition, id);
            }
        }
        return recreated;
    }
}

package io.millrace.ingest.group;

import io.millrace.coordination.time.Ticker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.IllegalGenerationException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one member in its group; see the package. Owned by the member's thread, but for {@link #generation} and {@link #isOutOfSync}. */
final class MemberLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLoop.class);
    private static final long MISSING_TOPIC_NS = TimeUnit.SECONDS.toNanos(1);

    private final GroupRequests requests;
    private final MemberMailbox mailbox;
    private final Assignors assignors;
    private final SubscribedTopics topics;
    private final Ticker ticker;
    private final long heartbeatNs;
    private final long maxSilenceNs;
    private final long metadataAgeNs;
    private final Set<TopicPartition> owned = new HashSet<>();
    private volatile Generation generation = Generation.NONE;
    private boolean mustJoin = true;
    /**
     * A member that returns under its name gets its old assignment, even if the topics have grown since. And before Kafka 3.2 it is not
     * told if it is the leader, so no member can rely on a leader to notice new topic partitions.
     */
    private boolean mayHaveOldAssignment;
    /** The last commit failed, and is repeated with the next heartbeat. */
    private boolean isCommitPutOff;
    private boolean knowsTopics;
    private long refreshedNs;
    private long nextHeartbeatNs;

    MemberLoop(GroupRequests requests, MemberMailbox mailbox, ConsumerConfig config, Collection<String> listed,
            Ticker ticker) {
        this.requests = requests;
        this.mailbox = mailbox;
        this.assignors = new Assignors(config);
        this.topics = new SubscribedTopics(requests, listed,
                config.getBoolean(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG));
        this.ticker = ticker;
        int heartbeatMs = config.getInt(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG);
        if (heartbeatMs <= 0 || heartbeatMs >= config.getInt(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG)) {
            throw new ConfigException(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, heartbeatMs,
                    "must be positive and below session.timeout.ms");
        }
        this.heartbeatNs = TimeUnit.MILLISECONDS.toNanos(heartbeatMs);
        this.maxSilenceNs = TimeUnit.MILLISECONDS.toNanos(config.getInt(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG));
        this.metadataAgeNs = TimeUnit.MILLISECONDS
                .toNanos(Math.max(config.getLong(ConsumerConfig.METADATA_MAX_AGE_CONFIG),
                        config.getLong(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG)));
        this.nextHeartbeatNs = ticker.nanoTime();
    }

    Generation generation() {
        return generation;
    }

    boolean isOutOfSync(TopicPartition partition, int brokerId) {
        return topics.isOutOfSync(partition, brokerId);
    }

    /**
     * Does what is due. Returns the nanoseconds until the next call.
     *
     * @throws KafkaException a failure that joining again does not repair
     */
    long doWork() {
        if (mailbox.silentNs() > maxSilenceNs) {
            lose(generation.memberId(), "the consumer has not polled within max.poll.interval.ms");
            return heartbeatNs;
        }
        try {
            return attend();
        } catch (RebalanceInProgressException e) {
            mustJoin = true;
        } catch (UnknownMemberIdException e) {
            lose("", String.valueOf(e.getMessage()));
        } catch (IllegalGenerationException e) {
            lose(generation.memberId(), String.valueOf(e.getMessage()));
        }
        return 0;
    }

    private long attend() {
        boolean isHandled = !mailbox.hasChanges(); // read first: the listener's last offsets belong to this generation
        if (!isCommitPutOff || mustJoin || ticker.nanoTime() - nextHeartbeatNs >= 0) {
            tellOffsets(Duration.ofNanos(heartbeatNs));
        }
        if (generation.isJoined() && ticker.nanoTime() - nextHeartbeatNs >= 0) {
            heartbeat();
        }
        if (mailbox.takeRejoin()) {
            mustJoin = true;
            refreshTopics(); // a pattern may find more by now
        } else if (!knowsTopics || refreshInNs() <= 0) {
            refreshTopics();
        }
        if (mustJoin && isHandled) {
            if (!revoke(partition -> !assignors.areCooperative() || !topics.wanted().contains(partition.topic()))) {
                join();
            }
            return 0;
        }
        long waitNs = generation.isJoined() ? nextHeartbeatNs - ticker.nanoTime() : heartbeatNs;
        return Math.min(waitNs, refreshInNs());
    }

    private void heartbeat() {
        try {
            requests.heartbeat(generation);
        } catch (RebalanceInProgressException e) {
            mustJoin = true;
        }
        planHeartbeat();
        if (mayHaveOldAssignment && !mustJoin) {
            mayHaveOldAssignment = false;
            mustJoin = !isEverythingAssigned();
        }
    }

    private boolean isEverythingAssigned() {
        try {
            return owned.containsAll(topics.partitions())
                    || requests.roster().assigned().containsAll(topics.partitions());
        } catch (ApiException e) {
            LOG.debug("the group's assignment is not known, so it is made again", e);
            return false;
        }
    }

    /** All members send heartbeats at the same moments, which costs far less than waking for each. */
    private void planHeartbeat() {
        long nowNs = ticker.nanoTime();
        nextHeartbeatNs = nowNs + heartbeatNs - Math.floorMod(nowNs, heartbeatNs);
    }

    private long refreshInNs() {
        return (topics.hasMissing() ? Math.min(MISSING_TOPIC_NS, metadataAgeNs) : metadataAgeNs)
                - (ticker.nanoTime() - refreshedNs);
    }

    private void refreshTopics() {
        if (!knowsTopics) {
            requests.requireTopicIds();
        }
        Set<TopicPartition> before = topics.partitions();
        mustJoin |= topics.refresh();
        mayHaveOldAssignment |= !before.containsAll(topics.partitions());
        knowsTopics = true;
        refreshedNs = ticker.nanoTime();
        if (!topics.forbidden().isEmpty()) {
            mailbox.refuse(new TopicAuthorizationException(topics.forbidden()));
        }
    }

    private void join() {
        mayHaveOldAssignment = generation.memberId().isEmpty();
        JoinGroupResponseData joined = requests.join(generation.memberId(),
                assignors.offer(topics.wanted(), owned, generation));
        if (joined.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
            generation = Generation.outside(joined.memberId());
            return;
        }
        generation = new Generation(joined.generationId(), joined.memberId());
        ByteBuffer answer = requests.sync(generation, joined.protocolName(), assignAsLeader(joined));
        Set<TopicPartition> assigned = assignors.accept(joined.protocolName(), generation, answer);
        planHeartbeat();
        if (!assigned.stream().allMatch(topics::accepts)) {
            return; // an earlier table of this name read other topics; the next join starts a rebalance
        }
        mustJoin = revoke(partition -> !assigned.contains(partition));
        List<TopicPartition> added = assigned.stream().filter(partition -> !owned.contains(partition)).toList();
        if (owned.addAll(added)) {
            mailbox.post(listener -> listener.onPartitionsAssigned(added));
        }
    }

    private List<SyncGroupRequestAssignment> assignAsLeader(JoinGroupResponseData joined) {
        if (!joined.leader().equals(joined.memberId())) {
            topics.stopLeading();
            return List.of();
        }
        Map<String, Subscription> members = Assignors.subscriptions(joined.members());
        Cluster cluster = topics.lead(members.values());
        return joined.skipAssignment() ? List.of() : assignors.assign(joined.protocolName(), cluster, members);
    }

    /** Returns whether there were any. */
    private boolean revoke(Predicate<TopicPartition> which) {
        List<TopicPartition> revoked = owned.stream().filter(which).toList();
        if (!revoked.isEmpty()) {
            revoked.forEach(owned::remove);
            mailbox.post(listener -> listener.onPartitionsRevoked(revoked));
        }
        return !revoked.isEmpty();
    }

    private void lose(String memberId, String why) {
        generation = Generation.outside(memberId);
        mustJoin = true;
        List<TopicPartition> lost = List.copyOf(owned);
        owned.clear();
        if (!lost.isEmpty()) {
            LOG.warn("Lost {} topic partitions of {}: {}", lost.size(), topics.wanted(), why);
            mailbox.post(listener -> listener.onPartitionsLost(lost));
        }
    }

    /** Only what is still owned is tried again. The rest could overwrite the offset of the next owner, or an operator's reset. */
    void tellOffsets(Duration timeout) {
        isCommitPutOff = false;
        if (mailbox.offsets().isEmpty()) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(mailbox.offsets());
        try {
            requests.commit(generation, offsets, timeout);
        } catch (ApiException | CommitFailedException e) {
            LOG.debug("the group was not told of {}", offsets, e);
            if (e instanceof RetriableException || e instanceof RebalanceInProgressException) {
                isCommitPutOff = offsets.keySet().removeAll(owned);
            }
        }
        offsets.forEach(mailbox.offsets()::remove);
    }
}

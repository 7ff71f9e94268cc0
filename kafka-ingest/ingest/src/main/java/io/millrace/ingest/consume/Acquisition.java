package io.millrace.ingest.consume;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.pin.OtherShardException;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.ingest.source.LeaderLog;
import io.millrace.ingest.source.RecordSource;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Step 0 of the commit and every other move of a ledger outside a block's commit: taking it, following a reset of the group by Kafka's own
 * tools, passing a gap. Runs on the consumer's thread; each call is bounded by the timeouts of broker and ledger.
 */
final class Acquisition {
    private static final Duration RESTORE_PAUSE = Duration.ofMillis(100);

    private final Subscription subscription;
    private final Timing timing;
    private final RecordSource source;
    private final Assignment assignment;
    private final ConsumerLog log;
    private final LedgerIdentity identity;
    private final ClusterLedger clusterLedger;
    private final Parking parking;
    private final RestoreGate restores;
    private final String owner;
    /** Topic partitions refused repeatedly by a broker that is behind the newest leader. Each further try comes after a pause. */
    private final Set<TopicPartition> putOff = new HashSet<>();

    Acquisition(Subscription subscription, Timing timing, RecordSource source, Assignment assignment, ConsumerLog log,
            LedgerIdentity identity, Parking parking, String owner) {
        this.parking = parking;
        this.subscription = subscription;
        this.timing = timing;
        this.source = source;
        this.assignment = assignment;
        this.log = log;
        this.identity = identity;
        this.clusterLedger = new ClusterLedger(subscription.ledgers(), log, owner, subscription.pins());
        this.restores = new RestoreGate(subscription, timing);
        this.owner = owner;
    }

    /** Takes the ledgers of newly assigned topic partitions, those of an unsettled block excepted. */
    void acquire(long nowNs, Optional<ClosedBlock> unsettled) {
        List<OwnedPartition> wanted = new ArrayList<>();
        for (OwnedPartition partition : assignment.inPhase(PartitionPhase.ACQUIRING)) {
            if (partition.isAwake(nowNs) && unsettled.filter(b -> b.holds(partition.topicPartition())).isEmpty()) {
                wanted.add(partition);
            }
        }
        if (wanted.isEmpty()) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> committed;
        Map<String, Optional<String>> topicIds = new HashMap<>();
        String cluster;
        try {
            cluster = subscription.topicIds().lookupCluster();
            Set<TopicPartition> names = new HashSet<>();
            wanted.forEach(p -> names.add(p.topicPartition()));
            committed = source.committed(names, timing.tuning().brokerTimeout());
            for (TopicPartition name : names) {
                if (!topicIds.containsKey(name.topic())) {
                    topicIds.put(name.topic(), subscription.topicIds().lookup(name.topic()));
                }
            }
        } catch (RuntimeException e) {
            wanted.forEach(p -> later(p, "the group's offsets cannot be read", e));
            return;
        }
        try {
            if (!restores.pass()) {
                wanted.forEach(p -> p.sleepUntil(timing.inNs(RESTORE_PAUSE)));
                return;
            }
        } catch (RuntimeException e) {
            wanted.forEach(p -> later(p, "its ledger cannot be taken", e));
            return;
        }
        for (OwnedPartition partition : wanted) {
            Optional<String> topicId = topicIds.getOrDefault(partition.topicPartition().topic(), Optional.empty());
            if (topicId.isEmpty()) {
                later(partition, "the topic does not exist",
                        new RetriableException("no topic " + partition.topicPartition().topic()));
                continue;
            }
            try {
                if (identity.locate(partition, cluster, topicId.get())) {
                    acquire(partition, cluster, topicId.get(), committed.get(partition.topicPartition()));
                }
            } catch (OtherShardException e) {
                parking.park(partition, e);
            } catch (RuntimeException e) {
                parking.release(partition);
                later(partition, "its ledger cannot be taken", e);
            }
        }
    }

    private void acquire(OwnedPartition partition, String cluster, String topicId,
            @Nullable OffsetAndMetadata ofGroup) {
        TopicPartition tp = partition.topicPartition();
        Optional<Versioned<LedgerState>> read = subscription.ledgers().read(partition.key());
        LedgerState found = read.map(Versioned::value).orElse(null);
        // An early check, before any write to ZooKeeper or Kafka. The decisive check is in take().
        if (found == null) {
            subscription.pins().admit(tp.partition());
        } else {
            var _ = subscription.pins().admit(tp.partition(), found);
        }
        if (found != null && found.owner().equals(LedgerState.UNSTARTED)) {
            if (!subscription.positions().canStart()) {
                lost(partition,
                        "it had no position in the restored backup, and auto_offset_reset does not allow choosing one");
                return;
            }
            found = start(partition, read.orElseThrow(), topicId);
        }
        if (found != null && LostTopicId.isLost(found)) {
            found = identity.restore(partition, take(partition, topicId, 0, found)).value();
        }
        if (found != null && isFormer(found, topicId)) {
            identity.leave(partition, found, cluster, topicId);
            found = null;
        }
        OffsetAndMetadata marked = ofGroup != null && mayBeOursUnmarked(tp, ofGroup, found)
                ? new OffsetAndMetadata(ofGroup.offset(), StartPosition.metadata(0))
                : ofGroup;
        OffsetAndMetadata usable = found == null && isOfAfterCut(tp, marked) ? null : marked;
        if (found == null) {
            found = clusterLedger.create(partition.key(), topicId, () -> firstOffset(tp, usable)).orElse(null);
        }
        OffsetAndMetadata committed = usable;
        if (found != null && TableSeek.isWaiting(found)) {
            // A seek or a restore wins over the group's offset. Once the ledger is taken, a foreign offset would look like a reset.
            committed = new OffsetAndMetadata(found.nextOffset(), StartPosition.metadata(found.epoch()));
            source.commitSync(Map.of(tp, committed), timing.tuning().brokerTimeout());
        }
        Versioned<LedgerState> held;
        switch (StartPosition.decide(found, committed, topicId)) {
            case StartPosition.Ledger start -> held = take(partition, topicId, start.offset(), found);
            case StartPosition.Group start -> held = take(partition, topicId, start.offset(), found);
            case StartPosition.ByPolicy none -> {
                if (!subscription.positions().canStart()) {
                    lost(partition,
                            "the group has no committed offset and auto_offset_reset does not allow choosing one");
                    return;
                }
                held = take(partition, topicId, byPolicy(tp), found);
            }
            case StartPosition.GroupReset reset -> {
                held = take(partition, topicId, reset.to(), found);
                held = follow(partition, held, reset);
            }
            case StartPosition.TopicRecreated recreated -> {
                if (subscription.positions().atGap() == ResetPolicy.FAIL) {
                    lost(partition,
                            "TOPIC_RECREATED: the ledger belongs to topic id " + recreated.oldTopicId() + " at offset "
                                    + recreated.oldOffset() + ", the topic's id is " + topicId
                                    + ", and " + subscription.positions().gapSetting() + " does not allow continuing");
                    return;
                }
                held = take(partition, topicId, 0, found);
                held = restart(partition, held, recreated, cluster, topicId);
            }
        }
        held = identity.learn(partition, held, topicId);
        identity.requireStillOurs(partition, cluster);
        // Offsets that are not ours would look like a reset once the ledger has moved on.
        if (committed != null && !committed.metadata().startsWith(StartPosition.METADATA_PREFIX)) {
            source.commitSync(
                    Map.of(tp, new OffsetAndMetadata(held.value().nextOffset(),
                            StartPosition.metadata(held.value().epoch()))),
                    timing.tuning().brokerTimeout());
        }
        partition.setDelivered(restores.readDelivered(partition.key()));
        restores.requireNoRestoreSince();
        parking.taken(partition);
        partition.acquired(held);
        partition.become(PartitionPhase.RUNNING,
                "epoch " + held.value().epoch() + ", next offset " + held.value().nextOffset());
        assignment.seek(partition);
    }

    /**
     * A broker that drops the metadata of offsets makes our own, lagging one look like an operator's reset. So before an offset without
     * metadata overrides a position, it is committed again with some, and read back.
     */
    private boolean mayBeOursUnmarked(TopicPartition tp, OffsetAndMetadata committed, @Nullable LedgerState ledger) {
        boolean overrides = ledger == null ? restoredCut(tp).isPresent() : ledger.nextOffset() != committed.offset();
        if (!committed.metadata().isEmpty() || !overrides) {
            return false;
        }
        Duration timeout = timing.tuning().brokerTimeout();
        source.commitSync(Map.of(tp, new OffsetAndMetadata(committed.offset(), StartPosition.PROBE)), timeout);
        OffsetAndMetadata back = source.committed(Set.of(tp), timeout).get(tp);
        if (back != null && !back.metadata().isEmpty()) {
            return false;
        }
        log.record(tp + ": the brokers keep no metadata with offsets, so the group's offset " + committed.offset()
                + " is not taken for a reset. Use SYSTEM SEEK to move the position");
        return true;
    }

    /**
     * Checks the topic id again now that the ledger is ours: the first answer may be older than the ledger, since this thread may have been
     * paused in between. If another consumer takes the ledger from now on, the write fails.
     */
    private void requireStill(String topic, String topicId) {
        Optional<String> now = subscription.topicIds().lookup(topic);
        if (!now.equals(Optional.of(topicId))) {
            throw new RetriableException("the id of topic " + topic + " was " + topicId + " and is "
                    + now.orElse("none") + " after taking the ledger; retrying");
        }
    }

    /** Whether the id is one of the ledger's former topics. Switching back to it would read the present topic's messages again. */
    private static boolean isFormer(LedgerState ledger, String topicId) {
        return TopicIds.areOfTwo(ledger.topicId(), topicId) && ledger.formerTopicIds().contains(topicId);
    }

    /** The first offset of a topic partition without a ledger; empty if the policy forbids choosing one. */
    private OptionalLong firstOffset(TopicPartition tp, @Nullable OffsetAndMetadata committed) {
        if (committed != null) {
            return OptionalLong.of(committed.offset());
        }
        return subscription.positions().canStart() ? OptionalLong.of(byPolicy(tp)) : OptionalLong.empty();
    }

    /** @param seen the ledger that the start was decided by */
    private Versioned<LedgerState> take(OwnedPartition partition, String topicId, long initialOffset,
            @Nullable LedgerState seen) {
        return subscription.ledgers().takeOwnership(partition.key(), owner, topicId, initialOffset, found -> {
            if (found.isRestored() && !found.equals(seen)) {
                // Taking the ledger would erase the mark that the group's offset does not count.
                throw new ConflictException("ledger " + partition.key() + " was restored while it was taken; retrying");
            }
            return subscription.pins().admit(partition.key().topicPartition(), found);
        });
    }

    private long byPolicy(TopicPartition tp) {
        PositionPolicy policy = subscription.positions();
        return restoredCut(tp).map(policy::asOf)
                .orElse(policy)
                .startOffset(source, tp, timing.tuning().brokerTimeout());
    }

    private Optional<Instant> restoredCut(TopicPartition tp) {
        return subscription.ledgers()
                .restores()
                .cutOf(subscription.group(), listed -> TopicPattern.of(List.of(listed)).matcher(tp.topic()).matches());
    }

    /** For a topic partition without a ledger. We commit offsets only with a ledger, so one of ours dates from after a restore's cut. */
    private boolean isOfAfterCut(TopicPartition tp, @Nullable OffsetAndMetadata committed) {
        return committed != null && committed.metadata().startsWith(StartPosition.METADATA_PREFIX)
                && restoredCut(tp).isPresent();
    }

    /** Gives a position to a ledger that a restore has left without one. */
    private LedgerState start(OwnedPartition partition, Versioned<LedgerState> unstarted, String topicId) {
        LedgerState state = unstarted.value();
        return subscription.ledgers()
                .replace(partition.key(), unstarted.version(),
                        new LedgerState(topicId, byPolicy(partition.topicPartition()), -1, LedgerState.RESTORE,
                                state.epoch(), state.counters(), state.gaps(), subscription.ledgers().newToken()))
                .value();
    }

    private Versioned<LedgerState> follow(OwnedPartition partition, Versioned<LedgerState> held,
            StartPosition.GroupReset reset) {
        LedgerState state = held.value();
        if (state.nextOffset() != reset.from()) {
            throw new RetriableException("the ledger moved from " + reset.from() + " to " + state.nextOffset()
                    + " while it was taken; retrying");
        }
        String why = "GROUP_RESET: the group's offset was set from " + reset.from() + " to " + reset.to();
        log.record(partition.key() + ": " + why);
        return move(partition, held, reset.to(), state.topicId(), why);
    }

    private Versioned<LedgerState> restart(OwnedPartition partition, Versioned<LedgerState> held,
            StartPosition.TopicRecreated recreated, String cluster, String topicId) {
        LedgerState state = held.value();
        if (!state.topicId().equals(recreated.oldTopicId())) {
            throw new RetriableException("the ledger changed while it was taken; retrying");
        }
        requireStill(partition.topicPartition().topic(), topicId);
        long next = clusterLedger.countedInShared(partition.key(), topicId)
                .orElseGet(() -> subscription.positions()
                        .offsetInRecreatedTopic(source, partition.topicPartition(), timing.tuning().brokerTimeout()));
        String why = new TopicChange(state.topicId(), state.nextOffset(), topicId, cluster).reason();
        log.record(partition.key() + ": " + why);
        return subscription.ledgers()
                .replace(partition.key(), held.version(), with(state, topicId, next, why, 0));
    }

    /** Records a move of the next offset; what is passed over forwards counts as a gap. */
    private Versioned<LedgerState> move(OwnedPartition partition, Versioned<LedgerState> held, long to, String topicId,
            String why) {
        long missing = Math.max(0, to - held.value().nextOffset());
        log.lost(missing);
        return subscription.ledgers()
                .replace(partition.key(), held.version(), with(held.value(), topicId, to, why, missing));
    }

    private LedgerState with(LedgerState state, String topicId, long nextOffset, String why, long missing) {
        List<Gap> gaps = new ArrayList<>(state.gaps());
        gaps.add(new Gap(nextOffset - missing, nextOffset, why, timing.clock().millis()));
        List<String> former = new ArrayList<>(state.formerTopicIds());
        if (TopicIds.areOfTwo(state.topicId(), topicId)) {
            former.add(state.topicId());
        }
        return new LedgerState(topicId.equals(TopicIds.UNTOLD) ? state.topicId() : topicId, nextOffset, -1,
                state.owner(), state.epoch(),
                state.counters().plus(new Counters(missing, 0, 0, 0, 0, missing)), gaps,
                subscription.ledgers().newToken(), former, state.shard());
    }

    /** An operator's seek; a ledger that is not ours yet is taken. Nothing may be uncommitted. A failure is recorded only. */
    void seek(OwnedPartition partition, long to) {
        try {
            Optional<String> topicId = subscription.topicIds().lookup(partition.topicPartition().topic());
            if (topicId.isEmpty()) {
                throw new RetriableException("no topic " + partition.topicPartition().topic());
            }
            Versioned<LedgerState> held = partition.ledger().orElseGet(() -> takeForSeek(partition, topicId.get(), to));
            if (isFormer(held.value(), topicId.get())) {
                throw new RetriableException("the brokers report topic id " + topicId.get()
                        + ", which is older than " + held.value().topicId());
            }
            String why = "SEEK: moved from " + held.value().nextOffset() + " to " + to;
            log.record(partition.key() + ": " + why);
            boolean isSameTopic = !TopicIds.areOfTwo(held.value().topicId(), topicId.get());
            if (!isSameTopic) {
                requireStill(partition.topicPartition().topic(), topicId.get());
            }
            long missing = isSameTopic ? Math.max(0, to - held.value().nextOffset()) : 0;
            log.lost(missing);
            partition.acquired(subscription.ledgers()
                    .replace(partition.key(), held.version(),
                            with(held.value(), topicId.get(), to, why, missing)));
            run(partition, why);
        } catch (ConflictException e) {
            fenced(partition);
        } catch (RuntimeException e) {
            log.failed(partition.topicPartition() + ": the seek to " + to + " failed; try again", e);
        }
    }

    private Versioned<LedgerState> takeForSeek(OwnedPartition partition, String topicId, long to) {
        if (!restores.pass()) {
            throw new RetriableException("the group is being restored");
        }
        Versioned<LedgerState> held = take(partition, topicId, to,
                subscription.ledgers().read(partition.key()).map(Versioned::value).orElse(null));
        partition.setDelivered(restores.readDelivered(partition.key()));
        restores.requireNoRestoreSince();
        return held;
    }

    /** Decides about topic partitions whose next offset the broker does not have; they must have nothing uncommitted. */
    void resolveGaps(long nowNs) {
        for (OwnedPartition partition : assignment.inPhase(PartitionPhase.OFFSET_GAP)) {
            if (partition.isAwake(nowNs) && !partition.hasUncommitted()) {
                try {
                    resolve(partition);
                } catch (ConflictException e) {
                    fenced(partition);
                } catch (RuntimeException e) {
                    later(partition, "a gap cannot be resolved", e);
                }
            }
        }
    }

    private void resolve(OwnedPartition partition) {
        TopicPartition tp = partition.topicPartition();
        Versioned<LedgerState> held = partition.heldLedger();
        long at = held.value().nextOffset();
        Long begin = source.beginningOffsets(List.of(tp), timing.tuning().brokerTimeout()).get(tp);
        Long end = source.endOffsets(List.of(tp), timing.tuning().brokerTimeout()).get(tp);
        // Deletion by retention is certain. Any other refusal may come from a leader that was replaced and does not know it.
        Optional<LeaderLog> newest = begin != null && at < begin ? Optional.empty()
                : subscription.topicIds().lookupLog(tp);
        if (newest.isPresent()) {
            begin = newest.get().bounds().startOffset();
            end = newest.get().bounds().endOffsetExclusive();
        }
        // Asked after the offsets: if the id is still the ledger's, they are of that topic.
        Optional<String> topicId = subscription.topicIds().lookup(tp.topic());
        if (topicId.isEmpty()) {
            throw new RetriableException("no topic " + tp.topic());
        }
        if (TopicIds.areOfTwo(topicId.get(), held.value().topicId())) {
            partition.become(PartitionPhase.ACQUIRING, "the topic was created again");
            return;
        }
        if (begin == null || end == null) {
            throw new RetriableException("no offsets of " + tp);
        }
        if (newest.isPresent() && newest.get().mayBeOutdated(at, held.value().leaderEpoch())) {
            throw new RetriableException(
                    "the leader of epoch " + newest.get().leaderEpoch() + ", whose log ends at " + end
                            + ", may have been replaced: the ledger is at offset " + at + " of epoch "
                            + held.value().leaderEpoch()
                            + ", and not all replicas answer. Waiting for them; SYSTEM SEEK chooses an offset instead");
        }
        long divergent = partition.divergentOffset();
        if (at < begin) {
            String why = "OFFSET_GAP: offsets [" + at + ", " + begin + ") are gone from the topic";
            pass(partition, held, subscription.positions().atGap() == ResetPolicy.LATEST ? end : begin, why);
        } else if (at > end || divergent >= 0 && divergent < at) {
            long to = divergent >= 0 && divergent < at ? divergent : end;
            String why = "LOG_TRUNCATED: offsets [" + to + ", " + at
                    + ") were consumed and have been lost by the broker";
            pass(partition, held, subscription.positions().atGap() == ResetPolicy.LATEST ? Math.max(to, end) : to, why);
        } else if (partition.retries(at, timing.nowNs())) {
            run(partition, "the offset is in the topic again");
        } else if (held.value().leaderEpoch() < 0) {
            if (newest.isPresent() && putOff.add(tp)) {
                throw new RetriableException(
                        "the newest leader has offset " + at + ", but the broker that is read refuses it");
            }
            putOff.remove(tp);
            run(partition, "the offset is in the topic again");
        } else {
            // The brokers have the offset, and no such epoch: their log was put back from elsewhere, or an older one.
            pass(partition, held, at, "EPOCH_UNKNOWN: no broker knows leader epoch " + held.value().leaderEpoch()
                    + " of the message before offset " + at
                    + "; cannot verify that message, so reading continues by offset only");
        }
    }

    private void pass(OwnedPartition partition, Versioned<LedgerState> held, long to, String why) {
        log.record(partition.key() + ": " + why);
        if (subscription.positions().atGap() == ResetPolicy.FAIL) {
            lost(partition, why + ", and " + subscription.positions().gapSetting() + " does not allow skipping it");
        } else {
            moveTo(partition, held, to, why);
        }
    }

    private void moveTo(OwnedPartition partition, Versioned<LedgerState> held, long to, String why) {
        partition.acquired(move(partition, held, to, held.value().topicId(), why));
        run(partition, why);
    }

    private void run(OwnedPartition partition, String why) {
        partition.diverged(-1);
        partition.become(PartitionPhase.RUNNING, why);
        assignment.seek(partition);
    }

    private void lost(OwnedPartition partition, String why) {
        log.record(partition.key() + ": " + why);
        partition.become(PartitionPhase.OFFSET_LOST, why);
    }

    /** Someone else has the ledger. */
    void fenced(OwnedPartition partition) {
        partition.become(PartitionPhase.FENCED, "another consumer has taken the ledger");
        partition.sleepUntil(timing.inNs(partition.fencedBackoff(timing).nextPause()));
    }

    private void later(OwnedPartition partition, String what, RuntimeException e) {
        log.failed(partition.topicPartition() + ": " + what, e);
        partition.sleepUntil(timing.inNs(partition.backoff().nextPause()));
    }
}

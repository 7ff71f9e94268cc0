package io.millrace.backup.offsets;

import io.millrace.backup.format.BackupLedger;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.seek.GroupDescription;
import io.millrace.ingest.source.TopicIds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The ledgers of one rewind: what the backup has, what is there now, and what they become. Pure. */
final class RewindLedgers {
    private final OffsetCase facts;
    private final Rewind rewind;
    private final GroupDescription look;
    /** Of every Kafka cluster. */
    private final List<BackupLedger> candidates;
    private final String cluster;
    /** By the keys that they get. */
    private final Map<LedgerKey, LedgerState> saved = new TreeMap<>(
            Comparator.comparing(LedgerKey::topic).thenComparingInt(LedgerKey::topicPartition));

    RewindLedgers(OffsetCase facts, Rewind rewind) {
        this.facts = facts;
        this.rewind = rewind;
        this.look = facts.present().look(rewind.table(), rewind.group());
        this.candidates = facts.ledgersOf(rewind.source())
                .stream()
                .filter(each -> each.key().group().equals(rewind.sourceGroup())
                        && rewind.topics().covers(each.key().topic()))
                .toList();
        this.cluster = look instanceof GroupDescription.Seen seen ? seen.cluster()
                : savedClusters().stream().findFirst().orElse("");
        // One in the path of its cluster comes last, because it has taken the place of the shared one.
        candidates.stream()
                .filter(this::isOfCluster)
                .sorted(Comparator.comparing(each -> each.key().cluster().equals(cluster)))
                .forEach(each -> saved.put(keyIn(rewind.group(), each.key()), each.state()));
    }

    private boolean isOfCluster(BackupLedger ledger) {
        boolean hasTopicId = !ledger.state().topicId().equals(TopicIds.UNTOLD)
                && topic(ledger.key().topic()).filter(now -> now.id().equals(ledger.state().topicId())).isPresent();
        return hasTopicId || ledger.kafkaCluster().equals(cluster)
                || (ledger.key().cluster().isEmpty() && (cluster.isEmpty() || ledger.kafkaCluster().isEmpty()));
    }

    private LedgerKey keyIn(String group, LedgerKey like) {
        return facts.present().locate(cluster, group, like.topic(), like.topicPartition());
    }

    Rewind rewind() {
        return rewind;
    }

    GroupDescription look() {
        return look;
    }

    /** The id of the table's Kafka cluster. If the brokers do not answer, it is taken to be that of the backup. */
    String cluster() {
        return cluster;
    }

    Set<String> savedClusters() {
        return candidates.stream()
                .map(BackupLedger::kafkaCluster)
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the restored rows came from the topics of another Kafka cluster than the table's. */
    boolean isOfOtherCluster() {
        return saved.isEmpty() && candidates.stream().anyMatch(each -> each.state().hasHadMessages());
    }

    Map<LedgerKey, LedgerState> saved() {
        return Collections.unmodifiableMap(saved);
    }

    Optional<GroupDescription.Topic> topic(String name) {
        return look instanceof GroupDescription.Seen seen ? Optional.ofNullable(seen.topics().get(name))
                : Optional.empty();
    }

    /** The ledgers that a group has now for these topics, by the keys of the rewound group. */
    Map<LedgerKey, LedgerState> presentOf(String group) {
        Map<LedgerKey, LedgerState> found = new HashMap<>();
        facts.present().ledgers(group).forEach((key, state) -> {
            if (rewind.topics().covers(key.topic()) && key.equals(keyIn(group, key))) {
                found.put(keyIn(rewind.group(), key), state);
            }
        });
        return found;
    }

    /** The offset that the group has in Kafka. */
    Optional<Long> committed(LedgerKey key) {
        return look instanceof GroupDescription.Seen seen
                ? Optional.ofNullable(seen.committed().getOrDefault(key.topic(), Map.of()).get(key.topicPartition()))
                : Optional.empty();
    }

    /** How many messages a group has read that the backup does not have. */
    long readSince(String group) {
        return presentOf(group).entrySet().stream().mapToLong(now -> {
            LedgerState then = saved.get(now.getKey());
            LedgerState state = now.getValue();
            if (then == null || then.owner().equals(LedgerState.UNSTARTED)) {
                return state.counters().consumed() - state.counters().gap();
            }
            return TopicIds.areOfTwo(then.topicId(), state.topicId()) ? state.nextOffset()
                    : Math.max(0, state.nextOffset() - then.nextOffset());
        }).sum();
    }

    /** How many messages of the backup the rewound group has yet to read. */
    long passedOver() {
        return presentOf(rewind.group()).entrySet().stream().mapToLong(now -> {
            LedgerState then = saved.get(now.getKey());
            return then == null || TopicIds.areOfTwo(then.topicId(), now.getValue().topicId()) ? 0
                    : Math.max(0, then.nextOffset() - now.getValue().nextOffset());
        }).sum();
    }

    long deadLettersSince() {
        return presentOf(rewind.sourceGroup()).entrySet()
                .stream()
                .mapToLong(now -> Math.max(0,
                        now.getValue().counters().deadLettered() - Optional.ofNullable(saved.get(now.getKey()))
                                .map(then -> then.counters().deadLettered())
                                .orElse(0L)))
                .sum();
    }

    /**
     * What the ledgers become.
     *
     * @param isPinned whether the table's topic partitions must stay with their shards
     */
    Map<LedgerKey, LedgerState> wanted(boolean isPinned, Instant now) {
        Map<LedgerKey, LedgerState> wanted = new LinkedHashMap<>();
        String why = "RESTORE: to the backup of " + facts.backup().time();
        saved.forEach((key, then) -> {
            List<Gap> gaps = new ArrayList<>(then.gaps());
            gaps.add(new Gap(then.nextOffset(), then.nextOffset(), why, now.toEpochMilli()));
            wanted.put(key, new LedgerState(then.topicId(), then.nextOffset(), then.leaderEpoch(),
                    then.owner().equals(LedgerState.UNSTARTED) ? LedgerState.UNSTARTED : LedgerState.RESTORE,
                    then.epoch(), then.counters(), gaps, then.token(), then.formerTopicIds(), homeOf(then, isPinned)));
        });
        // Not deleted: the versions of a new znode would come again, and let an old owner commit.
        presentOf(rewind.group()).forEach((key, state) -> wanted.putIfAbsent(key,
                new LedgerState(TopicIds.UNTOLD, 0, -1, LedgerState.UNSTARTED, state.epoch(), Counters.ZERO,
                        List.of(new Gap(0, 0, why + ", which has no position", now.toEpochMilli())), state.token())));
        return wanted;
    }

    /** A cluster of one shard records no home, and the new owner's name tells none. */
    private String homeOf(LedgerState then, boolean isPinned) {
        boolean needsHome = isPinned && then.hasHadMessages() && facts.shards().size() > 1;
        String home = then.shard().isEmpty() && needsHome ? facts.backup().shardNames().getFirst() : then.shard();
        return facts.plan().shards().getOrDefault(home, "");
    }
}

package io.millrace.backup.offsets;

import static io.millrace.backup.offsets.OffsetCase.list;
import static io.millrace.backup.offsets.OffsetCase.notice;
import static io.millrace.backup.offsets.OffsetCase.refusal;

import io.millrace.backup.plan.PlanLine;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.DeliveredOffsets;
import io.millrace.coordination.ledger.GroupRestore;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardNeeds;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.ingest.seek.GroupDescription;
import io.millrace.values.error.ErrorCode;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a RESTORE does about Kafka. Pure.
 *
 * @param held     the present Kafka tables whose consumers must stop
 * @param clusters the Kafka cluster of each ledger that is set
 * @param reliedOn the groups whose positions the lines about other targets depend on
 * @param hasStrangers whether a group is refused for its members, which may be about to time out
 * @param delivered what topics and lakes have got of the messages that are read again, and are not to get again
 * @param sentAgain the ledgers whose messages all outputs are to get, whatever an earlier RESTORE has recorded
 */
record OffsetDecision(List<PlanLine> lines, Set<UUID> held, List<GroupRestore> restores,
        Map<LedgerKey, String> clusters,
        Set<String> reliedOn, boolean hasStrangers, Map<LedgerKey, DeliveredOffsets> delivered,
        Set<LedgerKey> sentAgain) {
    /** @param stopped the tables that are held already */
    static OffsetDecision of(OffsetCase facts, Set<UUID> stopped, Instant now) {
        return new Builder(facts, now).decide(stopped);
    }

    private static final class Builder {
        private final OffsetCase facts;
        private final Instant now;
        private final KeyedTables keyed;
        /** Tables that share a group produce some identical lines. */
        private final Set<PlanLine> lines = new LinkedHashSet<>();
        private final RepeatLines repeats;
        private final Set<UUID> held = new HashSet<>();
        private final Set<String> reliedOn = new HashSet<>();
        private final Map<LedgerKey, LedgerState> wanted = new LinkedHashMap<>();
        private final Map<LedgerKey, String> clusters = new HashMap<>();
        private final Map<LedgerKey, DeliveredOffsets> delivered = new HashMap<>();
        private final Map<String, Set<String>> topics = new TreeMap<>();

        Builder(OffsetCase facts, Instant now) {
            this.facts = facts;
            this.now = now;
            this.keyed = new KeyedTables(facts.plan().after());
            this.repeats = new RepeatLines(facts, lines::add);
        }

        OffsetDecision decide(Set<UUID> stopped) {
            for (Rewind rewind : new RewindChoice(facts, lines::add).choose()) {
                RewindLedgers ledgers = new RewindLedgers(facts, rewind);
                if (facts.settings().restoresKafkaOffsets()) {
                    rewind(ledgers);
                } else {
                    new TopicLines(facts, ledgers, lines::add).tellKept();
                }
            }
            repeats.tellOutboxes();
            repeats.tellCopies();
            facts.before()
                    .all()
                    .stream()
                    .filter(table -> facts.staged(table.name()).isPresent())
                    .forEach(table -> held.add(table.table().uuid()));
            requireUseOfGroupName();
            boolean hasStrangers = refuseStrangers(stopped);
            return new OffsetDecision(List.copyOf(lines), Set.copyOf(held), restores(), Map.copyOf(clusters),
                    Set.copyOf(reliedOn), hasStrangers, Map.copyOf(delivered),
                    facts.settings().allowsDuplicates() ? Set.copyOf(wanted.keySet()) : Set.of());
        }

        private void rewind(RewindLedgers ledgers) {
            Rewind rewind = ledgers.rewind();
            new TopicLines(facts, ledgers, lines::add).tellRestored();
            FedOutputs outputs = new FedOutputs(facts, ledgers);
            List<TableEntry> withheld = outputs.among(repeats.otherTargets(ledgers));
            outputs.delivered(withheld)
                    .forEach((key, offsets) -> delivered.merge(key, offsets, DeliveredOffsets::plus));
            repeats.tellRewound(ledgers, withheld);
            tellPartitions(rewind);
            if (!repeats.otherTargets(ledgers).isEmpty()) {
                reliedOn.add(rewind.group());
            }
            facts.before()
                    .inGroup(rewind.group())
                    .stream()
                    .filter(table -> table.topics().overlaps(rewind.topics()))
                    .forEach(table -> held.add(table.table().uuid()));
            topics.computeIfAbsent(rewind.group(), _ -> new TreeSet<>()).addAll(rewind.topics().listed());
            ledgers.wanted(ShardNeeds.of(rewind.table().table(), keyed).pinnedBy().isPresent(), now)
                    .forEach((key, state) -> {
                        clusters.put(key, ledgers.cluster());
                        wanted.merge(key, state, (one, other) -> agreed(key, one, other));
                    });
        }

        private LedgerState agreed(LedgerKey key, LedgerState one, LedgerState other) {
            if (one.nextOffset() != other.nextOffset() || !one.topicId().equals(other.topicId())) {
                lines.add(refusal(key.group(), "Group " + key.group() + " would have to go on in topic " + key.topic()
                        + " from the positions of several groups of the backup. Give each Kafka table a group of its"
                        + " own, or restore their targets one at a time"));
            }
            return one.shard().isEmpty() ? other : one;
        }

        private void tellPartitions(Rewind rewind) {
            for (TableEntry target : facts.after().targetsOf(rewind.table())) {
                if (facts.startsAnew(target) && facts.filled(target.name())
                        .filter(each -> each.partitions().isPresent() || !facts.hasWhole(each.saved()))
                        .isPresent()) {
                    lines.add(notice(target.name(), "Only some partitions of " + target.name()
                            + " are restored. The others get only the messages after the backup"));
                }
            }
        }

        private void requireUseOfGroupName() {
            if (facts.settings().kafkaGroupName().isPresent()
                    && facts.after().all().stream().allMatch(table -> facts.staged(table.name()).isEmpty())) {
                lines.add(PlanLine.refusal("offsets", "kafka_group_name", ErrorCode.WRONG_BACKUP_SETTINGS,
                        "kafka_group_name is set, but this RESTORE creates or replaces no Kafka table"));
            }
        }

        /** Two clusters in one group would each get only some of the messages. */
        private boolean refuseStrangers(Set<UUID> stopped) {
            boolean hasStrangers = false;
            for (KafkaFeed table : facts.after().all()) {
                for (String group : facts.after().isConsumed(table) ? table.groupNames() : Set.<String> of()) {
                    boolean isConsumedHere = facts.before()
                            .inGroup(group)
                            .stream()
                            .anyMatch(
                                    each -> facts.before().isConsumed(each) && !stopped.contains(each.table().uuid()));
                    boolean joins = topics.containsKey(group) || Stream
                            .concat(Stream.of(table.table()), facts.after().viewsOf(table.name()).stream())
                            .anyMatch(each -> facts.staged(each.name()).isPresent());
                    if (joins && !isConsumedHere
                            && facts.present().look(table, group) instanceof GroupDescription.Seen seen
                            && !seen.members().isEmpty()) {
                        hasStrangers = true;
                        lines.add(refusal(table.name(), "Group " + group + " of " + table.name()
                                + " has members that are not consumers of this cluster: " + list(seen.members())
                                + ". Each side would get only some of the messages. Stop them, or restore the Kafka table"
                                + " with a group of its own: SETTINGS kafka_group_name = '...'. If they have just died,"
                                + " run it again after their session timeout"));
                    }
                }
            }
            return hasStrangers;
        }

        private List<GroupRestore> restores() {
            Map<String, Map<LedgerKey, LedgerState>> byGroup = new HashMap<>();
            wanted.forEach(
                    (key, state) -> byGroup.computeIfAbsent(key.group(), _ -> new LinkedHashMap<>()).put(key, state));
            return topics.entrySet()
                    .stream()
                    .map(group -> new GroupRestore(group.getKey(), List.copyOf(group.getValue()), facts.backup().time(),
                            byGroup.getOrDefault(group.getKey(), Map.of())))
                    .toList();
        }
    }
}

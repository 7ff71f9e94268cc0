package io.millrace.backup.offsets;

import static io.millrace.backup.offsets.OffsetCase.info;
import static io.millrace.backup.offsets.OffsetCase.list;
import static io.millrace.backup.offsets.OffsetCase.messages;
import static io.millrace.backup.offsets.OffsetCase.notice;
import static io.millrace.backup.offsets.OffsetCase.refusal;

import io.millrace.backup.plan.PlanLine;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.seek.GroupDescription;
import io.millrace.ingest.source.TopicIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The plan's lines that compare the positions of a rewind with the topics. Pure; one use. */
final class TopicLines {
    private final OffsetCase facts;
    private final RewindLedgers ledgers;
    private final KafkaFeed table;
    private final Consumer<PlanLine> lines;

    TopicLines(OffsetCase facts, RewindLedgers ledgers, Consumer<PlanLine> lines) {
        this.facts = facts;
        this.ledgers = ledgers;
        this.table = ledgers.rewind().table();
        this.lines = lines;
    }

    /** If the positions are restored. */
    void tellRestored() {
        Map<String, Map<Integer, LedgerState>> byTopic = new TreeMap<>();
        ledgers.saved().forEach((key, state) -> {
            if (!state.owner().equals(LedgerState.UNSTARTED)) {
                byTopic.computeIfAbsent(key.topic(), _ -> new TreeMap<>()).put(key.topicPartition(), state);
            }
        });
        byTopic.forEach((topic, positions) -> lines.accept(info(table.name(), "Group " + ledgers.rewind().group()
                + " goes on in topic " + topic + " at " + list(positions.entrySet()
                        .stream()
                        .map(each -> "offset " + each.getValue().nextOffset() + " of partition " + each.getKey())
                        .toList()))));
        switch (ledgers.look()) {
            case GroupDescription.Unknown(String cause, _) -> tellUnknown(cause);
            case GroupDescription.Seen _ when ledgers.isOfOtherCluster() -> lines.accept(facts.duplicates(table.name(),
                    "The backup has the positions of " + table.name() + " in Kafka cluster "
                            + list(ledgers.savedClusters()) + ", but its brokers are of cluster " + ledgers.cluster()
                            + ". There it starts " + table.start()
                            + ", so messages that were copied between the clusters may be doubled or missing",
                    "To start at the group's offsets in that cluster, set restore_kafka_offsets = 0"));
            case GroupDescription.Seen seen -> {
                byTopic.forEach(this::compare);
                tellUnstarted(seen, byTopic);
            }
        }
    }

    private void tellUnknown(String cause) {
        lines.accept(ledgers.savedClusters().size() > 1
                ? refusal(table.name(), "The backup has positions of group " + ledgers.rewind().sourceGroup()
                        + " in several Kafka clusters, and the brokers of " + table.name()
                        + " do not tell which one they are: " + cause + ". Run it again when they answer")
                : notice(table.name(), "The brokers of " + table.name() + " do not answer: " + cause
                        + ". Its positions are restored, but it is unknown whether Kafka still has the messages after"
                        + " them, and whether another cluster uses its group"));
    }

    private void compare(String name, Map<Integer, LedgerState> positions) {
        Optional<GroupDescription.Topic> found = ledgers.topic(name);
        if (found.isEmpty()) {
            say("Topic " + name + " of " + table.name()
                    + " does not exist, or may not be read. The messages that it got after the backup are missing");
            return;
        }
        GroupDescription.Topic topic = found.get();
        if (positions.values().stream().anyMatch(then -> TopicIds.areOfTwo(then.topicId(), topic.id()))) {
            say("Topic " + name + " was deleted and created again, so the messages that the old one got after the"
                    + " backup are missing. " + policy("reads the new one from its beginning", "its end"));
            return;
        }
        Map<Integer, Long> deleted = new TreeMap<>();
        Set<Integer> shorter = new TreeSet<>();
        positions.forEach((partition, then) -> {
            LogBounds log = topic.logs().get(partition);
            if (log == null || log.endOffsetExclusive() < then.nextOffset()) {
                shorter.add(partition);
            } else if (then.nextOffset() < log.startOffset()) {
                deleted.put(partition, log.startOffset() - then.nextOffset());
            }
        });
        if (!deleted.isEmpty()) {
            say("Kafka no longer has " + messages(deleted.values().stream().mapToLong(Long::longValue).sum())
                    + " of topic " + name + " that came after the backup: " + list(deleted.entrySet()
                            .stream()
                            .map(each -> each.getValue() + " of partition " + each.getKey())
                            .toList())
                    + ". " + policy("records the gap and goes on at the earliest message", "the end"));
        }
        if (!shorter.isEmpty()) {
            say("Topic " + name + " ends before the backup's position in partition " + list(shorter)
                    + ": the brokers have lost messages, or do not have them yet. "
                    + policy("goes on at the end of the log", "the end"));
        }
    }

    private String policy(String ifEarliest, String end) {
        return "By kafka_gap_policy, " + table.name() + " " + switch (table.atGap()) {
            case "earliest" -> ifEarliest;
            case "latest" -> "skips to " + end;
            default -> "waits there for a SYSTEM SEEK";
        };
    }

    private void tellUnstarted(GroupDescription.Seen seen, Map<String, Map<Integer, LedgerState>> saved) {
        List<String> unstarted = new ArrayList<>();
        new TreeMap<>(seen.topics()).forEach((name, topic) -> new TreeSet<>(topic.logs().keySet()).stream()
                .filter(partition -> ledgers.rewind().topics().covers(name)
                        && !saved.getOrDefault(name, Map.of()).containsKey(partition))
                .forEach(partition -> unstarted.add(name + "-" + partition)));
        // With a group for each shard, most are another group's.
        if (!unstarted.isEmpty() && table.groupNames().size() == 1) {
            say("The backup has no position for " + list(unstarted) + ". There " + table.name()
                    + " starts as it would have at the time of the backup: " + table.start()
                    + ", unless another program has left an offset in the group");
        }
    }

    /** With {@code restore_kafka_offsets = 0}. */
    void tellKept() {
        Map<LedgerKey, LedgerState> present = ledgers.presentOf(ledgers.rewind().group());
        long missed = 0;
        long doubled = 0;
        boolean isKnown = !ledgers.isOfOtherCluster();
        for (Map.Entry<LedgerKey, LedgerState> then : ledgers.saved().entrySet()) {
            Optional<Long> start = startOf(then.getKey(), then.getValue(), present.remove(then.getKey()));
            long distance = start.orElse(then.getValue().nextOffset()) - then.getValue().nextOffset();
            isKnown &= start.isPresent();
            missed += Math.max(0, distance);
            doubled += Math.max(0, -distance);
        }
        missed += present.values().stream().mapToLong(now -> now.counters().consumed()).sum();
        List<String> effects = new ArrayList<>();
        if (missed > 0) {
            effects.add("the restored rows lack the " + messages(missed) + " between the backup and there");
        }
        if (doubled > 0) {
            effects.add(messages(doubled) + " that the backup has will be read again, and be in the tables twice");
        }
        if (!isKnown) {
            effects.add("it is unknown how many messages will be missing or doubled");
        }
        String text = "With restore_kafka_offsets = 0, " + table.name() + " goes on where its group "
                + ledgers.rewind().group() + " stands, or else " + table.start();
        String told = text + ". So " + String.join("; ", effects);
        lines.accept(effects.isEmpty() ? info(table.name(), text + ". That is the position of the backup")
                : doubled > 0 || !isKnown ? OffsetCase.repeats(table.name(), told) : notice(table.name(), told));
    }

    /** Where a consumer would start; empty if that cannot be compared with the backup's position. */
    private Optional<Long> startOf(LedgerKey key, LedgerState then, @Nullable LedgerState now) {
        if (now != null) {
            return Optional.of(now.nextOffset()).filter(_ -> !TopicIds.areOfTwo(now.topicId(), then.topicId()));
        }
        return ledgers.topic(key.topic())
                .filter(topic -> !TopicIds.areOfTwo(topic.id(), then.topicId()))
                .map(topic -> topic.logs().get(key.topicPartition()))
                .flatMap(log -> ledgers.committed(key).or(() -> switch (table.atStart()) {
                    case "earliest" -> Optional.of(log.startOffset());
                    case "latest" -> Optional.of(log.endOffsetExclusive());
                    default -> Optional.empty();
                }));
    }

    private void say(String text) {
        lines.accept(notice(table.name(), text));
    }
}

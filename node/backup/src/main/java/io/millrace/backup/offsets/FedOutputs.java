package io.millrace.backup.offsets;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ledger.DeliveredOffsets;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.source.TopicIds;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the topics and lakes of which the cluster knows how far they have got the messages of a group that goes back. Rows reach an outbox
 * in the commit that moves the ledger. So an output that the group feeds now has everything below the present positions, or has it waiting
 * in its outbox, which a RESTORE keeps or drains. Pure.
 */
record FedOutputs(OffsetCase facts, RewindLedgers ledgers) {
    /** Each takes a znode in the transaction that publishes, whose size is limited. */
    private static final int MAX_LEDGERS = 1000;

    /** A view or table that rows pass on their way to an output, without what a RESTORE changes in any case. */
    private record Step(QualifiedName name, TableKind kind, Optional<Query> query, Optional<QualifiedName> target,
            boolean isRunning) {}

    /** Returns those of these tables, of the catalog after the RESTORE, that are to get no message again. */
    List<TableEntry> among(List<TableEntry> targets) {
        List<TableEntry> known = targets.stream()
                .filter(target -> target.kind().has(TableKind.Feature.OUTBOX) && isFedAsBefore(target))
                .toList();
        return known.isEmpty() || facts.settings().allowsDuplicates() || !hasAllLedgers()
                || !facts.present().canWithhold()
                // An output has not got a message that became a dead letter, and may be owed it at the second reading.
                || ledgers.deadLettersSince() > 0
                        ? List.of()
                        : known;
    }

    private boolean hasAllLedgers() {
        Map<LedgerKey, LedgerState> present = ledgers.presentOf(ledgers.rewind().group());
        return !present.isEmpty() && present.size() <= MAX_LEDGERS && ledgers.saved()
                .entrySet()
                .stream()
                .allMatch(then -> !then.getValue().hasHadMessages() || present.containsKey(then.getKey()));
    }

    private boolean isFedAsBefore(TableEntry output) {
        return facts.before()
                .catalog()
                .entry(output.name())
                .filter(old -> hasSameDestination(old, output) && isOfThisCluster(old))
                .isPresent()
                && waysTo(output.name(), facts.before()).equals(waysTo(output.name(), facts.after()));
    }

    private boolean hasSameDestination(TableEntry old, TableEntry output) {
        return old.kind() == output.kind() && (old.kind() == TableKind.KAFKA
                ? topicOf(old, facts.before()).equals(topicOf(output, facts.after()))
                : old.storage().equals(output.storage()));
    }

    private static Optional<List<Object>> topicOf(TableEntry table, KafkaFeeds feeds) {
        return feeds.named(table.name()).map(feed -> List.of(feed.brokers(), feed.topics().listed()));
    }

    /**
     * Whether the backup has this very output or one of the Kafka tables that feed it. Tables that only have the same names may have taken
     * the group over from a lost cluster, whose outboxes had not sent everything below the group's offsets.
     */
    private boolean isOfThisCluster(TableEntry output) {
        return Stream.concat(Stream.of(output), feedersOf(output.name(), facts.before()).map(KafkaFeed::table))
                .anyMatch(table -> facts.saved().catalog().byUuid(table.uuid()).isPresent());
    }

    private Stream<KafkaFeed> feedersOf(QualifiedName output, KafkaFeeds feeds) {
        Rewind rewind = ledgers.rewind();
        return feeds.feeding(output)
                .stream()
                .filter(feed -> feed.groupNames().contains(rewind.group()) && feed.topics().overlaps(rewind.topics()));
    }

    /** Returns the steps to an output, by the brokers and topics that the rows come from. */
    private Map<List<Object>, Set<Step>> waysTo(QualifiedName output, KafkaFeeds feeds) {
        Map<List<Object>, Set<Step>> ways = new HashMap<>();
        feedersOf(output, feeds).forEach(feed -> feeds.reachedFrom(feed)
                .stream()
                .filter(step -> feeds.walk(List.of(step)).stream().anyMatch(behind -> behind.name().equals(output)))
                .forEach(step -> ways
                        .computeIfAbsent(List.of(feed.brokers(), feed.topics().listed()), _ -> new HashSet<>())
                        .add(new Step(feeds.visibleName(step), step.kind(), step.query(), step.target(),
                                !step.isDetached() && !step.isFilling()))));
        return ways;
    }

    /** Returns how far these outputs have got each topic partition that is read again. */
    Map<LedgerKey, DeliveredOffsets> delivered(List<TableEntry> outputs) {
        Set<String> names = outputs.stream()
                .flatMap(output -> Outbox.namesOf(output).stream())
                .collect(Collectors.toSet());
        Map<LedgerKey, DeliveredOffsets> delivered = new HashMap<>();
        ledgers.presentOf(ledgers.rewind().group()).forEach((key, now) -> {
            if (!names.isEmpty() && !now.owner().equals(LedgerState.UNSTARTED)
                    && now.nextOffset() > startOf(key, now)) {
                delivered.put(key, new DeliveredOffsets(now.topicId(),
                        names.stream().collect(Collectors.toMap(name -> name, _ -> now.nextOffset()))));
            }
        });
        return delivered;
    }

    /** Returns the lowest offset at which the consumer may go on after the RESTORE. */
    private long startOf(LedgerKey key, LedgerState now) {
        LedgerState then = ledgers.saved().get(key);
        return then == null || then.owner().equals(LedgerState.UNSTARTED)
                || TopicIds.areOfTwo(then.topicId(), now.topicId())
                        ? 0
                        : then.nextOffset();
    }
}

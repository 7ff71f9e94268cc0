package io.millrace.backup.offsets;

import io.millrace.backup.format.BackupLedger;
import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.file.FileTable;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.database.table.kafka.TopicList;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * All inputs of the rules about offsets.
 *
 * @param shards of this cluster
 * @param ledgers those of the backup, by their Kafka table
 */
record OffsetCase(BackupManifest backup, RestorePlan plan, RestoreSettings settings, PresentPositions present,
        List<String> shards, KafkaFeeds saved, KafkaFeeds before, KafkaFeeds after,
        Map<QualifiedName, RestoredTable> stagedByName, Map<UUID, List<BackupLedger>> ledgers) {
    private static final String KIND = "offsets";
    private static final int MAX_NAMED = 20;

    /** Reads the definitions of Kafka tables. */
    interface Reader {
        KafkaFeeds read(Catalog catalog, List<String> shards);
    }

    static OffsetCase of(BackupManifest backup, RestorePlan plan, RestoreSettings settings, PresentPositions present,
            List<String> shards, Reader reader) {
        return new OffsetCase(backup, plan, settings, present, List.copyOf(shards),
                reader.read(backup.withFeeders(), backup.shardNames()),
                reader.read(plan.before(), shards),
                reader.read(plan.after(), shards),
                plan.tables()
                        .stream()
                        .filter(RestoredTable::isStaged)
                        .collect(Collectors.toMap(RestoredTable::name, table -> table)),
                backup.ledgers().stream().collect(Collectors.groupingBy(BackupLedger::kafkaTable)));
    }

    boolean isStructureOnly() {
        return settings.isStructureOnly() || backup.isStructureOnly();
    }

    /** Whether the backup has this table of {@link #saved} with all its partitions. */
    boolean hasWhole(TableEntry inBackup) {
        return backup.tables().containsKey(inBackup.uuid()) && backup.table(inBackup.uuid()).partitions().isEmpty();
    }

    /** By its final name. */
    Optional<RestoredTable> staged(QualifiedName name) {
        return Optional.ofNullable(stagedByName.get(name));
    }

    /** The same, if it gets rows from the backup. */
    Optional<RestoredTable> filled(QualifiedName name) {
        return staged(name)
                .filter(table -> table.loadsRows() && !isStructureOnly() && StagedRestore.isOpened(table.entry()));
    }

    /** Whether none of the rows that it has now will stay. Those of a topic, of a lake, of Redis or of a named file always do. */
    boolean startsAnew(TableEntry table) {
        return !table.kind().has(TableKind.Feature.OUTBOX) && table.kind() != TableKind.REDIS
                && !FileTable.namesPath(table.storage())
                && staged(table.name()).filter(each -> each.action() != RestoredTable.Action.ADD).isPresent();
    }

    /** The name that a table of the later catalog has in the backup, if it is there. */
    QualifiedName savedName(QualifiedName name) {
        return staged(name).map(table -> table.saved().name()).orElse(name);
    }

    List<BackupLedger> ledgersOf(KafkaFeed inBackup) {
        return ledgers.getOrDefault(inBackup.table().uuid(), List.of());
    }

    /** The table's topics. They are taken from its ledgers if this node lacks a macro or a collection of its definition. */
    TopicList topicsOf(KafkaFeed inBackup) {
        return inBackup.fault().isEmpty() ? inBackup.topics()
                : new TopicList(ledgersOf(inBackup).stream().map(each -> each.key().topic()).distinct().toList());
    }

    /** Of its groups, in any Kafka cluster. */
    boolean hasPositions(KafkaFeed feed, Predicate<String> isWantedTopic) {
        return feed.groupNames()
                .stream()
                .flatMap(group -> present.ledgers(group).keySet().stream())
                .anyMatch(key -> feed.topics().covers(key.topic()) && isWantedTopic.test(key.topic()));
    }

    /** A refusal, or a notice if duplicates are allowed. */
    PlanLine duplicates(Object object, String what, String remedy) {
        return settings.allowsDuplicates() ? repeats(object, what)
                : refusal(object, what + ". " + remedy + ". To accept the duplicates, set allow_duplicates = 1");
    }

    static PlanLine info(Object object, String text) {
        return PlanLine.info(KIND, object, text);
    }

    static PlanLine notice(Object object, String text) {
        return PlanLine.notice(KIND, object, text);
    }

    static PlanLine repeats(Object object, String text) {
        return PlanLine.repeats(KIND, object, text);
    }

    static PlanLine refusal(Object object, String text) {
        return PlanLine.refusal(KIND, object, ErrorCode.CANNOT_RESTORE_TABLE, text);
    }

    /** The first of them, for a sentence. */
    static String list(Collection<?> items) {
        return items.stream().limit(MAX_NAMED).map(String::valueOf).collect(Collectors.joining(", "))
                + (items.size() > MAX_NAMED ? " and " + (items.size() - MAX_NAMED) + " more" : "");
    }

    String names(Collection<TableEntry> tables) {
        return list(tables.stream().map(after::visibleName).distinct().toList());
    }

    static String messages(long count) {
        return count + (count == 1 ? " message" : " messages");
    }
}

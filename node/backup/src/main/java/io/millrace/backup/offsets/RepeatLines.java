package io.millrace.backup.offsets;

import static io.millrace.backup.offsets.OffsetCase.messages;
import static io.millrace.backup.offsets.OffsetCase.notice;

import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ChangeSenders;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.insert.LetterReplay;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.ingest.seek.GroupDescription;
import io.millrace.ingest.source.TopicIds;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The plan's lines about tables that would get messages twice. Pure; one use. */
final class RepeatLines {
    private static final String KEEP_POSITIONS = "restore_kafka_offsets = 0";

    private final OffsetCase facts;
    private final Consumer<PlanLine> lines;

    RepeatLines(OffsetCase facts, Consumer<PlanLine> lines) {
        this.facts = facts;
        this.lines = lines;
    }

    /** The targets of all tables that share the ledgers, but for those that begin again with the backup. */
    List<TableEntry> otherTargets(RewindLedgers ledgers) {
        Rewind rewind = ledgers.rewind();
        return facts.after()
                .inGroup(rewind.group())
                .stream()
                .filter(each -> each.topics().overlaps(rewind.topics()) && !isElsewhere(each, ledgers))
                .flatMap(each -> facts.after().targetsOf(each).stream())
                .filter(target -> !facts.startsAnew(target))
                .distinct()
                .toList();
    }

    private boolean isElsewhere(KafkaFeed table, RewindLedgers ledgers) {
        return !table.brokers().equals(ledgers.rewind().table().brokers()) && !ledgers.cluster().isEmpty()
                && facts.present().look(table, ledgers.rewind().group()) instanceof GroupDescription.Seen seen
                && !seen.cluster().isEmpty() && !seen.cluster().equals(ledgers.cluster());
    }

    /** @param withheld those of the other targets that get no message again */
    void tellRewound(RewindLedgers ledgers, List<TableEntry> withheld) {
        Rewind rewind = ledgers.rewind();
        QualifiedName name = rewind.table().name();
        List<TableEntry> all = otherTargets(ledgers);
        List<TableEntry> others = all.stream().filter(target -> !withheld.contains(target)).toList();
        long count = readSince(ledgers, others);
        String again = name + " reads " + messages(count) + " again";

        List<TableEntry> doubled = others.stream().filter(RepeatLines::countsRows).toList();
        // Rows that were restored beside others may be ahead of the backup, although no ledger of this cluster tells.
        boolean isUntold = count == 0 && ledgers.presentOf(rewind.sourceGroup()).isEmpty() && mayHaveGoneOn(ledgers);
        if (count > 0 && !doubled.isEmpty()) {
            lines.accept(
                    facts.duplicates(name, again + ", so their rows would be in " + facts.names(doubled) + " twice",
                            exactWay(ledgers, doubled)));
        } else if (isUntold && !doubled.isEmpty()) {
            lines.accept(
                    OffsetCase.repeats(name, name + " starts at the positions of the backup. If " + facts.names(doubled)
                            + " already got later messages from another cluster, they get them twice"));
        }
        List<TableEntry> setAgain = others.stream().filter(RepeatLines::setsKeys).toList();
        if ((count > 0 || isUntold) && !setAgain.isEmpty()) {
            lines.accept(notice(name, (count > 0 ? again : name + " reads the messages after the backup")
                    + ". Their keys are set again in " + facts.names(setAgain)
                    + ", which may show older values meanwhile"));
        }
        if (count > 0 || isUntold) {
            long known = count > 0 ? count : committedSince(ledgers);
            others.forEach(
                    target -> tellSentAgain(target, known > 0
                            ? "those made from the " + messages(known) + " that " + name + " reads again"
                            : "those made from what " + name + " had read after the backup. Their number is unknown"));
        }
        if (count > 0 && !withheld.isEmpty()) {
            lines.accept(
                    OffsetCase.info(name, again + ". Their rows are not sent to " + facts.names(withheld) + " again"));
        }
        if (ledgers.passedOver() > 0 && !all.isEmpty()) {
            lines.accept(notice(name, "The backup is ahead of group " + rewind.group() + ", so " + facts.names(all)
                    + " will miss " + messages(ledgers.passedOver())));
        }
        boolean replacesLetters = facts.staged(DeadLetterTables.LETTERS)
                .filter(letters -> facts.startsAnew(letters.entry()))
                .isPresent();
        if (ledgers.deadLettersSince() > 0 && !replacesLetters) {
            lines.accept(notice(name, messages(ledgers.deadLettersSince()) + " of " + name
                    + " that failed after the backup will be in " + DeadLetterTables.LETTERS
                    + " once more. A replay leaves out their earlier letters"));
        }
        tellReplays(rewind.table());
        tellLostKeys(rewind.table());
    }

    private void tellLostKeys(KafkaFeed table) {
        if (KafkaKeyTables.deduplicates(table.table()) && facts.plan()
                .tables()
                .stream()
                .noneMatch(each -> each.loadsRows() && each.name().equals(KafkaKeyTables.nameOf(table.name())))) {
            lines.accept(notice(table.name(), "The keys of " + table.name()
                    + " are not restored. If those from before the backup's"
                    + " positions have expired here, a repeat of one of them reaches the views. To avoid that, restore "
                    + table.name() + " too"));
        }
    }

    /** The ledger of a replay is named after its shard and table, and does not tell when it ran. */
    private void tellReplays(KafkaFeed table) {
        boolean wasReplayed = facts.present()
                .ledgers(LetterReplay.GROUP)
                .keySet()
                .stream()
                .anyMatch(key -> key.topic().endsWith("." + table.name()));
        if (wasReplayed && facts.staged(DeadLetterTables.REPLAYS).isEmpty()
                && facts.after().targetsOf(table).stream().anyMatch(facts::startsAnew)) {
            lines.accept(notice(table.name(), "If older dead letters of " + table.name()
                    + " were replayed after the backup, the restored tables lack their rows. To replay them again, delete their entries from "
                    + DeadLetterTables.REPLAYS));
        }
    }

    /** By the group that has brought the targets furthest, which need not be the one that goes back. */
    private long readSince(RewindLedgers ledgers, List<TableEntry> targets) {
        Rewind rewind = ledgers.rewind();
        Stream<String> feeding = targets.stream()
                .flatMap(target -> facts.before().feeding(target.name()).stream())
                .filter(each -> facts.after()
                        .named(each.name())
                        .filter(now -> now.groups().equals(each.groups()))
                        .isEmpty())
                .flatMap(each -> each.groupNames().stream());
        return Stream.concat(Stream.of(rewind.group(), rewind.sourceGroup()), feeding)
                .distinct()
                .mapToLong(ledgers::readSince)
                .max()
                .orElse(0);
    }

    /** The cluster of the backup may have read whatever the topics have got since. */
    private static boolean mayHaveGoneOn(RewindLedgers ledgers) {
        return ledgers.saved()
                .entrySet()
                .stream()
                .anyMatch(then -> ledgers.topic(then.getKey().topic())
                        .filter(topic -> !TopicIds.areOfTwo(topic.id(), then.getValue().topicId()))
                        .map(topic -> topic.logs().get(then.getKey().topicPartition()))
                        .filter(log -> log.endOffsetExclusive() <= then.getValue().nextOffset())
                        .isEmpty());
    }

    private static long committedSince(RewindLedgers ledgers) {
        return ledgers.saved()
                .entrySet()
                .stream()
                .mapToLong(
                        then -> Math.max(0, ledgers.committed(then.getKey()).orElse(0L) - then.getValue().nextOffset()))
                .sum();
    }

    private String exactWay(RewindLedgers ledgers, List<TableEntry> doubled) {
        List<RestoredTable> restored = facts.after()
                .targetsOf(ledgers.rewind().table())
                .stream()
                .flatMap(target -> facts.filled(target.name()).stream())
                .toList();
        String otherwise = "To leave the positions alone, set " + KEEP_POSITIONS;
        List<TableEntry> lakes = doubled.stream().filter(table -> table.kind() == TableKind.ICEBERG).toList();
        if (!lakes.isEmpty()) {
            return "A RESTORE takes no rows out of the Iceberg table of " + facts.names(lakes) + ". " + otherwise;
        }
        List<TableEntry> lacking = doubled.stream().filter(table -> !isInBackup(table)).toList();
        if (!lacking.isEmpty()) {
            return "The backup does not have all of " + facts.names(lacking)
                    + ". A table that is restored under another name, with AS, moves no position. " + otherwise;
        }
        // A backup has no rows of a Memory or File table, so RESTORE leaves one alone that exists.
        List<TableEntry> unsaved = doubled.stream()
                .filter(table -> table.kind() == TableKind.MEMORY || table.kind() == TableKind.FILE)
                .toList();
        return "This would be exact: " + (unsaved.isEmpty() ? "" : "drop " + facts.names(unsaved) + ", and then ")
                + "RESTORE "
                + Stream.concat(restored.stream().map(RestoredTable::result), doubled.stream())
                        .map(this::element)
                        .distinct()
                        .collect(Collectors.joining(", "))
                + " FROM the same backup SETTINGS replace_existing_tables = 1. " + otherwise;
    }

    private boolean isInBackup(TableEntry table) {
        Catalog saved = facts.saved().catalog();
        return saved.entry(facts.savedName(facts.after().visibleName(table)))
                .map(old -> old.innerTable().flatMap(saved::entry).orElse(old))
                .filter(facts::hasWhole)
                .isPresent();
    }

    private String element(TableEntry table) {
        QualifiedName name = facts.after().visibleName(table);
        QualifiedName saved = facts.savedName(name);
        return "TABLE " + quoted(saved) + (saved.equals(name) ? "" : " AS " + quoted(name));
    }

    private static String quoted(QualifiedName name) {
        return SqlText.format(Expression.Identifier.of(Objects.requireNonNull(name.database()), name.name()));
    }

    /** Unsent at the cut. The cluster of the backup has probably sent them since, and the new outbox cannot know. */
    void tellOutboxes() {
        for (RestoredTable table : facts.plan().tables()) {
            tellChanges(table.entry());
            tellMissedDeletes(table.entry());
            long count = facts.backup().table(table.saved().uuid()).rowCount();
            if (count > 0 && table.loadsRows() && table.saved().kind() == TableKind.KAFKA) {
                tellSentAgain(table.entry(),
                        "the " + messages(count) + " that waited in its outbox at the time of the backup");
            }
            if (count > 0 && table.loadsRows() && table.saved().kind() == TableKind.ICEBERG) {
                lines.accept(facts.duplicates(table.name(), table.name() + " writes the " + count
                        + " rows that waited in its"
                        + " outbox at the time of the backup, and its Iceberg table has probably got them since",
                        "Leave the table out of the RESTORE, and create it again"));
            }
        }
    }

    /** An incremental view knows by its stored result what it has sent, so a restored one is wrong about a table that was not restored with it. A lake is written anew. */
    private void tellChanges(TableEntry view) {
        Catalog after = facts.after().catalog();
        view.refresh()
                .flatMap(RefreshClause::changesTo)
                .filter(_ -> view.innerTable().flatMap(after::entry).filter(facts::startsAnew).isPresent())
                .filter(name -> after.entry(ForwardingTables.of(name, after).getLast())
                        .filter(table -> !table.isKeyedLake()
                                && (table.kind() == TableKind.KAFKA || !facts.startsAnew(table)))
                        .isPresent())
                .ifPresent(name -> lines.accept(OffsetCase.repeats(view.name(), view.name()
                        + " does not know what it has sent to " + name
                        + " since the backup. It may send those changes again, and takes none of them back. A table that is created anew gets all of its rows")));
    }

    /** A restored table is a new one to an incremental view that was not restored with it, so it gets that view's present rows on top of its own. */
    private void tellMissedDeletes(TableEntry table) {
        Catalog after = facts.after().catalog();
        if (table.kind() == TableKind.MERGE_TREE && facts.startsAnew(table)) {
            ChangeSenders.of(table.name(), after)
                    .filter(view -> view.innerTable().flatMap(after::entry).filter(facts::startsAnew).isEmpty())
                    .findFirst()
                    .ifPresent(_ -> lines.accept(OffsetCase.repeats(table.name(), "The INCREMENTAL view that writes to "
                            + table.name()
                            + " is not restored. It sends all of its rows again, and no deletes for the rows that have"
                            + " left it since the backup. Create the table anew in place of restoring it")));
        }
    }

    private void tellSentAgain(TableEntry target, String what) {
        facts.after().named(target.name()).ifPresent(writer -> {
            String text = writer.name() + " sends messages to topic " + writer.topics() + " again: " + what;
            lines.accept(doubledThrough(writer, text,
                    "To avoid that, leave the Kafka tables and views out of the RESTORE,"
                            + " and set " + KEEP_POSITIONS)
                    .orElseGet(() -> OffsetCase.repeats(writer.name(),
                            text + ". Readers of the topic may get them twice")));
        });
    }

    /** Empty if no table is fed from the topic. A table that is fed from it cannot distinguish a message from its duplicate. */
    private Optional<PlanLine> doubledThrough(KafkaFeed writer, String text, String remedy) {
        List<TableEntry> doubled = facts.after()
                .all()
                .stream()
                .filter(writer::sharesMessagesWith)
                .flatMap(reader -> facts.after().targetsOf(reader).stream())
                .filter(RepeatLines::countsRows)
                .toList();
        return doubled.isEmpty() ? Optional.empty()
                : Optional.of(facts.duplicates(writer.name(),
                        text + ". That topic feeds " + facts.names(doubled) + ", where rows may be doubled", remedy));
    }

    /** What a copy and its original would both write to, for as long as both run. The definitions' plan checks the targets of views. */
    void tellCopies() {
        for (RestoredTable copy : facts.plan().tables()) {
            Optional<TableEntry> original = facts.after().catalog().entry(copy.saved().name());
            if (!copy.isPublished() || copy.name().equals(copy.saved().name()) || original.isEmpty()
                    || facts.after().feeding(copy.name()).isEmpty()) {
                continue;
            }
            Optional<QualifiedName> destination = TableArguments.destination(copy.entry());
            if (destination.isPresent() && destination.equals(TableArguments.destination(original.get()))
                    && !facts.after().feeding(original.get().name()).isEmpty()) {
                lines.accept(facts.duplicates(copy.name(), copy.name() + " and " + copy.saved().name()
                        + " are both fed from Kafka, and would both write to " + destination.get(),
                        "Restore that table under another name too"));
            }
            if (copy.entry().kind() == TableKind.ICEBERG && !facts.after().feeding(original.get().name()).isEmpty()) {
                lines.accept(facts.duplicates(copy.name(), copy.name() + " and " + copy.saved().name()
                        + " are both fed from Kafka, and would both write to the same Iceberg table",
                        "Leave that table and its view out of the RESTORE"));
            }
            writerBehind(copy.entry())
                    .filter(writer -> writerBehind(original.get()).filter(writer::sharesMessagesWith).isPresent())
                    .flatMap(writer -> doubledThrough(writer,
                            copy.name() + " and " + copy.saved().name() + " would both write to topic "
                                    + writer.topics(),
                            "Leave the view out of the RESTORE"))
                    .ifPresent(lines);
        }
    }

    private Optional<KafkaFeed> writerBehind(TableEntry table) {
        return table.passesTo().flatMap(facts.after()::named);
    }

    /** Whether the table keeps both copies of a row that is inserted twice. */
    private static boolean countsRows(TableEntry table) {
        return KafkaFeeds.isTarget(table) && table.kind() != TableKind.KAFKA && !setsKeys(table);
    }

    private static boolean setsKeys(TableEntry table) {
        return table.kind() == TableKind.SET || table.kind().has(TableKind.Feature.PRIMARY_KEY);
    }
}

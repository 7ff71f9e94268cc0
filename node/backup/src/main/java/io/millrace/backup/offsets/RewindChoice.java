package io.millrace.backup.offsets;

import static io.millrace.backup.offsets.OffsetCase.info;
import static io.millrace.backup.offsets.OffsetCase.list;
import static io.millrace.backup.offsets.OffsetCase.notice;
import static io.millrace.backup.offsets.OffsetCase.refusal;

import io.millrace.backup.format.BackupTable;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.TopicList;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which groups go back, and what the user must know of tables whose feed has changed since the backup. Pure; one use. */
final class RewindChoice {
    private final OffsetCase facts;
    private final Consumer<PlanLine> lines;

    RewindChoice(OffsetCase facts, Consumer<PlanLine> lines) {
        this.facts = facts;
        this.lines = lines;
    }

    /** The rewinds, regardless of {@code restore_kafka_offsets}. */
    List<Rewind> choose() {
        facts.plan().tables().forEach(table -> facts.filled(table.name()).ifPresent(this::tellLostFeeds));
        facts.plan().tables().forEach(table -> facts.filled(table.name()).ifPresent(this::tellUnsureOffsets));
        List<Rewind> rewinds = new ArrayList<>();
        for (KafkaFeed table : facts.after().all()) {
            Collection<KafkaFeed> sources = sourcesOf(table);
            sources.forEach(source -> rewinds.addAll(pairGroups(table, source)));
            if (sources.isEmpty()) {
                tellUnmoved(table);
            } else {
                tellChanges(table, sources);
            }
        }
        return rewinds;
    }

    /** The Kafka tables of the backup whose positions it needs. */
    private Collection<KafkaFeed> sourcesOf(KafkaFeed table) {
        Map<QualifiedName, KafkaFeed> sources = new LinkedHashMap<>();
        for (TableEntry target : facts.after().targetsOf(table)) {
            facts.filled(target.name())
                    .ifPresent(restored -> sourcesFor(table, restored).forEach(each -> sources.put(each.name(), each)));
        }
        if (sources.isEmpty() && !facts.isStructureOnly() && facts.staged(table.name()).isPresent()
                && !(facts.hasPositions(table, _ -> true) && hasOtherTargets(table))) {
            return facts.saved()
                    .named(facts.savedName(table.name()))
                    .filter(own -> !facts.ledgersOf(own).isEmpty() || !facts.saved().viewsOf(own.name()).isEmpty())
                    .filter(own -> facts.topicsOf(own).overlaps(table.topics()))
                    .stream()
                    .toList();
        }
        return sources.values();
    }

    private List<KafkaFeed> sourcesFor(KafkaFeed table, RestoredTable target) {
        if (!table.fault().isEmpty()) {
            lines.accept(facts.settings().restoresKafkaOffsets()
                    ? refusal(table.name(),
                            table.name() + " feeds " + target.name() + ", but its position cannot be set: "
                                    + table.fault() + ". Repair its definition, or set restore_kafka_offsets = 0")
                    : notice(table.name(), "The position of " + table.name() + " is not known: " + table.fault()));
            return List.of();
        }
        List<KafkaFeed> fed = facts.saved()
                .feeding(target.saved().name())
                .stream()
                .filter(each -> facts.topicsOf(each).overlaps(table.topics()))
                .toList();
        List<KafkaFeed> same = fed.stream().filter(each -> each.name().equals(facts.savedName(table.name()))).toList();
        // A Kafka table of the backup that still exists is rewound itself; this table is then a new one beside it.
        List<KafkaFeed> sources = !same.isEmpty() ? same
                : fed.stream().filter(each -> !stillFeeds(each, target) || sharesGroup(each, table)).toList();
        if (target.action() == RestoredTable.Action.ADD) {
            return sources;
        }
        if (facts.hasPositions(table,
                topic -> sources.stream().noneMatch(each -> facts.topicsOf(each).covers(topic)))) {
            lines.accept(notice(target.name(), table.name() + " has read topics that did not feed " + target.name()
                    + " through it at the time of the backup. Their positions stay, so the restored table lacks those"
                    + " messages. SYSTEM SEEK reads them again"));
        }
        return sources;
    }

    private boolean stillFeeds(KafkaFeed inBackup, RestoredTable target) {
        return facts.after()
                .feeding(target.name())
                .stream()
                .anyMatch(each -> facts.savedName(each.name()).equals(inBackup.name()));
    }

    private static boolean sharesGroup(KafkaFeed one, KafkaFeed other) {
        return !Collections.disjoint(one.groupNames(), other.groupNames());
    }

    private boolean hasOtherTargets(KafkaFeed table) {
        return table.groupNames()
                .stream()
                .flatMap(group -> facts.after().inGroup(group).stream())
                .filter(each -> each.topics().overlaps(table.topics()))
                .flatMap(each -> facts.after().targetsOf(each).stream())
                .anyMatch(target -> !facts.startsAnew(target));
    }

    private List<Rewind> pairGroups(KafkaFeed table, KafkaFeed source) {
        TopicList topics = table.topics().sharedWith(facts.topicsOf(source));
        Set<String> saved = facts.ledgersOf(source)
                .stream()
                .map(each -> each.key().group())
                .collect(Collectors.toCollection(TreeSet::new));
        if (table.groupNames().size() <= 1 && source.groupNames().size() <= 1 && saved.size() <= 1) {
            return table.groupNames()
                    .stream()
                    .map(group -> new Rewind(table, group, source, saved.stream().findFirst().orElse(group), topics))
                    .toList();
        }
        List<Rewind> byShard = facts.backup()
                .shardNames()
                .stream()
                .filter(source.groups()::containsKey)
                .flatMap(shard -> Stream.ofNullable(table.groups().get(facts.plan().shardOf(shard)))
                        .map(group -> new Rewind(table, group, source,
                                Objects.requireNonNull(source.groups().get(shard)), topics)))
                .toList();
        boolean isOneToOne = source.groupNames().containsAll(saved)
                && Stream.of(table.groupNames().size(), source.groupNames().size(),
                        byShard.stream().map(Rewind::group).collect(Collectors.toSet()).size())
                        .allMatch(count -> count == byShard.size());
        if (isOneToOne) {
            return byShard;
        }
        String text = table.name() + " has the consumer groups " + list(table.groupNames())
                + ", which cannot be paired shard by shard with those of the backup, " + list(saved);
        lines.accept(facts.settings().restoresKafkaOffsets()
                ? refusal(table.name(), text + ". Restore into as many shards as the backup has, or set"
                        + " restore_kafka_offsets = 0 and choose the positions with SYSTEM SEEK")
                : OffsetCase.repeats(table.name(), text + ". So messages may be missing or doubled"));
        return List.of();
    }

    private void tellLostFeeds(RestoredTable table) {
        List<QualifiedName> lost = facts.saved()
                .feeding(table.saved().name())
                .stream()
                .filter(old -> facts.after()
                        .feeding(table.name())
                        .stream()
                        .noneMatch(now -> !now.fault().isEmpty() || now.topics().overlaps(facts.topicsOf(old))))
                .map(KafkaFeed::name)
                .toList();
        if (lost.isEmpty()) {
            return;
        }
        String text = table.name() + " gets the rows that " + list(lost) + " had written at the time of the backup."
                + " Nothing feeds it from those topics now, so it gets no later messages, and no position moves for it";
        lines.accept(table.name().equals(table.saved().name()) ? notice(table.name(), text) : info(table.name(), text));
    }

    /** As after a BACKUP in rescue mode by a node without a journal. */
    private void tellUnsureOffsets(RestoredTable table) {
        BackupTable saved = facts.backup().table(table.saved().uuid());
        if (!saved.mayRepeat() || saved.rowCount() == 0 || facts.after().feeding(table.name()).isEmpty()) {
            return;
        }
        String text = "The backup lacks offsets for some rows of " + facts.after().visibleName(table.result())
                + ", so their messages may be read again, and be in the table twice";
        lines.accept(facts.settings().restoresKafkaOffsets()
                ? facts.duplicates(table.name(), text,
                        "To leave the positions alone, set restore_kafka_offsets = 0. To choose them, restore the table while no view feeds it, and use SYSTEM SEEK")
                : OffsetCase.repeats(table.name(), text + ". SYSTEM SEEK sets the positions"));
    }

    private void tellUnmoved(KafkaFeed table) {
        List<TableEntry> reached = facts.after().reachedFrom(table);
        boolean isNew = Stream.concat(Stream.of(table.table()), reached.stream().filter(each -> each.kind().isView()))
                .anyMatch(each -> facts.staged(each.name()).isPresent());
        if (isNew && !reached.isEmpty() && !table.groups().isEmpty()) {
            lines.accept(notice(table.name(), "No position of " + table.name() + " is restored, because "
                    + (facts.isStructureOnly() ? "structure_only is set"
                            : "no table that it fed gets rows from the backup")
                    + ". It goes on where its group " + list(table.groupNames()) + " stands, or else "
                    + table.start()));
        }
    }

    /** The messages that are read again pass today's definitions. */
    private void tellChanges(KafkaFeed table, Collection<KafkaFeed> sources) {
        if (!facts.settings().restoresKafkaOffsets()) {
            return;
        }
        List<TableEntry> added = new ArrayList<>();
        List<TableEntry> changed = new ArrayList<>();
        Stream.concat(Stream.of(table.table()), facts.after().reachedFrom(table).stream().filter(this::leadsToRestored))
                .filter(each -> facts.staged(each.name()).isEmpty())
                .forEach(each -> facts.saved().catalog().entry(each.name()).ifPresentOrElse(old -> {
                    if (!isSame(old, each)
                            && facts.plan().ofSaved(old.uuid()).filter(RestoredTable::isSame).isEmpty()) {
                        changed.add(each);
                    }
                }, () -> added.add(each)));
        if (changed.contains(table.table()) && MirrorTables.isQueue(table.table())
                && hasFollowed(facts.saved().catalog().entry(table.name()).orElseThrow(), table.table())) {
            lines.accept(refusal(table.name(),
                    "Since the backup, the mirror has followed a TRUNCATE, a snapshot or a schema change"
                            + " of its source, which it would not follow again. Restore " + table.name() + " too"));
        }
        if (!added.isEmpty()) {
            lines.accept(notice(table.name(),
                    "Added since the backup: " + facts.names(added) + ". They get the messages of "
                            + list(sources.stream().map(KafkaFeed::name).toList())
                            + " from the backup's positions on"));
        }
        if (!changed.isEmpty()) {
            lines.accept(notice(table.name(), "Changed since the backup: " + facts.names(changed)
                    + ". The messages after the backup's positions are read by the present definitions"));
        }
    }

    private static boolean hasFollowed(TableEntry old, TableEntry now) {
        return !old.elements().equals(now.elements())
                || MirrorTables.isQueue(old) != MirrorTables.isQueue(now)
                || (MirrorTables.isQueue(old)
                        && !MirrorTables.historyOf(old).hasFollowedAs(MirrorTables.historyOf(now)));
    }

    private boolean leadsToRestored(TableEntry view) {
        return view.kind().isView()
                && facts.after().walk(List.of(view)).stream().anyMatch(each -> facts.filled(each.name()).isPresent());
    }

    private static boolean isSame(TableEntry old, TableEntry now) {
        // The name of a hidden table has the UUID of its view, which every RESTORE changes.
        boolean isSameTarget = old.innerTable().isPresent() ? now.innerTable().isPresent()
                : old.target().equals(now.target());
        return old.query().equals(now.query()) && isSameTarget
                && old.storage().equals(now.storage()) && old.elements().equals(now.elements());
    }
}

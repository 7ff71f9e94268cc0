package io.millrace.backup.plan;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Renaming;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.file.FileTable;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports where restored definitions reach beyond what is restored with them. Pure. */
record ReferenceLines(Catalog saved, Catalog after, Set<QualifiedName> restored, RestoreSettings settings) {
    private static final String KIND = "reference";

    List<PlanLine> of(List<RestoredTable> tables) {
        List<PlanLine> lines = new ArrayList<>();
        tables.stream().filter(RestoredTable::isPublished).forEach(table -> lines.addAll(ofNew(table)));
        Set<QualifiedName> changed = tables.stream()
                .filter(RestoredTable::isStaged)
                .map(RestoredTable::name)
                .collect(Collectors.toSet());
        after.tables()
                .filter(each -> each.kind() == TableKind.DICTIONARY && !each.isDetached()
                        && !changed.contains(each.name()))
                .filter(each -> !Collections.disjoint(Renaming.namedBy(each), changed))
                .forEach(each -> lines.add(PlanLine.notice(KIND, each.name(), "Dictionary " + each.name()
                        + " may keep the rows that it has loaded. To read the restored ones, run SYSTEM RELOAD DICTIONARY on each node")));
        return lines;
    }

    private List<PlanLine> ofNew(RestoredTable table) {
        TableEntry entry = table.entry();
        List<PlanLine> lines = new ArrayList<>();
        Optional<QualifiedName> source = ViewSources.of(entry);
        for (QualifiedName name : Renaming.namedBy(entry)) {
            if (after.entry(name).isEmpty() && isTable(name)) {
                lines.add(missing(entry, name, source));
            }
        }
        boolean isRenamed = !entry.name().equals(table.saved().name());
        boolean readsOriginal = source.equals(ViewSources.of(table.saved()));
        Optional<QualifiedName> destination = entry.passesTo().filter(name -> after.entry(name).isPresent());
        if (destination.isPresent() && destination.equals(table.saved().passesTo())
                && (isRenamed || !readsOriginal)) {
            lines.add(writesToOriginal(table, destination.get()));
        } else if (isRenamed && readsOriginal && source.flatMap(after::entry).isPresent()) {
            lines.add(PlanLine.notice(KIND, entry.name(), "View " + entry.name() + " reads " + source.orElseThrow()
                    + ", as the original does, so it gets each new row of that table"));
        }
        if (isRenamed && FileTable.namesPath(entry.storage())) {
            lines.add(PlanLine.notice(KIND, entry.name(),
                    "Table " + entry.name() + " reads and writes the same file as " + table.saved().name()));
        }
        if (isRenamed && entry.kind() == TableKind.ICEBERG) {
            lines.add(PlanLine.notice(KIND, entry.name(),
                    "Table " + entry.name() + " writes to the same Iceberg table as " + table.saved().name()));
        }
        if (isRenamed && entry.kind() == TableKind.REDIS) {
            lines.add(PlanLine.notice(KIND, entry.name(),
                    "Table " + entry.name() + " reads and writes the same keys in Redis as " + table.saved().name()));
        }
        if (isRenamed && entry.kind() == TableKind.MATERIALIZED_VIEW
                && destination.flatMap(after::entry).filter(target -> target.kind() == TableKind.KAFKA).isPresent()) {
            lines.add(
                    PlanLine.repeats(KIND, entry.name(),
                            "View " + entry.name() + " sends its rows to the same topic as "
                                    + table.saved().name() + ". While both run, the topic gets them twice"));
        }
        return lines;
    }

    /** Not a system table, nor the beginning of a column's name. */
    private boolean isTable(QualifiedName name) {
        String database = Objects.requireNonNull(name.database());
        return !database.equals("system")
                && (after.database(database).isPresent() || saved.database(database).isPresent());
    }

    private PlanLine missing(TableEntry entry, QualifiedName name, Optional<QualifiedName> source) {
        boolean stopsInserts = !entry.isDetached() && entry.target().equals(Optional.of(name))
                && source.filter(each -> after.entry(each).isPresent() && !restored.contains(each)).isPresent();
        return stopsInserts
                ? PlanLine.refusal(KIND, entry.name(), ErrorCode.CANNOT_RESTORE_TABLE,
                        "View " + entry.name() + " writes to " + name + ", which does not exist, so every insert into "
                                + source.orElseThrow() + " would fail. Restore that table too, or create it first")
                : PlanLine.notice(KIND, entry.name(), entry.name() + " needs " + name
                        + ", which does not exist and is not restored. It does not work until that table is there");
    }

    private PlanLine writesToOriginal(RestoredTable table, QualifiedName destination) {
        String text = table.name() + " writes to " + destination + ", as " + table.saved().name()
                + " does in the backup, because that table is not restored under another name";
        boolean doubles = table.entry().kind() == TableKind.MATERIALIZED_VIEW && !table.entry().isDetached()
                && !table.name().equals(table.saved().name())
                && after.attached(table.saved().name())
                        .flatMap(TableEntry::target)
                        .equals(Optional.of(destination));
        return doubles && !settings.allowsDuplicates()
                ? PlanLine.refusal(KIND, table.name(), ErrorCode.CANNOT_RESTORE_TABLE, text
                        + ". With both views it would get rows twice. Restore it too, with AS, or set allow_duplicates = 1")
                : doubles ? PlanLine.repeats(KIND, table.name(), text + ". With both views it gets rows twice")
                        : PlanLine.notice(KIND, table.name(), text);
    }
}

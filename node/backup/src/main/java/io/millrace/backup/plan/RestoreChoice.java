package io.millrace.backup.plan;

import io.millrace.backup.format.SavedSystemTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the elements of a statement take from a backup. Pure.
 *
 * @param tables without the hidden tables of views
 * @param databases the new name of each that is restored as a whole
 */
record RestoreChoice(List<Chosen> tables, Map<String, String> databases, Set<SavedSystemTable> systemTables) {

    /** @param partitions ids; empty for all. A backup of some partitions is never taken for the whole table */
    record Chosen(TableEntry saved, QualifiedName name, Optional<Set<String>> partitions) {}

    /** @throws UserException the backup lacks something that is named, or the elements contradict each other */
    static RestoreChoice of(List<BackupElement> elements, RestoreSource source, Principal author) {
        Catalog saved = source.catalog();
        Map<QualifiedName, Chosen> tables = new LinkedHashMap<>();
        Map<String, String> databases = new TreeMap<>();
        for (BackupElement element : elements) {
            switch (element) {
                case BackupElement.Table table -> {
                    if (SavedSystemTable.named(table.name()).isEmpty()) {
                        tables.merge(table.name(), chosen(table, source, author), RestoreChoice::both);
                    }
                    continue;
                }
                case BackupElement.Database database -> {
                    if (saved.database(database.name()).isEmpty()) {
                        throw new UserException(ErrorCode.BACKUP_ENTRY_NOT_FOUND, "Database " + database.name()
                                + " is not in the backup, which has "
                                + saved.databases().keySet().stream().filter(author::maySee).toList());
                    }
                    databases.put(database.name(), database.newName());
                }
                case BackupElement.All all -> saved.databases()
                        .keySet()
                        .stream()
                        .filter(name -> !all.exceptDatabases().contains(name))
                        .forEach(name -> databases.put(name, name));
            }
            saved.outerTables()
                    .forEach(table -> element.newNameOf(table.name())
                            .ifPresent(name -> tables.merge(table.name(),
                                    new Chosen(table, name, source.partitions(stored(table, saved))),
                                    RestoreChoice::both)));
        }
        for (Chosen table : List.copyOf(tables.values())) {
            KafkaKeyTables.of(table.saved(), saved)
                    .ifPresent(keys -> tables.put(keys.name(),
                            new Chosen(keys, KafkaKeyTables.nameOf(table.name()), source.partitions(keys))));
        }
        requireDistinct(tables);
        return new RestoreChoice(List.copyOf(tables.values()), databases, SavedSystemTable.takenBy(elements));
    }

    boolean hasFunctions() {
        return systemTables.contains(SavedSystemTable.FUNCTIONS);
    }

    boolean hasCollections() {
        return systemTables.contains(SavedSystemTable.NAMED_COLLECTIONS);
    }

    private static Chosen chosen(BackupElement.Table element, RestoreSource source, Principal author) {
        Catalog saved = source.catalog();
        TableEntry table = saved.entry(element.name())
                .orElseThrow(() -> new UserException(ErrorCode.BACKUP_ENTRY_NOT_FOUND,
                        "Table " + element.name() + " is not in the backup"
                                + NearestNames.of(element.name().toString(),
                                        saved.tables()
                                                .filter(each -> author.maySee(each.database(), each.name().name()))
                                                .map(each -> each.name().toString())
                                                .toList())
                                        .stream()
                                        .findFirst()
                                        .map(near -> ". Maybe you meant " + near)
                                        .orElse("")));
        TableEntry stored = stored(table, saved);
        Chosen all = new Chosen(table, element.newName(), source.partitions(stored));
        if (element.partitions().isEmpty()) {
            return all;
        }
        if (!stored.kind().has(TableKind.Feature.PARTS)) {
            throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE,
                    "Table " + table.name() + " has no partitions: its engine is " + stored.engineName());
        }
        List<Optional<String>> ids = element.partitions()
                .stream()
                .map(each -> source.partitionId(stored, each))
                .toList();
        return ids.contains(Optional.<String> empty()) ? all
                : new Chosen(table, element.newName(),
                        Optional.of(ids.stream().flatMap(Optional::stream).collect(Collectors.toSet())));
    }

    private static TableEntry stored(TableEntry table, Catalog saved) {
        return table.innerTable().flatMap(saved::entry).orElse(table);
    }

    private static Chosen both(Chosen one, Chosen other) {
        if (!one.name().equals(other.name())) {
            throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE, "Table " + one.saved().name()
                    + " would be restored both as " + one.name() + " and as " + other.name() + ". Use two statements");
        }
        return new Chosen(one.saved(), one.name(), one.partitions()
                .flatMap(first -> other.partitions()
                        .map(second -> Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet()))));
    }

    private static void requireDistinct(Map<QualifiedName, Chosen> tables) {
        Map<QualifiedName, Chosen> byNewName = new HashMap<>();
        for (Chosen table : tables.values()) {
            Chosen other = byNewName.put(table.name(), table);
            if (other != null) {
                throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE, "Tables " + other.saved().name() + " and "
                        + table.saved().name() + " would both be restored as " + table.name());
            }
            table.saved().innerTable().filter(tables::containsKey).ifPresent(inner -> {
                throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE, "Table " + inner + " comes with its view "
                        + table.saved().name() + ". Name only one of them");
            });
        }
    }
}

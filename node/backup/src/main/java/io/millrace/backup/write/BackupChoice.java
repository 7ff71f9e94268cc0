package io.millrace.backup.write;

import io.millrace.backup.format.BackupDefinitions;
import io.millrace.backup.format.SavedSystemTable;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DatabaseEntry;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.Renaming;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the elements of a BACKUP take from a catalog. Pure.
 *
 * @param tables     by their present names, with the inner tables of views
 * @param databases  the new name of each that is saved as a whole
 * @param notices    what is left out
 */
record BackupChoice(Catalog catalog, Map<QualifiedName, Chosen> tables, Map<String, String> databases,
        Set<SavedSystemTable> systemTables, List<String> notices) {
    private static final String SYSTEM = "system";

    /** @param partitions empty for all */
    record Chosen(TableEntry entry, QualifiedName newName, List<PartitionChoice> partitions) {}

    /** @throws UserException something that is named does not exist, or the elements contradict each other */
    static BackupChoice of(List<BackupElement> elements, Catalog catalog) {
        Map<QualifiedName, Chosen> tables = new LinkedHashMap<>();
        Map<String, String> databases = new TreeMap<>();
        List<String> notices = new ArrayList<>();
        for (BackupElement element : elements) {
            switch (element) {
                case BackupElement.Table table -> {
                    if (SavedSystemTable.named(table.name()).isEmpty()) {
                        add(new Chosen(require(table.name(), catalog), table.newName(), table.partitions()), catalog,
                                tables);
                    }
                    continue;
                }
                case BackupElement.Database database -> {
                    if (!database.name().equals(SYSTEM) || catalog.database(SYSTEM).isPresent()) {
                        databases.put(catalog.requireDatabase(database.name()).name(), database.newName());
                    }
                }
                case BackupElement.All all -> catalog.databases()
                        .keySet()
                        .stream()
                        .filter(name -> !all.exceptDatabases().contains(name))
                        .forEach(name -> databases.put(name, name));
            }
            catalog.outerTables()
                    .forEach(table -> element.newNameOf(table.name())
                            .ifPresent(
                                    name -> whyLeftOut(table, catalog).ifPresentOrElse(
                                            why -> notices.add("Table " + table.name() + " is not saved: " + why),
                                            () -> add(new Chosen(table, name, List.of()), catalog, tables))));
        }
        // A restore could not finish the job, and nothing would tell that rows are missing.
        FillingViews.incomplete(catalog).forEach((name, view) -> {
            if (tables.containsKey(name) && !view.innerTable().equals(Optional.of(name))) {
                throw FillingViews.refusal(name, view);
            }
        });
        // Its view is detached meanwhile, and would not be saved.
        MirrorTables.all(catalog)
                .filter(mirror -> mirror.view().isDetached() && tables.containsKey(mirror.queue().name())
                        && mirror.history().isHeld())
                .forEach(mirror -> {
                    throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                            "Mirror " + mirror.target().name()
                                    + " is changing its columns. Try again when system.mirrors shows it as running");
                });
        return new BackupChoice(catalog, tables, databases, SavedSystemTable.takenBy(elements),
                notices);
    }

    boolean hasFunctions() {
        return systemTables.contains(SavedSystemTable.FUNCTIONS);
    }

    boolean hasCollections() {
        return systemTables.contains(SavedSystemTable.NAMED_COLLECTIONS);
    }

    private static TableEntry require(QualifiedName name, Catalog catalog) {
        if (SYSTEM.equals(name.database()) && catalog.entry(name).isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Table " + name + " was not found. Of the database system, a backup takes"
                            + " functions, named_collections, users, roles, row_policies, settings_profiles, quotas, and the tables of dead letters if they exist");
        }
        return catalog.require(name);
    }

    private static Optional<String> whyLeftOut(TableEntry table, Catalog catalog) {
        if (table.unread() != null) {
            return Optional.of("this version does not understand its definition");
        }
        return table.isDetached()
                || table.innerTable().flatMap(catalog::entry).filter(TableEntry::isDetached).isPresent()
                        ? Optional.of("it is detached")
                        : Optional.empty();
    }

    private static void add(Chosen chosen, Catalog catalog, Map<QualifiedName, Chosen> tables) {
        TableEntry table = chosen.entry();
        Optional<TableEntry> inner = table.innerTable().flatMap(catalog::entry);
        if (inner.isPresent()) {
            add(new Chosen(inner.get(), QualifiedName.of(databaseOf(chosen.newName()), inner.get().name().name()),
                    chosen.partitions()),
                    catalog, tables);
        } else if (!chosen.partitions().isEmpty() && !table.kind().has(TableKind.Feature.PARTS)) {
            throw new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                    "Table " + table.name() + " has no partitions: its engine is " + table.engineName());
        }
        KafkaKeyTables.of(table, catalog)
                .ifPresent(keys -> add(new Chosen(keys, KafkaKeyTables.nameOf(chosen.newName()), List.of()), catalog,
                        tables));
        tables.merge(table.name(), inner.isPresent() ? new Chosen(table, chosen.newName(), List.of()) : chosen,
                BackupChoice::both);
    }

    private static Chosen both(Chosen one, Chosen other) {
        if (!one.newName().equals(other.newName())) {
            throw new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                    "Table " + one.entry().name() + " would be saved both as " + one.newName() + " and as "
                            + other.newName());
        }
        return new Chosen(one.entry(), one.newName(),
                one.partitions().isEmpty() || other.partitions().isEmpty() ? List.of()
                        : Stream.concat(one.partitions().stream(), other.partitions().stream()).toList());
    }

    Set<UUID> uuids() {
        return tables.values().stream().map(chosen -> chosen.entry().uuid()).collect(Collectors.toSet());
    }

    /** For people: the chosen tables whose rows will not be in the backup. */
    List<String> rowsLeftOut() {
        List<String> lines = new ArrayList<>();
        for (Chosen chosen : tables.values()) {
            TableEntry table = chosen.entry();
            if (Set.of(TableKind.MEMORY, TableKind.FILE, TableKind.REDIS).contains(table.kind())) {
                lines.add("The rows of the " + table.engineName() + " table " + table.name()
                        + " are not saved, only its definition");
            }
            if (table.kind() == TableKind.ICEBERG) {
                lines.add(
                        "Of Iceberg table " + table.name() + ", only the rows that are not in its lake yet are saved");
            }
            table.passesTo()
                    .filter(other -> !tables.containsKey(other))
                    .ifPresent(
                            other -> lines.add("The rows of " + table.name() + " are in " + other
                                    + ", which is not in this backup"));
        }
        return lines;
    }

    /** Under their new names, with their secrets. */
    BackupDefinitions definitions() {
        return new BackupDefinitions(part(tables.keySet()).with(access()), part(withFeeders()));
    }

    private Directory access() {
        Set<AccessKind> kinds = SavedSystemTable.kindsOf(systemTables);
        return Directory.EMPTY.plus(catalog.directory().entities().filter(entity -> kinds.contains(entity.kind())));
    }

    private Set<QualifiedName> withFeeders() {
        Map<QualifiedName, List<QualifiedName>> upstream = new HashMap<>();
        catalog.tables().forEach(table -> {
            table.passesTo()
                    .ifPresent(to -> upstream.computeIfAbsent(to, _ -> new ArrayList<>()).add(table.name()));
            ViewSources.of(table)
                    .ifPresent(from -> upstream.computeIfAbsent(table.name(), _ -> new ArrayList<>()).add(from));
        });
        Set<QualifiedName> found = new LinkedHashSet<>(tables.keySet());
        for (Deque<QualifiedName> next = new ArrayDeque<>(found); !next.isEmpty();) {
            upstream.getOrDefault(next.poll(), List.of()).stream().filter(found::add).forEach(next::add);
        }
        return found;
    }

    private Catalog part(Set<QualifiedName> names) {
        Map<String, Map<String, TableEntry>> byDatabase = new TreeMap<>();
        databases.values().forEach(name -> byDatabase.put(name, new TreeMap<>()));
        Map<String, NamedCollection> collections = new TreeMap<>(hasCollections() ? catalog.collections() : Map.of());
        UnaryOperator<TableEntry> renaming = renaming();
        names.stream()
                .flatMap(name -> catalog.entry(name).stream())
                .filter(table -> table.unread() == null)
                .map(renaming)
                .forEach(table -> {
                    if (byDatabase.computeIfAbsent(table.database(), _ -> new TreeMap<>())
                            .put(table.name().name(), table) != null) {
                        throw new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                                "Two tables would be called " + table.name()
                                        + " in the backup. Choose another name after AS");
                    }
                    table.engine()
                            .flatMap(CollectionArguments::name)
                            .map(catalog.collections()::get)
                            .ifPresent(used -> collections.put(used.name(), used));
                });
        Map<String, DatabaseEntry> entries = new TreeMap<>();
        byDatabase.forEach((name, its) -> entries.put(name, new DatabaseEntry(name,
                catalog.database(name)
                        .map(DatabaseEntry::uuid)
                        .orElse(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))),
                its)));
        return new Catalog(entries, catalog.ddlIndex(), catalog.formatLevel(), List.of(), collections,
                hasFunctions() ? catalog.functions() : UserFunctions.NONE);
    }

    private UnaryOperator<TableEntry> renaming() {
        if (tables.values().stream().allMatch(chosen -> chosen.newName().equals(chosen.entry().name()))) {
            return table -> table;
        }
        return new Renaming(name -> Optional.ofNullable(tables.get(name)).map(Chosen::newName).orElse(name),
                name -> databases.getOrDefault(name, name))::apply;
    }

    private static String databaseOf(QualifiedName name) {
        return Objects.requireNonNull(name.database());
    }
}

package io.millrace.backup.write;

import io.millrace.backup.format.BackupDefinitions;
import io.millrace.backup.format.SavedSystemTable;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DatabaseEntry;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a BACKUP needs of its author. The author can read the backup's files, so they must hold nothing that the author may not see.
 * Pure.
 */
public record BackupNeeds(Principal author, boolean isStructureOnly) {
    /**
     * Comes before the question whether the tables exist.
     *
     * @param elements each name with its database
     * @throws UserException ACCESS_DENIED (497)
     */
    public void check(List<BackupElement> elements, Catalog catalog) {
        for (BackupElement element : elements) {
            Stream<QualifiedName> taken = catalog.outerTables()
                    .map(TableEntry::name)
                    .filter(name -> element.newNameOf(name).isPresent());
            switch (element) {
                case BackupElement.Table table -> {
                    if (SavedSystemTable.named(table.name()).isEmpty()) {
                        checkTable(table.name(), catalog);
                    }
                }
                case BackupElement.Database database -> checkAll(GrantTarget.database(database.name()), taken, catalog);
                case BackupElement.All all -> {
                    if (catalog.databases()
                            .keySet()
                            .stream()
                            .anyMatch(name -> !all.exceptDatabases().contains(name) && !author.maySee(name))) {
                        throw author.denial(Need.global(Privilege.BACKUP).text());
                    }
                    checkAll(GrantTarget.ALL, taken, catalog);
                }
            }
            checkSystemTables(element);
        }
    }

    private void checkAll(GrantTarget whole, Stream<QualifiedName> tables, Catalog catalog) {
        String grant = new Need(Privilege.BACKUP, whole).text();
        if (!author.rights().grants().hasAnyIn(Privilege.BACKUP, whole)) {
            throw author.denial(grant);
        }
        tables.forEach(name -> {
            if (!author.maySee(Objects.requireNonNull(name.database()), name.name())) {
                throw author.denial(grant);
            }
            checkTable(name, catalog);
        });
    }

    /** The rights on a view count for its inner table, and those on the owners of a key table count for that. */
    private void checkTable(QualifiedName name, Catalog catalog) {
        String database = Objects.requireNonNull(name.database());
        author.require(new Need(Privilege.BACKUP, GrantTarget.table(name)));
        if (isStructureOnly) {
            author.require(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(name)));
        } else {
            author.requireWhole(database, name.name());
            catalog.entry(name)
                    .flatMap(TableEntry::innerTable)
                    .ifPresent(inner -> author.requireUnfiltered(database, inner.name()));
            catalog.entry(name)
                    .flatMap(table -> KafkaKeyTables.of(table, catalog))
                    .filter(keys -> !author.seesAllOf(author.rights().ownership().of(keys.name()).whole()))
                    .ifPresent(_ -> {
                        throw author.denial("SELECT, without a row policy, on all tables that " + name
                                + " fills, whose keys it keeps");
                    });
        }
    }

    private void checkSystemTables(BackupElement element) {
        for (SavedSystemTable table : SavedSystemTable.takenBy(List.of(element))) {
            // BACKUP ALL works for every unrestricted user. A notice tells what it leaves out.
            if (!author.isUnrestricted() || element instanceof BackupElement.Table) {
                table.needsToSave().forEach(author::require);
            }
        }
    }

    boolean maySeeSecrets() {
        return author.may(Need.global(Privilege.DISPLAY_SECRETS_IN_SHOW_AND_SELECT))
                && author.may(Need.global(Privilege.SHOW_NAMED_COLLECTIONS_SECRETS));
    }

    /** Without what came along unasked, and is not the author's to see: tables that feed the saved ones, named collections, and users. */
    BackupDefinitions visible(BackupDefinitions all) {
        Catalog feeders = all.withFeeders()
                .onlyTables(table -> all.catalog().entry(table.name()).isPresent()
                        || author.may(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(table.name()))));
        return new BackupDefinitions(visible(all.catalog(), all.catalog()), visible(feeders, all.catalog()));
    }

    private Catalog visible(Catalog part, Catalog saved) {
        Map<String, DatabaseEntry> databases = new TreeMap<>(part.databases());
        databases.values().removeIf(each -> each.tables().isEmpty() && saved.database(each.name()).isEmpty());
        Map<String, NamedCollection> collections = new TreeMap<>(part.collections());
        collections.values().removeIf(each -> !maySee(each));
        return new Catalog(databases, part.ddlIndex(), part.formatLevel(), List.of(), collections, part.functions())
                .with(maySeeAccess(part) ? part.directory() : Directory.EMPTY);
    }

    private boolean maySeeAccess(Catalog part) {
        return Stream.of(SavedSystemTable.values())
                .filter(table -> table.kind()
                        .filter(kind -> part.directory().all(kind).unordered().findAny().isPresent())
                        .isPresent())
                .flatMap(table -> table.needsToSave().stream())
                .allMatch(author::may);
    }

    private boolean maySee(NamedCollection collection) {
        return Stream.of(Privilege.NAMED_COLLECTION, Privilege.SHOW_NAMED_COLLECTIONS)
                .anyMatch(privilege -> author.may(new Need(privilege, GrantTarget.named(collection.name()))));
    }
}

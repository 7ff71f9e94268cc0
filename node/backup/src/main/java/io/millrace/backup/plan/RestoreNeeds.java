package io.millrace.backup.plan;

import io.millrace.backup.format.GuardedTables;
import io.millrace.backup.format.HiddenSecrets;
import io.millrace.backup.format.SavedSystemTable;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.plan.RestoreChoice.Chosen;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.file.FileTable;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What a RESTORE needs of its author by the names alone. It is asked before anything is planned, since a plan and its refusals reveal
 * facts about the backup and the cluster. Pure. All denials are ACCESS_DENIED (497).
 */
final class RestoreNeeds {
    private final RestoreRequest request;
    private final Principal author;
    private final RestoreSource source;
    private final Catalog present;
    private final boolean hasRows;
    private final GuardedTables guarded;
    /** By UUID, also of the tables that UNDROP can bring back. */
    private final Map<UUID, List<QualifiedName>> presentNames;

    RestoreNeeds(RestoreRequest request, RestoreSource source, Catalog present) {
        this.request = request;
        this.author = request.author();
        this.source = source;
        this.present = present;
        this.hasRows = !request.settings().isStructureOnly() && !source.isStructureOnly();
        this.guarded = new GuardedTables(present.directory());
        this.presentNames = present.storedTables()
                .collect(Collectors.groupingBy(TableEntry::uuid,
                        Collectors.mapping(TableEntry::name, Collectors.toList())));
    }

    /** Comes before the question whether the backup has what they name. */
    void checkElements() {
        // The statement need not name a base: the backup says where it is.
        source.holders()
                .forEach(place -> author.require(Need.source(Privilege.READ,
                        place.engine() == BackupPlace.Engine.S3 ? Privilege.S3 : Privilege.FILE)));
        for (BackupElement element : request.elements()) {
            switch (element) {
                case BackupElement.Table table -> {
                    if (SavedSystemTable.named(table.name()).isEmpty()) {
                        checkOriginal(table.name());
                    }
                }
                case BackupElement.Database database -> {
                    GrantTarget whole = GrantTarget.database(database.name());
                    author.require(new Need(Privilege.SHOW_DATABASES, whole));
                    checkVisible(element, whole);
                }
                case BackupElement.All all -> {
                    if (source.catalog()
                            .databases()
                            .keySet()
                            .stream()
                            .anyMatch(name -> !all.exceptDatabases().contains(name) && !author.maySee(name))) {
                        throw author.denial(Need.global(Privilege.SELECT).text());
                    }
                    checkVisible(element, GrantTarget.ALL);
                }
            }
        }
    }

    /** So that no later denial names a table that the author may not see. */
    private void checkVisible(BackupElement element, GrantTarget whole) {
        if (source.catalog()
                .outerTables()
                .filter(table -> element.newNameOf(table.name()).isPresent())
                .anyMatch(table -> !author.maySee(table.database(), table.name().name()))) {
            throw author.denial(new Need(Privilege.SELECT, whole).text());
        }
    }

    /** Under another name the rows would be open to those whom grants and policies keep from them now. */
    private void checkOriginal(QualifiedName name) {
        if (hasRows) {
            author.requireWhole(Objects.requireNonNull(name.database()), name.name());
        } else {
            author.require(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(name)));
        }
    }

    void check(RestoreChoice choice) {
        choice.databases().values().forEach(this::checkDatabase);
        choice.tables().forEach(this::checkTable);
        if (choice.hasFunctions() && !source.catalog().functions().byName().isEmpty()) {
            requireToWrite(Privilege.CREATE_FUNCTION, Privilege.DROP_FUNCTION);
        }
        if (choice.hasCollections() && !source.catalog().collections().isEmpty()) {
            requireToWrite(Privilege.CREATE_NAMED_COLLECTION, Privilege.DROP_NAMED_COLLECTION);
        }
    }

    private void requireToWrite(Privilege create, Privilege drop) {
        author.require(Need.global(create));
        if (request.settings().replacesExistingTables()) {
            author.require(Need.global(drop));
        }
    }

    private void checkDatabase(String name) {
        if (!author.maySee(name) || present.database(name).isEmpty()) {
            author.require(new Need(Privilege.CREATE_DATABASE, GrantTarget.database(name)));
        }
    }

    /** Even rows for an existing table come through a new one, which has the backup's definition. */
    private void checkTable(Chosen chosen) {
        TableEntry saved = chosen.saved();
        String database = Objects.requireNonNull(chosen.name().database());
        GrantTarget target = GrantTarget.table(chosen.name());
        checkOriginal(saved.name());
        checkRenamed(saved);
        if (FileTable.namesPath(saved.storage())) { // as for CREATE
            author.require(Need.source(Privilege.READ, Privilege.FILE));
            author.require(Need.source(Privilege.WRITE, Privilege.FILE));
        }
        if (hasRows) {
            checkPolicies(saved);
        }
        author.require(new Need(
                byKind(saved, Privilege.CREATE_TABLE, Privilege.CREATE_VIEW, Privilege.CREATE_DICTIONARY), target));
        checkDatabase(database);
        boolean bringsRows = hasRows
                && (StagedRestore.isOpened(saved) || saved.innerTable().isPresent()
                        || saved.kind().has(TableKind.Feature.OUTBOX));
        if (bringsRows) {
            author.require(new Need(Privilege.INSERT, target));
        }
        present.entry(chosen.name()).ifPresent(existing -> {
            // The plan compares the definitions, and counts the rows.
            author.require(new Need(Privilege.SHOW_COLUMNS, target));
            if (bringsRows || request.settings().replacesExistingTables()) {
                author.requireUnfiltered(database, chosen.name().name());
            }
            if (request.settings().replacesExistingTables()) {
                author.require(new Need(
                        byKind(existing, Privilege.DROP_TABLE, Privilege.DROP_VIEW, Privilege.DROP_DICTIONARY),
                        target));
            }
        });
    }

    /** After a RENAME, or a BACKUP with AS, the grants on the name in the backup are not those of the table. */
    private void checkRenamed(TableEntry saved) {
        for (QualifiedName name : presentNames.getOrDefault(saved.uuid(), List.of())) {
            if (!name.equals(saved.name())) {
                if (!author.maySee(Objects.requireNonNull(name.database()), name.name())) {
                    throw author.denial((hasRows ? Privilege.SELECT : Privilege.SHOW_COLUMNS).text() + " ON "
                            + HiddenNames.SOMETHING + ", which the backup calls " + saved.name());
                }
                checkOriginal(name);
            }
        }
    }

    private void checkPolicies(TableEntry saved) {
        saved.innerTable().ifPresent(inner -> author.requireUnfiltered(saved.database(), inner.name()));
        // It is no longer known which rows the policies allowed the author to see.
        Need toLift = new Need(Privilege.DROP_ROW_POLICY, GrantTarget.table(saved.name()));
        if (source.hadPolicies(saved) && !guarded.contains(saved.name()) && !author.isUnrestricted()
                && !author.may(toLift)) {
            throw author
                    .denial(toLift.text() + ": the table had row policies at the time of the backup, and has none now");
        }
    }

    /** Once the table is planned. As with {@code CREATE TABLE … AS other}, the author could use the password for all that it opens. */
    void checkSecrets(RestoredTable table) {
        if (table.isPublished() && !table.isSame() && HiddenSecrets.areIn(table.entry())) {
            author.require(Need.global(Privilege.DISPLAY_SECRETS_IN_SHOW_AND_SELECT));
        }
    }

    private static Privilege byKind(TableEntry entry, Privilege table, Privilege view, Privilege dictionary) {
        return entry.kind().isView() ? view : entry.kind() == TableKind.DICTIONARY ? dictionary : table;
    }
}

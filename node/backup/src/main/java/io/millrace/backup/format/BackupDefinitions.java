package io.millrace.backup.format;

import io.millrace.catalog.definition.Catalog;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Set;

/**
 * The definitions of a backup, with their UUIDs and column ids.
 *
 * @param catalog                   what was saved
 * @param withFeeders               the same, and all that led rows into the saved tables: views, detached ones too, the tables that they
 *                                  read or write through, and the named collections of these
 * @param tablesWithoutSecrets      those of {@code catalog} that have {@code [HIDDEN]} in the place of a password
 * @param collectionsWithoutSecrets those of {@code catalog} whose values are all {@code [HIDDEN]}
 */
public record BackupDefinitions(Catalog catalog, Catalog withFeeders, Set<QualifiedName> tablesWithoutSecrets,
        Set<String> collectionsWithoutSecrets) {
    public BackupDefinitions {
        tablesWithoutSecrets = Set.copyOf(tablesWithoutSecrets);
        collectionsWithoutSecrets = Set.copyOf(collectionsWithoutSecrets);
    }

    /** With all their secrets. */
    public BackupDefinitions(Catalog catalog, Catalog withFeeders) {
        this(catalog, withFeeders, Set.of(), Set.of());
    }

    public boolean lacksSecrets() {
        return !tablesWithoutSecrets.isEmpty() || !collectionsWithoutSecrets.isEmpty();
    }
}

package io.millrace.backup.plan;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DatabaseEntry;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides about all definitions that are no tables: databases, named collections and functions. Used once, by one thread.
 *
 * @param configured the named collections of the configuration
 * @param lines is added to
 */
record RestoredRest(RestoreRequest request, RestoreChoice choice, RestoreSource source, Catalog present,
        Set<String> configured, List<PlanLine> lines) {
    private static final String COLLECTION = "named collection";
    private static final String GROUP = "kafka_group_name";

    /** All that is to be staged. */
    Catalog around(List<RestoredTable> tables) {
        Map<String, Map<String, TableEntry>> byDatabase = new TreeMap<>();
        choice.databases().values().forEach(name -> byDatabase.put(name, new HashMap<>()));
        tables.stream()
                .filter(RestoredTable::isStaged)
                .map(RestoredTable::entry)
                .forEach(table -> byDatabase.computeIfAbsent(table.database(), _ -> new HashMap<>())
                        .put(table.name().name(), table));
        Map<String, DatabaseEntry> databases = new TreeMap<>();
        byDatabase.forEach((name, own) -> {
            tellOfDatabase(name);
            databases.put(name, new DatabaseEntry(name, request.uuidFor("database " + name), own));
        });
        return new Catalog(databases, -1, Catalog.COMPLETE, List.of(), collections(tables), functions());
    }

    private void tellOfDatabase(String name) {
        RestoreSettings.Creation creation = request.settings().createDatabase();
        boolean isBuiltIn = name.equals(Catalog.DEFAULT_DATABASE) || name.equals("system");
        if (present.database(name).isEmpty()) {
            lines.add(creation == RestoreSettings.Creation.MUST_EXIST && !isBuiltIn
                    ? PlanLine.refusal("database", name, ErrorCode.UNKNOWN_DATABASE,
                            "Database " + name + " does not exist, and create_database is 'must-exist'")
                    : PlanLine.info("database", name, "Database " + name + " is created"));
        } else if (creation == RestoreSettings.Creation.CREATE && !isBuiltIn
                && choice.databases().containsValue(name)) {
            lines.add(PlanLine.refusal("database", name, ErrorCode.DATABASE_ALREADY_EXISTS,
                    "Database " + name + " already exists, and create_database is 'create'"));
        }
    }

    /** Unless they are asked for, only those that restored tables need and the cluster lacks. */
    private Map<String, NamedCollection> collections(List<RestoredTable> tables) {
        Set<String> needed = tables.stream()
                .filter(RestoredTable::isPublished)
                .flatMap(table -> table.entry().engine().flatMap(CollectionArguments::name).stream())
                .collect(Collectors.toSet());
        Set<QualifiedName> replaced = tables.stream()
                .filter(RestoredTable::isPublished)
                .map(RestoredTable::name)
                .collect(Collectors.toSet());
        Map<String, NamedCollection> staged = new TreeMap<>();
        source.catalog().collections().forEach((name, saved) -> {
            if ((choice.hasCollections() || needed.contains(name))
                    && isStaged(saved, needed.contains(name), replaced)) {
                staged.put(name, saved);
            }
        });
        return staged;
    }

    private boolean isStaged(NamedCollection saved, boolean isNeeded, Set<QualifiedName> replaced) {
        String name = saved.name();
        NamedCollection old = present.collections().get(name);
        boolean lacksSecrets = source.lacksSecrets(saved);
        if (configured.contains(name)) {
            lines.add(PlanLine.notice(COLLECTION, name,
                    "Named collection " + name + " is not restored: the configuration has it"));
            return false;
        }
        if (old == null && lacksSecrets) {
            String text = "Named collection " + name
                    + " is not restored: the backup lacks its values, or has them under another"
                    + " backups.secret_key";
            lines.add(isNeeded ? PlanLine.refusal(COLLECTION, name, ErrorCode.CANNOT_RESTORE_TABLE,
                    text + ". Restored tables need it, so run CREATE NAMED COLLECTION first")
                    : PlanLine.notice(COLLECTION, name, text));
            return false;
        }
        if (old != null && !old.equals(saved) && (lacksSecrets || !choice.hasCollections())) {
            lines.add(PlanLine.notice(COLLECTION, name, "Named collection " + name + " stays as it is; the backup "
                    + (lacksSecrets ? "lacks its secrets" : "has other values")));
            return false;
        }
        if (!isWritten(COLLECTION, "Named collection", name, old, saved, ErrorCode.NAMED_COLLECTION_ALREADY_EXISTS)) {
            return false;
        }

        if (old != null && !old.text(GROUP).equals(saved.text(GROUP))) {
            present.usersOf(name)
                    .stream()
                    .filter(user -> !replaced.contains(user.name()))
                    .findFirst()
                    .ifPresent(user -> lines.add(PlanLine.refusal(COLLECTION, name, ErrorCode.NAMED_COLLECTION_IS_USED,
                            "Named collection " + name + " has another " + GROUP + " in the backup, so " + user.name()
                                    + " would read all messages again. Drop that table first")));
        }
        return true;
    }

    private UserFunctions functions() {
        Map<String, Expression.Lambda> staged = new TreeMap<>();
        if (choice.hasFunctions()) {
            source.catalog().functions().byName().forEach((name, saved) -> {
                if (isWritten("function", "Function", name, present.functions().byName().get(name), saved,
                        ErrorCode.FUNCTION_ALREADY_EXISTS)) {
                    staged.put(name, saved);
                }
            });
        }
        return new UserFunctions(staged);
    }

    private boolean isWritten(String kind, String title, String name, @Nullable Object old, Object saved,
            ErrorCode ifDifferent) {
        String subject = title + " " + name;
        if (saved.equals(old)) {
            lines.add(PlanLine.info(kind, name, subject + " exists with the same definition, and stays"));
            return false;
        }
        if (old == null || request.settings().replacesExistingTables()) {
            lines.add(PlanLine.info(kind, name, subject + (old == null ? " is created" : " is replaced")));
            return true;
        }
        lines.add(request.settings().allowsDifferentTableDef()
                ? PlanLine.notice(kind, name, subject + " stays, although the backup has another definition")
                : PlanLine.refusal(kind, name, ifDifferent, subject
                        + " exists with another definition than in the backup."
                        + " To keep it, set allow_different_table_def = 1; to replace it, replace_existing_tables = 1"));
        return false;
    }
}

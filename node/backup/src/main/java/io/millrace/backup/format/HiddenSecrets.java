package io.millrace.backup.format;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DatabaseEntry;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Takes from definitions what SHOW CREATE hides. The hashes of passwords stay: they are salted and slow. Pure. */
public final class HiddenSecrets {
    private static final Pattern HIDDEN = Pattern.compile("[HIDDEN]", Pattern.LITERAL);

    private HiddenSecrets() {}

    public static boolean areIn(TableEntry table) {
        return !of(table).equals(table);
    }

    public static BackupDefinitions of(BackupDefinitions whole) {
        Catalog saved = of(whole.catalog());
        return new BackupDefinitions(saved, of(whole.withFeeders()),
                saved.tables()
                        .filter(table -> !table.equals(whole.catalog().entry(table.name()).orElseThrow()))
                        .map(TableEntry::name)
                        .collect(Collectors.toSet()),
                saved.collections().keySet());
    }

    private static Catalog of(Catalog catalog) {
        Map<String, DatabaseEntry> databases = new TreeMap<>(catalog.databases());
        databases.replaceAll((name, database) -> {
            Map<String, TableEntry> tables = new TreeMap<>(database.tables());
            tables.replaceAll((_, table) -> of(table));
            return new DatabaseEntry(name, database.uuid(), tables);
        });
        Map<String, NamedCollection> collections = new TreeMap<>(catalog.collections());
        collections.replaceAll((_, collection) -> collection.hidden());
        return new Catalog(databases, catalog.ddlIndex(), catalog.formatLevel(), List.of(), collections,
                catalog.functions()).with(catalog.directory());
    }

    private static TableEntry of(TableEntry table) {
        String hidden = SecretText.hideInUrls(
                SqlText.format(table.create() instanceof DdlStatement.CreateTable s ? of(s) : table.create()));
        // Hiding also respells the arguments of a collection, so a changed text does not tell that there was a secret.
        if (HIDDEN.matcher(hidden).results().count() == HIDDEN.matcher(SqlText.format(table.create()))
                .results()
                .count()) {
            return table;
        }
        return new TableEntry((DdlStatement) SqlParser.parse(hidden).statement(), table.kind(), table.columns(),
                table.nextColumnId(),
                table.schemaVersion(), table.isDetached(), table.unread());
    }

    private static DdlStatement of(DdlStatement.CreateTable s) {
        DdlStatement.Storage storage = s.storage()
                .withEngine(CollectionArguments.shown(s.storage().engine()))
                .withSettings(s.storage().settings().stream().map(SecretText::shown).toList());
        DdlStatement.CreateTable shown = s.with(s.definition(), storage);
        return s.as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses)
                ? shown.with(new DdlStatement.CreateSource.OfDictionary(SecretText.shown(clauses)))
                : shown;
    }
}

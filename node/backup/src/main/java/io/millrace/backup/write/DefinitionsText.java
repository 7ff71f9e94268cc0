package io.millrace.backup.write;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.system.ShownStatements;
import io.millrace.sql.syntax.SqlText;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The definitions of a backup as SQL for people. Pure. */
final class DefinitionsText {
    private DefinitionsText() {}

    /** @param catalog without secrets */
    static String of(Catalog catalog, Instant time) {
        ShownStatements shown = new ShownStatements(catalog, _ -> List.of());
        return Stream
                .of(catalog.databases()
                        .keySet()
                        .stream()
                        .map(name -> "CREATE DATABASE IF NOT EXISTS " + SqlText.identifier(name)),
                        catalog.collections().values().stream().map(NamedCollection::statement),
                        catalog.functions().byName().keySet().stream().map(catalog.functions()::createStatement),
                        catalog.outerTables()
                                .sorted(Comparator.comparing(table -> table.kind().isView()))
                                .map(shown::text))
                .flatMap(statements -> statements)
                .map(statement -> "\n" + statement + ";\n")
                .collect(Collectors.joining("",
                        "-- The definitions at " + time + ", without secrets. RESTORE does not read this file.\n", ""));
    }
}

package io.millrace.database.table;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.NearestNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The names that a query can use: those of one catalog, and the system tables. */
public record VisibleNames(Catalog catalog, SystemTables systemTables) {
    /** A system table or standard view. A stored table that had the name first keeps it. */
    public Optional<TableSource> builtIn(QualifiedName name) {
        return systemTables.table(name)
                .filter(_ -> SystemTables.DATABASE.equals(name.database()) || catalog.entry(name).isEmpty());
    }

    /** All that {@link #builtIn} finds, by name. */
    public List<TableDefinition> systemTableDefinitions() {
        return systemTables.all()
                .stream()
                .map(TableSource::definition)
                .filter(t -> builtIn(QualifiedName.of(t.database(), t.name())).isPresent())
                .toList();
    }

    List<String> similarTables(String database, String name) {
        return NearestNames.of(name, tableNames(database)).stream().map(near -> database + "." + near).toList();
    }

    List<String> tableNames(String database) {
        Stream<String> known = database.equals(SystemTables.DATABASE)
                ? systemTableDefinitions().stream()
                        .filter(t -> t.database().equals(database))
                        .map(TableDefinition::name)
                : catalog.tables()
                        .filter(t -> t.database().equals(database) && !t.isDetached())
                        .map(t -> t.name().name());
        return known.toList();
    }

    List<String> databaseNames() {
        return Stream.concat(Stream.of(SystemTables.DATABASE), catalog.databases().keySet().stream())
                .distinct()
                .toList();
    }

    boolean databaseExists(String database) {
        return database.equals(SystemTables.DATABASE) || SystemTables.STANDARD_DATABASES.contains(database)
                || catalog.database(database).isPresent();
    }
}

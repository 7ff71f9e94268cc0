package io.millrace.database.table;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The tables against which a statement is checked: those that run on this node, or those of a catalog that exists only in memory. */
public interface CheckedTables extends TableResolver {
    TableServices services();

    /** Returns the named collections of the catalog and of the configuration, by name. */
    Map<String, NamedCollection> collections();

    /** Returns an engine that is not open. */
    TableEngine newEngine(TableEntry entry, TableServices under, TableResolver resolver);

    /** Returns the open engine of a table, whose stored values a check may read. */
    Optional<TableEngine> engine(UUID table);

    /** Returns the CREATE statement of a table as text. Each ALTER asks for those of all views. */
    default String textOf(TableEntry entry) {
        return SqlText.format(entry.create());
    }

    /** Returns a table as this node's shard has it. */
    Optional<TableSource> find(UUID table);
}

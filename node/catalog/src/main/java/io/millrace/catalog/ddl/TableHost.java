package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.TypeName;
import java.util.List;
import java.util.Map;

/** The node as DDL sees it: what makes tables run. Called by the thread {@code ddl} only, but for {@link #check}. */
public interface TableHost {
    /**
     * Looks for what would go wrong, before the statement is logged: settings of an engine, columns of a view. Must depend on
     * catalog and step only.
     *
     * @throws io.millrace.values.error.UserException what is wrong
     */
    void check(Catalog before, CatalogStep step);

    /** The type of an expression over columns, as {@link io.millrace.catalog.definition.ColumnTypes#ofExpression} says. */
    TypeName typeOf(Expression expression, List<DdlStatement.ColumnDefinition> columns);

    /**
     * Makes the node follow a step that has been stored. A failure is the statement's result on this node; the catalog has the
     * step all the same, and what failed is tried again at the next start.
     */
    void follow(CatalogStep step);

    /** The log has no statement that was not followed. Called about once a second while that is so. */
    default void reachedEnd() {}

    /** Makes tables follow a configuration that was read again. A table that cannot stays as it is, and logs that. */
    void followConfiguration();

    /** Whether one table would use the place of the other in ZooKeeper. Any thread. */
    default boolean sharePlace(TableEntry one, TableEntry other) {
        return one.uuid().equals(other.uuid());
    }

    /** Whether a table or view of this checked step writes dead letters. Any thread. */
    default boolean needsDeadLetters(CatalogStep step) {
        return false;
    }

    /** From SQL and from the configuration, by name. Any thread. */
    default Map<String, NamedCollection> collections() {
        return Map.of();
    }
}

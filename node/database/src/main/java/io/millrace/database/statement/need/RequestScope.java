package io.millrace.database.statement.need;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who sends a statement, and what its names mean.
 *
 * @param collections those of the configuration too
 */
public record RequestScope(QueryContext context, Catalog catalog, Supplier<Map<String, NamedCollection>> collections) {
    public Principal principal() {
        return context.principal();
    }

    /** The name with the session's database, if none was written. */
    public QualifiedName full(QualifiedName written) {
        return written.inDatabase(context.currentDatabase());
    }

    public GrantTarget target(QualifiedName table) {
        return GrantTarget.table(full(table));
    }

    /** Finds detached tables too. */
    public Optional<TableEntry> entry(QualifiedName table) {
        return catalog.entry(full(table));
    }

    public boolean may(QualifiedName table, Privilege privilege) {
        return principal().may(new Need(privilege, target(table)));
    }

    public void require(QualifiedName table, Privilege... privileges) {
        require(target(table), privileges);
    }

    /** A denial names all that are missing. */
    public void require(GrantTarget target, Privilege... privileges) {
        List<Privilege> missing = Stream.of(privileges)
                .filter(each -> !principal().may(new Need(each, target)))
                .toList();
        if (!missing.isEmpty()) {
            throw principal().denial(missing.stream()
                    .limit(missing.size() - 1L)
                    .map(each -> each.text() + ", ")
                    .collect(Collectors.joining()) + new Need(missing.getLast(), target).text());
        }
    }

    public void requireColumns(QualifiedName table, Privilege privilege, Collection<String> columns) {
        principal().requireColumns(privilege, databaseOf(table), table.name(), columns);
    }

    public void requireWhole(QualifiedName table) {
        principal().requireWhole(databaseOf(table), table.name());
    }

    public void requireUnfiltered(QualifiedName table) {
        principal().requireUnfiltered(databaseOf(table), table.name());
    }

    String databaseOf(QualifiedName table) {
        return Objects.requireNonNullElse(table.database(), context.currentDatabase());
    }
}

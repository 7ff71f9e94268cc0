package io.millrace.sql.table;

import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The one place where tables, dictionaries and table functions are opened for reading, and so where a principal's rights to them are
 * asked. {@code ArchitectureTest} checks that nobody else asks a {@link TableResolver} for a table. Any thread.
 */
public record TableOpener(TableResolver resolver, Principal principal) {
    /** The table, view or dictionary of a name with its database; empty if there is none. */
    public Optional<TableSource> open(QualifiedName name) {
        String database = Objects.requireNonNull(name.database());
        return resolver.table(database, name.name())
                .map(table -> table.openedFor(principal));
    }

    /** What a table function reads. */
    public <T> T openFunction(Supplier<T> function) {
        return function.get();
    }
}

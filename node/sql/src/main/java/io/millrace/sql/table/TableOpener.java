package io.millrace.sql.table;

import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Objects;
import java.util.Optional;

/**
 * The one place where tables and dictionaries are opened for reading, and so where a principal's right to a table is checked. Its columns
 * and rows are guarded where analysis binds them. {@code ArchitectureTest} checks that nobody else asks a {@link TableResolver} for a
 * table. Any thread.
 */
public record TableOpener(TableResolver resolver, Principal principal) {
    /**
     * The table, view or dictionary of a name with its database; empty if there is none.
     *
     * @throws UserException ACCESS_DENIED (497) unless the principal {@link #mayOpen} it, whether it exists or not
     */
    public Optional<TableSource> open(QualifiedName name) {
        if (!mayOpen(name)) {
            boolean isOfOwner = principal.rights().grants().hasAnyIn(Privilege.SELECT, GrantTarget.table(name));
            throw principal.denial(new Need(Privilege.SELECT, GrantTarget.table(name)).text()
                    + (isOfOwner ? ", and the right to read the tables whose values it has" : ""));
        }
        return find(name);
    }

    /** As {@link #open}, for a caller that has checked another privilege, or that shows nothing of what it finds. */
    public Optional<TableSource> find(QualifiedName name) {
        return resolver.table(Objects.requireNonNull(name.database()), name.name())
                .map(table -> table.openedFor(principal));
    }

    /** Whether it may read some column. */
    public boolean mayOpen(QualifiedName name) {
        return principal.mayAnyIn(Privilege.SELECT, GrantTarget.table(name)) || isOpenToAll(name);
    }

    /** Whether it may read every column and every row. */
    public boolean seesWhole(QualifiedName name) {
        return principal.seesWhole(Objects.requireNonNull(name.database()), name.name());
    }

    /** Looks only into the built-in databases, since the error of a broken table would reveal that it exists. */
    public boolean isOpenToAll(QualifiedName name) {
        String database = Objects.requireNonNull(name.database());
        return (database.equals("system") || database.equalsIgnoreCase("information_schema"))
                && find(name).or(() -> BuiltInTables.system(database, name.name()))
                        .filter(TableSource::isOpenToAll)
                        .isPresent();
    }
}

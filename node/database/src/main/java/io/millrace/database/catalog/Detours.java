package io.millrace.database.catalog;

import io.millrace.sql.syntax.QualifiedName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tables that pass their writes on to another. */
public final class Detours {
    private Detours() {}

    /**
     * The table, and then each that its rows are passed to by a Buffer table, a Distributed table or a view with TO. The hidden table of a
     * view counts as the view.
     *
     * @param table has its database
     */
    public static List<QualifiedName> of(QualifiedName table, Catalog catalog) {
        Set<QualifiedName> reached = new LinkedHashSet<>();
        Optional<QualifiedName> next = Optional.of(table);
        while (next.isPresent() && reached.add(next.get())) {
            next = catalog.entry(next.get()).flatMap(entry -> behind(entry, catalog));
        }
        return List.copyOf(reached);
    }

    private static Optional<QualifiedName> behind(TableEntry table, Catalog catalog) {
        return table.innerTable().isPresent()
                ? table.innerTable().flatMap(catalog::entry).flatMap(TableArguments::destination)
                : table.target().or(() -> TableArguments.destination(table));
    }
}

package io.millrace.catalog.definition;

import io.millrace.sql.syntax.QualifiedName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Tables that pass their writes on to another. */
public final class ForwardingTables {
    private ForwardingTables() {}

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

    /**
     * The columns that an insert writes into each table of {@link #of}. A Buffer or Distributed table passes on all that it stores. So
     * unless it fills the other columns as the table behind it would, its author has chosen their values, and they count too.
     */
    public static Map<QualifiedName, List<String>> columnsWritten(QualifiedName table, List<String> given,
            Catalog catalog) {
        Map<QualifiedName, List<String>> written = new LinkedHashMap<>();
        Set<String> columns = new LinkedHashSet<>(given);
        TableEntry passing = null;
        for (QualifiedName name : of(table, catalog)) {
            TableEntry taking = catalog.entry(name)
                    .map(entry -> entry.innerTable().flatMap(catalog::entry).orElse(entry))
                    .filter(entry -> !entry.kind().isView())
                    .orElse(null);
            if (taking != null) {
                if (passing != null && !fillsAlike(passing, taking)) {
                    passing.columns()
                            .stream()
                            .filter(column -> column.isStored() && taking.column(column.name()).isPresent())
                            .forEach(column -> columns.add(column.name()));
                }
                passing = taking;
            }
            written.put(name, List.copyOf(columns));
        }
        return written;
    }

    private static boolean fillsAlike(TableEntry passing, TableEntry taking) {
        return passing.columns()
                .stream()
                .allMatch(own -> taking.column(own.name())
                        .filter(other -> own.type().equals(other.type())
                                && own.written().defaultKind() == other.written().defaultKind()
                                && Objects.equals(own.written().defaultExpression(),
                                        other.written().defaultExpression()))
                        .isPresent());
    }

    private static Optional<QualifiedName> behind(TableEntry table, Catalog catalog) {
        return table.innerTable().isPresent()
                ? table.innerTable().flatMap(catalog::entry).flatMap(TableArguments::destination)
                : table.passesTo();
    }
}

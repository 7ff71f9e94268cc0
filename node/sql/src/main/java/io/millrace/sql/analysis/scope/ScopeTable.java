package io.millrace.sql.analysis.scope;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A table, subquery or table function in FROM.
 *
 * @param kind for messages: {@code table}, {@code table function}, {@code subquery}
 * @param qualifiers what may stand before a column's name, each as parts: {@code [t]}, {@code [db, t]}
 * @param display the full name in messages; empty for a subquery without alias
 */
public record ScopeTable(String kind, List<List<String>> qualifiers, String display, List<NamedColumn> columns) {
    public ScopeTable {
        qualifiers = List.copyOf(qualifiers);
        columns = List.copyOf(columns);
    }

    public Optional<NamedColumn> column(String name) {
        for (NamedColumn c : columns) {
            if (c.name().equals(name)) {
                return Optional.of(c);
            }
        }
        return Optional.empty();
    }

    /** The same table, whose {@code *} has only those of its columns that are named, in this order. */
    public ScopeTable withStar(List<String> names) {
        Map<String, NamedColumn> others = new LinkedHashMap<>();
        columns.forEach(column -> others.put(column.name(), column));
        List<NamedColumn> all = new ArrayList<>();
        names.stream().filter(others::containsKey).forEach(name -> all.add(others.remove(name)));
        others.values().forEach(c -> all.add(c.outsideStar()));
        return new ScopeTable(kind, qualifiers, display, all);
    }

    public ScopeTable withColumns(List<NamedColumn> others) {
        return new ScopeTable(kind, qualifiers, display, others);
    }

    /** How many parts of the identifier are a qualifier of this table; 0 when none. */
    public int qualifierLength(List<String> parts) {
        int longest = 0;
        for (List<String> qualifier : qualifiers) {
            if (qualifier.size() > longest && qualifier.size() < parts.size()
                    && parts.subList(0, qualifier.size())
                            .equals(
                                    qualifier)) {
                longest = qualifier.size();
            }
        }
        return longest;
    }
}

package io.millrace.database.table.newfield;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The tables that a new column of one Kafka table must get, in one catalog. Immutable once it is made; every node finds the same. */
final class ColumnPath {
    /** @param views those that lead to the table, in order. For the Kafka table itself, those that pass its columns on */
    record Stop(TableEntry table, List<TableEntry> views) {
        /** A view needs no grant on its inner table. */
        boolean isInnerTableOf(TableEntry view) {
            return view.innerTable().equals(Optional.of(table.name()));
        }

        Need need() {
            return new Need(Privilege.ALTER_ADD_COLUMN, GrantTarget.table(table.name()));
        }
    }

    private final Catalog catalog;
    private final TableEntry source;
    private final List<Stop> stops = new ArrayList<>();
    private final Set<QualifiedName> reached = new HashSet<>();
    private final Map<String, QualifiedName> viewsByUsedName = new HashMap<>();
    private final List<String> obstacles = new ArrayList<>();

    ColumnPath(Catalog catalog, TableEntry source) {
        this.catalog = catalog;
        this.source = source;
        stops.add(new Stop(source, followViews(source, List.of())));
        if (stops.stream()
                .noneMatch(stop -> Set.of(TableKind.MERGE_TREE, TableKind.MEMORY, TableKind.ICEBERG)
                        .contains(stop.table().kind()))) {
            obstacles
                    .add("no view takes them to a table that stores rows. Write one as SELECT * FROM " + source.name());
        }
    }

    /** Returns those that pass the columns on. */
    private List<TableEntry> followViews(TableEntry table, List<TableEntry> path) {
        List<TableEntry> passing = new ArrayList<>();
        for (TableEntry view : catalog.viewsOf(table.name()).sorted(Comparator.comparing(TableEntry::uuid)).toList()) {
            Query query = view.query().orElseThrow();
            ViewForm.namesIn(query).forEach(name -> viewsByUsedName.putIfAbsent(name, view.name()));
            ViewForm form = ViewForm.of(query);
            if (form == ViewForm.UNCLEAR) {
                obstacles.add("view " + view.name() + " uses * or COLUMNS in a way that a new column would change."
                        + " Name its columns, or write it as SELECT * FROM " + table.name());
            } else if (form == ViewForm.PASSES) {
                passing.add(view);
                visit(view.target().orElseThrow(), Stream.concat(path.stream(), Stream.of(view)).toList());
            }
        }
        return passing;
    }

    private void visit(QualifiedName name, List<TableEntry> path) {
        if (!reached.add(name)) {
            return;
        }
        TableEntry table = catalog.attached(name).orElse(null);
        if (table == null) {
            obstacles.add("table " + name + " is dropped or detached");
        } else if (!table.kind().has(TableKind.Feature.ADD_COLUMN) || table.kind() == TableKind.KAFKA) {
            obstacles.add("view " + path.getLast().name() + " passes them to " + name + ", whose engine "
                    + table.engineName() + " does not take them. Name the view's columns");
        } else {
            TableArguments.destination(table).ifPresent(behind -> visit(behind, path));
            var _ = followViews(table, path);
            stops.add(new Stop(table, path));
        }
    }

    /** Each comes before those that write to it, so the Kafka table is the last. */
    List<Stop> stops() {
        return List.copyOf(stops);
    }

    /** Why no column can be added, as a sentence. */
    Optional<String> obstacle() {
        return obstacles.stream()
                .findFirst()
                .map(why -> "New columns cannot be added to " + source.name() + ": " + why);
    }

    /** Why the name is not free. A target's column without a default expression is: its type is taken over. */
    Optional<String> collision(String name) {
        if (viewsByUsedName.containsKey(name)) {
            return Optional.of("View " + viewsByUsedName.get(name) + " uses this name");
        }
        for (Stop stop : stops) {
            for (CatalogColumn column : stop.table().columns()) {
                boolean isTaken = column.name().equals(name)
                        && (stop.table().equals(source) || column.written().defaultKind() != null);
                if (isTaken || (column.name().startsWith(name) && column.name().startsWith(".", name.length()))) {
                    return Optional.of(
                            "Table " + stop.table().name() + " fills its column " + column.name() + " in another way");
                }
            }
        }
        return Optional.empty();
    }

    /** Why a table on the path cannot get these columns. Its ALTER would fail, and the Kafka table would wait, for ever. */
    Optional<String> faultInEngines(List<Field> added, Function<TableEntry, TableEngine> engines) {
        try {
            stops.forEach(stop -> engines.apply(stop.table()).checkNewColumns(added));
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Of all tables, in their order. */
    Stream<CatalogColumn> columns() {
        return stops.stream().flatMap(stop -> stop.table().columns().stream());
    }
}

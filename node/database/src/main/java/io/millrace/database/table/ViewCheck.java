package io.millrace.database.table;

import io.millrace.catalog.definer.DefinerNeeds;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses, before it is logged, a statement after which a materialized view would fail on every row, and so stop ingestion. Used by one
 * thread, once.
 */
record ViewCheck(Catalog old, Catalog next, TableServices services, CheckedTables live) {
    /**
     * For a view that is created or attached, or gets another query.
     *
     * @param planner of the next catalog
     */
    void ofView(TableEntry view, InsertPlanner planner) {
        planner.checkColumns(view);
        try {
            planner.checkRows(view);
        } catch (UserException e) {
            throw new UserException(e.code(),
                    "Materialized view " + view.name() + " would fail on every row: " + e.getMessage(), e);
        }
        ViewSources.of(view)
                .stream()
                .flatMap(this::viewsLeadingTo)
                .forEach(feeder -> newFailure(planner(old, live), planner,
                        each -> each.checkRows(feeder)).ifPresent(e -> {
                            throw new UserException(e.code(), "Materialized view " + view.name()
                                    + " would fail on every row that comes from " + feeder.name() + ": "
                                    + e.getMessage(), e);
                        }));
    }

    /** For ALTER of a table, which views may read or write to. */
    void ofTable(TableEntry before, TableEntry after) {
        // Only a Kafka table may not outgrow the target of SELECT *: its messages would lose the new column for good.
        boolean mayLoseColumns = !after.keepsColumnsOf(before) || after.kind() == TableKind.KAFKA;
        InsertPlanner was = planner(old, seeing(before));
        InsertPlanner will = planner(next, seeing(after));
        String name = SqlText.name(after.name());
        Stream<TableEntry> naming = views().filter(view -> live.textOf(view).contains(name))
                .filter(view -> mayObject(view, after.name()));
        Stream.concat(naming, viewsLeadingTo(after.name()))
                .distinct()
                .forEach(view -> newFailure(was, will, each -> each.checkRows(view))
                        .or(() -> mayLoseColumns ? newFailure(was, will, each -> each.checkColumns(view))
                                : Optional.empty())
                        .ifPresent(e -> {
                            throw new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN,
                                    "This change of " + after.name() + " would break materialized view " + view.name()
                                            + ". Change or drop the view first. Cause: " + e.getMessage(),
                                    e);
                        }));
    }

    /** A view whose definer may only read a table, as in a JOIN, does not keep the table's owner from changing it. */
    private boolean mayObject(TableEntry view, QualifiedName table) {
        try {
            return services.server().definers().of(view).may(DefinerNeeds.toFeed(table));
        } catch (UserException e) {
            return false; // without its definer, the view fails already
        }
    }

    /** An incremental view follows the changes of its tables or stops, and no insert depends on it. */
    private Stream<TableEntry> views() {
        return next.tables()
                .filter(view -> !view.isDetached() && view.kind() == TableKind.MATERIALIZED_VIEW
                        && !view.isIncremental());
    }

    /** The views whose rows reach the table, also through other views and through Buffer and Distributed tables. */
    private Stream<TableEntry> viewsLeadingTo(QualifiedName table) {
        Map<Optional<QualifiedName>, List<TableEntry>> writers = next.tables()
                .filter(each -> !each.isDetached())
                .collect(Collectors.groupingBy(TableEntry::passesTo));
        Set<QualifiedName> reached = new HashSet<>(Set.of(table));
        Deque<QualifiedName> open = new ArrayDeque<>(reached);
        List<TableEntry> found = new ArrayList<>();
        while (!open.isEmpty()) {
            for (TableEntry writer : writers.getOrDefault(Optional.of(open.removeFirst()), List.of())) {
                found.add(writer);
                Stream.concat(Stream.of(writer.name()), ViewSources.of(writer).stream())
                        .filter(reached::add)
                        .forEach(open::add);
            }
        }
        return found.stream().filter(writer -> writer.kind() == TableKind.MATERIALIZED_VIEW && !writer.isIncremental());
    }

    /** A view that fails already is no obstacle. */
    private static Optional<UserException> newFailure(InsertPlanner was, InsertPlanner will,
            Consumer<InsertPlanner> check) {
        return failure(will, check).filter(_ -> failure(was, check).isEmpty());
    }

    private static Optional<UserException> failure(InsertPlanner planner, Consumer<InsertPlanner> check) {
        try {
            check.accept(planner);
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(e);
        }
    }

    private InsertPlanner planner(Catalog catalog, TableResolver resolver) {
        return new InsertPlanner(catalog, entry -> live.newEngine(entry, services, resolver), resolver,
                services.server().zone(), services.contexts(), services.server().definers()).forChecks();
    }

    /** Queries see this table as it is given, and not as it runs. */
    private TableResolver seeing(TableEntry changed) {
        return new ForwardingResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return changed.name().equals(QualifiedName.of(database, name))
                        ? Optional.of(live.newEngine(changed, services, live).withoutRows())
                        : live.table(database, name);
            }

            @Override
            public TableResolver tables() {
                return live;
            }
        };
    }
}

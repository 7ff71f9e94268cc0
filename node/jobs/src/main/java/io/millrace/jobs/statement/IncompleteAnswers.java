package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Adds a notice to a SELECT that reads a table which is still being populated, and so lacks rows. The tasks after this one run the SELECT
 * itself. Thread-safe.
 */
public final class IncompleteAnswers implements StatementTask<Statement.SelectStatement> {
    private record Known(Catalog catalog, Set<QualifiedName> incomplete) {}

    private final StatementTasks tasks;
    private final Supplier<Catalog> catalog;
    /** Every SELECT asks for the incomplete tables, so they are found only once for each catalog. */
    private volatile Known known = new Known(Catalog.EMPTY, Set.of());

    public IncompleteAnswers(StatementTasks tasks, Supplier<Catalog> catalog) {
        this.tasks = tasks;
        this.catalog = catalog;
    }

    @Override
    public boolean takes(Statement.SelectStatement select, QueryContext context) {
        return !incompleteTables().isEmpty();
    }

    @Override
    public QueryResult run(Statement.SelectStatement select, StatementCall call) {
        Set<QualifiedName> incomplete = incompleteTables();
        QueryResult rows = tasks.runAfter(this, select, call);
        call.context()
                .usage()
                .tables()
                .stream()
                .filter(name -> ForwardingTables.of(name, catalog.get()).stream().anyMatch(incomplete::contains))
                .findFirst()
                .ifPresent(name -> call.context()
                        .notice("The answer is incomplete: " + name + " is still being populated. See system.jobs."));
        return rows;
    }

    @SuppressWarnings("ReferenceEquality") // a catalog is immutable, and comparing two by value would cost more than the search
    private Set<QualifiedName> incompleteTables() {
        Catalog now = catalog.get();
        Known last = known;
        if (last.catalog() != now) {
            last = new Known(now, FillingViews.incomplete(now).keySet());
            known = last;
        }
        return last.incomplete();
    }
}

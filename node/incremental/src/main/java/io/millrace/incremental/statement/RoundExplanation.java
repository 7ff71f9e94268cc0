package io.millrace.incremental.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.table.LiveTables;
import io.millrace.incremental.shape.GroupState;
import io.millrace.incremental.shape.Lookup;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ResultTable;
import io.millrace.incremental.shape.Source;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs EXPLAIN for the CREATE of an incremental view, and for {@code SYSTEM REFRESH VIEW} of one. It says what a round does. Thread-safe. */
public record RoundExplanation(LiveTables tables,
        Supplier<Catalog> catalog) implements StatementTask<Statement.Explain> {

    @Override
    public boolean takes(Statement.Explain explain, QueryContext context) {
        return explain.kind() == Statement.ExplainKind.PLAN && viewOf(explain.statement(), context).isPresent();
    }

    private Optional<DdlStatement.CreateMaterializedView> viewOf(Statement statement, QueryContext context) {
        Optional<Statement> create = statement instanceof Statement.SystemCommand command
                && command.action() == SystemAction.REFRESH_VIEW && command.target() != null
                        ? catalog.get()
                                .attached(command.target().inDatabase(context.currentDatabase()))
                                .map(TableEntry::create)
                        : Optional.of(statement);
        return create.filter(DdlStatement.CreateMaterializedView.class::isInstance)
                .map(DdlStatement.CreateMaterializedView.class::cast)
                .filter(view -> view.refresh() != null && view.refresh().isIncremental());
    }

    @Override
    public QueryResult run(Statement.Explain explain, StatementCall call) {
        QueryContext context = call.context();
        StatementNeeds.check(explain.statement(), new RequestScope(context, catalog.get(), tables::collections));
        DdlStatement.CreateMaterializedView view = viewOf(explain.statement(), context).orElseThrow();
        ViewShape shape = new Planning(context, tables, catalog.get()).shapeOf(view.query(), context.principal());
        return call.texts(List.of("explain"),
                lines(shape, Objects.requireNonNull(view.refresh())).stream().map(List::of).toList());
    }

    private static List<String> lines(ViewShape shape, RefreshClause clause) {
        List<String> lines = new ArrayList<>();
        for (Source source : shape.sources()) {
            lines.add("Follows: " + source.name() + ", "
                    + (source.isKeyed() ? "by its key " + keyOf(source) : "which only gets new rows")
                    + ". It looks at the columns " + ResultTable.listed(source.scan().request().columns()));
        }
        shape.lookups()
                .forEach(lookup -> lines.add("When a row of " + lookup.source().name() + " changes: "
                        + lookup.referrer()
                                .map(RoundExplanation::search)
                                .orElse("it runs the whole query, since no single table has the values that it is joined by")));
        lines.add(shape.grouping().map(RoundExplanation::groups).orElse("Rows: it computes each changed row anew"));
        lines.add("Stores: one row for each " + ResultTable.listed(shape.keyNames()) + ", on every node");
        clause.changesTo().ifPresent(table -> lines.add("Sends: each changed or deleted row to " + table));
        Optional.ofNullable(Objects.requireNonNull(clause.incremental()).immutable())
                .ifPresent(condition -> lines.add("Keeps as they are: stored rows with " + SqlText.format(condition)));
        lines.add(
                "Runs the whole query: at first, and after a mutation, TRUNCATE, ALTER, partition command, expiry or move of rows in one of its tables");
        return lines;
    }

    private static String keyOf(Source source) {
        return source.table().sortingKey().stream().map(SqlText::format).collect(Collectors.joining(", ", "(", ")"));
    }

    private static String search(Lookup.Referrer referrer) {
        Source source = referrer.source();
        List<String> columns = Parts.slotsOf(referrer.equalities().stream().map(Lookup.KeyEquality::value).toList())
                .stream()
                .map(source.scan()::columnOf)
                .toList();
        return "it scans " + ResultTable.listed(columns) + " of " + source.name()
                + " for the rows that refer to it, with the indexes that the table has";
    }

    private static String groups(ViewShape.Grouping grouping) {
        return grouping.state()
                .map(state -> "Groups: it adds the difference to each changed group"
                        + (state.hasExtremes()
                                ? ", and computes one anew from its rows only if the row with its minimum or maximum has left"
                                : ""))
                .orElseGet(() -> "Groups: it computes each changed group anew from its rows, because of "
                        + grouping.groups()
                                .calls()
                                .stream()
                                .filter(call -> !GroupState.canUpdate(call))
                                .map(call -> call.slot().name() + call.arguments()
                                        .stream()
                                        .map(argument -> argument.type().text())
                                        .collect(Collectors.joining(", ", "(", ")")))
                                .collect(Collectors.joining(" and ")));
    }
}

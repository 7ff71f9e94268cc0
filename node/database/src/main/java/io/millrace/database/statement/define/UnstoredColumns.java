package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets a statement with {@code allow_materialized_view_with_bad_select} leave a materialized view with columns that its target lacks. The
 * view then gets that setting in its own query, so that all nodes leave those columns out, and the client gets a notice. Any thread.
 *
 * @param tasks those after this one run an ALTER that takes columns from a target, once its views have the setting
 */
public record UnstoredColumns(LoggedDdl logged,
        StatementTasks tasks) implements StatementTask<DdlStatement.AlterTable> {

    private record Written(TableEntry view, String column) {
        void notice(QueryContext context) {
            context.notice("Materialized view " + view.name() + " has the column " + column + ", which its target "
                    + view.target().orElseThrow() + " lacks. The values of that column are not stored");
        }
    }

    /** Logs any statement. If it gives a view a query that needs the setting, and may add it, it is logged with it. */
    static DdlStatement log(DdlStatement statement, UnaryOperator<DdlStatement> logging, LoggedDdl logged,
            QueryContext context) {
        DdlStatement done;
        try {
            done = logging.apply(statement);
        } catch (UserException e) {
            if (e.code() != ErrorCode.THERE_IS_NO_COLUMN || !isAllowed(context) || definedView(statement).isEmpty()) {
                throw e;
            }
            done = logging.apply(SyntaxTrees.replaceBelow(statement, Query.class, ViewSettings::leavingColumnsOut));
        }
        Catalog catalog = logged.catalog().catalog();
        definedView(done).flatMap(catalog::attached)
                .filter(UnstoredColumns::hasSetting)
                .stream()
                .flatMap(view -> columnsOf(view, logged.tables()))
                .filter(each -> each.view()
                        .target()
                        .flatMap(catalog::attached)
                        .filter(target -> target.column(each.column()).isEmpty())
                        .isPresent())
                .forEach(each -> each.notice(context));
        return done;
    }

    private static Optional<QualifiedName> definedView(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateMaterializedView create -> Optional.of(create.name());
            case DdlStatement.AlterTable change when change.actions()
                    .stream()
                    .anyMatch(AlterAction.ModifyQuery.class::isInstance) ->
                Optional.of(change.name());
            default -> Optional.empty();
        };
    }

    @Override
    public boolean takes(DdlStatement.AlterTable statement, QueryContext context) {
        return !losing(statement, context).isEmpty();
    }

    @Override
    public QueryResult run(DdlStatement.AlterTable statement, StatementCall call) {
        QueryContext context = call.context();
        List<Written> lost = losing(statement, context);
        List<TableEntry> views = lost.stream().map(Written::view).distinct().toList();
        RequestScope scope = new RequestScope(context, logged.catalog().catalog(), logged.tables()::collections);
        logged.discreetly(statement, context, () -> lost.forEach(each -> {
            if (!isAllowed(context)) {
                throw new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN,
                        "Materialized view " + each.view().name()
                                + " writes the column " + each.column() + " of " + each.view().target().orElseThrow()
                                + ". Change or drop the view first, or set " + ViewSettings.LEAVING_OUT
                                + " = 1 to leave the column out");
            }
            scope.require(each.view().name(), Privilege.ALTER_VIEW_MODIFY_QUERY);
        }));
        views.stream().filter(view -> !hasSetting(view)).forEach(view -> addSetting(view, call));
        QueryResult result = tasks.runAfter(this, statement, call);
        lost.forEach(each -> each.notice(context));
        return result;
    }

    /** What views write to the columns that the statement takes away. Without the setting anywhere, the usual check of views refuses it. */
    private List<Written> losing(DdlStatement.AlterTable statement, QueryContext context) {
        Set<String> gone = statement.actions().stream().flatMap(action -> switch (action) {
            case AlterAction.DropColumn drop -> Stream.of(drop.column());
            case AlterAction.RenameColumn rename -> Stream.of(rename.from());
            default -> Stream.<String> empty();
        }).collect(Collectors.toSet());
        Catalog catalog = logged.catalog().catalog();
        TableEntry target = catalog.attached(statement.name().inDatabase(context.currentDatabase())).orElse(null);
        return target == null || gone.isEmpty() ? List.of()
                : catalog.tables()
                        .filter(view -> !view.isDetached() && view.target().equals(Optional.of(target.name())))
                        .filter(view -> isAllowed(context) || hasSetting(view))
                        .flatMap(view -> columnsOf(view, logged.tables()))
                        .filter(each -> target.column(each.column()).isPresent()
                                && gone.stream()
                                        .anyMatch(name -> each.column().equals(name)
                                                || (target.column(name).isEmpty()
                                                        && each.column().startsWith(name + "."))))
                        .toList();
    }

    private void addSetting(TableEntry view, StatementCall call) {
        Query query = view.query().orElseThrow();
        if (!ViewSettings.marked(query).equals(query)) {
            return; // stored anew, this query of an early release would make other rows, so the ALTER is refused
        }
        DdlStatement modify = new DdlStatement.AlterTable(view.name(), null,
                List.of(new AlterAction.ModifyQuery(ViewSettings.leavingColumnsOut(query))));
        logged.runAs(modify, UnaryOperator.identity(), LoggedDdl.whileUnchanged(view), call);
    }

    private static Stream<Written> columnsOf(TableEntry view, LiveTables tables) {
        try {
            return tables.inserts()
                    .planner()
                    .forChecks()
                    .columnsOf(view)
                    .stream()
                    .map(column -> new Written(view, column));
        } catch (UserException _) {
            return Stream.empty(); // a view that fails already writes nothing, and its inserts report why
        }
    }

    private static boolean hasSetting(TableEntry view) {
        return view.query().filter(ViewSettings::leavesColumnsOut).isPresent();
    }

    private static boolean isAllowed(QueryContext context) {
        return context.settings().get(QuerySettings.ALLOW_MATERIALIZED_VIEW_WITH_BAD_SELECT);
    }
}

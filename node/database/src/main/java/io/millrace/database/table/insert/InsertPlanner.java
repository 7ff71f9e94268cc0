package io.millrace.database.table.insert;

import io.millrace.catalog.deadletter.ViewErrorMode;
import io.millrace.catalog.definer.DefinerNeeds;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.RowFlow;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.definition.Constraints;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.distributed.DistributedTarget;
import io.millrace.database.table.distributed.Splitter;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SubplanCache;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.ZoneId;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the {@link InsertPlan}s of one catalog, with the tables that are open under that catalog. Only one thread at a time may use it. */
public final class InsertPlanner {
    /** A chain of views longer than this is refused, because it most likely is a cycle. */
    private static final int MAX_DEPTH = 100;

    private final Catalog catalog;
    private final TableResolver resolver;
    private final ZoneId zone;
    private final Supplier<QueryContext> contexts;
    private final Definers definers;
    /** The views that checks have compiled. Several checks plan each view, and none of them runs it. */
    private final IdentityHashMap<TableEntry, CompiledView> checkedViews = new IdentityHashMap<>();
    private Function<TableEntry, TableEngine> live;
    private boolean isForChecks;
    private SettingValues viewSettings = SettingValues.DEFAULTS;
    private InsertCopies copies = InsertCopies.NONE;
    private @Nullable SubplanCache subplans;

    public InsertPlanner(Catalog catalog, Function<TableEntry, TableEngine> live, TableResolver resolver, ZoneId zone,
            Supplier<QueryContext> contexts, Definers definers) {
        this.definers = definers;
        this.catalog = catalog;
        this.live = live;
        this.resolver = resolver;
        this.zone = zone;
        this.contexts = () -> BlockTime.applyTo(contexts.get());
    }

    /**
     * Makes the planner serve checks of definitions, whose plans take no rows. Such a plan leaves out views whose definer lacks a right, so
     * that they do not block the change of another view. It includes views that are still being populated. The planner then asks for each
     * engine once, and compiles each view once. Returns this planner.
     */
    public InsertPlanner forChecks() {
        isForChecks = true;
        Function<TableEntry, TableEngine> newEngine = live;
        IdentityHashMap<TableEntry, TableEngine> engines = new IdentityHashMap<>();
        live = table -> engines.computeIfAbsent(table, newEngine);
        return this;
    }

    /**
     * Makes the plans also copy inserted rows into hidden tables, such as the old table that a rebuild keeps for a rollback. Every plan
     * that will get rows needs this. Returns this planner.
     */
    public InsertPlanner withCopies(InsertCopies hiddenTables) {
        copies = hiddenTables;
        return this;
    }

    /**
     * Lets the views keep the join tables and sets that they build from other tables in this cache. That pays for plans that take many
     * blocks. Returns this planner.
     */
    public InsertPlanner keepingIn(SubplanCache cache) {
        subplans = cache;
        return this;
    }

    /**
     * Gives the views the {@link InheritedSettings} of the one INSERT that the plan is for. A view's own SETTINGS clause overrides them.
     * Returns this planner.
     */
    public InsertPlanner withViewSettings(SettingValues settings) {
        viewSettings = settings;
        return this;
    }

    /**
     * Checks that the definer of a materialized view, the user with whose rights it runs, has the rights that the view needs.
     *
     * @throws UserException ACCESS_DENIED (497) or UNKNOWN_USER (192) if the definer of a materialized view cannot run it
     */
    public void checkRights(TableEntry view) {
        Principal definer = definers.of(view);
        try {
            DefinerNeeds.require(definer, view, catalog, List.of());
        } catch (UserException e) {
            throw Definers.explained(view, e);
        }
    }

    /**
     * Returns the plan for inserts into a table, with all materialized views that the rows go through and all tables that they reach.
     *
     * @throws UserException when a view does not fit its source or target, a target does not exist, or a definer lacks a right
     */
    public InsertPlan plan(TableEntry table) {
        return plan(table, 0);
    }

    /**
     * Checks that the target table of a materialized view has the columns that the view's query outputs.
     *
     * @throws UserException when a materialized view has a column that its target lacks, or cannot be planned
     */
    public void checkColumns(TableEntry view) {
        if (view.refresh().isPresent()) {
            requireColumns(view, refreshColumns(view), planRefresh(view));
        } else {
            triggered(view).ifPresent(planned -> requireColumns(view, planned.program().schema(), planned.target()));
        }
    }

    /**
     * Checks, from types and constants alone, that the rows of a materialized view can be inserted into its target and pass the views that
     * read from that target.
     *
     * @throws UserException the error that every row of the view would cause
     */
    public void checkRows(TableEntry view) {
        boolean isStopping = !contexts.get().settings().get(QuerySettings.MATERIALIZED_VIEWS_IGNORE_ERRORS);
        if (view.refresh().isPresent()) {
            StaticViewCheck.checkTarget(planRefresh(view), refreshColumns(view), StaticViewCheck.NOTHING_KNOWN,
                    isStopping);
        } else {
            triggered(view).ifPresent(planned -> StaticViewCheck.check(planned, isStopping));
        }
    }

    /**
     * Returns the names of the columns that a materialized view writes.
     *
     * @throws UserException when the view cannot be planned
     */
    public List<String> columnsOf(TableEntry view) {
        return view.refresh().isPresent() ? refreshColumns(view).names()
                : triggered(view).map(planned -> planned.program().schema().names()).orElse(List.of());
    }

    private Schema refreshColumns(TableEntry view) {
        return asDefiner(view, own -> SelectExecutor.describe(view.query().orElseThrow(), own.get(), resolver),
                columns -> columns);
    }

    /**
     * Analyzes the query of a view with the rights of its definer, the user as whom it runs. That user must also be allowed to write the
     * query's columns into the target.
     */
    private <T> T asDefiner(TableEntry view, Function<Supplier<QueryContext>, T> analysis, Function<T, Schema> output) {
        Principal definer = definers.of(view);
        try {
            if (definer.isNode()) {
                return analysis.apply(contexts);
            }
            DefinerNeeds.require(definer, view, catalog, List.of());
            T analyzed = analysis.apply(() -> contexts.get().as(definer));
            DefinerNeeds.require(definer, view, catalog,
                    output.apply(analyzed).names());
            return analyzed;
        } catch (UserException e) {
            throw Definers.explained(view, e);
        }
    }

    /**
     * Plans one materialized view over its source. The result is empty if that source is itself a view, because inserted rows go straight
     * into the target of such a source and never trigger this view.
     */
    private Optional<InsertPlan.View> triggered(TableEntry view) {
        QualifiedName name = ViewSources.of(view).orElseThrow();
        if (name.equals(ViewSources.QUERY_LOG)) {
            return new TableOpener(resolver, Principal.NODE).find(name)
                    .map(log -> view(view, log.definition(), 0));
        }
        return Optional.of(catalog.require(name))
                .filter(source -> !source.kind().isView())
                .map(source -> view(view, live.apply(source).describe(), 0));
    }

    /**
     * Returns a plan that sends rows which the view's source has stored already through this one view, and through no other view of that
     * source.
     */
    public InsertPlan planHistory(TableEntry view) {
        TableEngine source = live.apply(catalog.require(ViewSources.of(view).orElseThrow()));
        return new InsertPlan(source, null, null, List.of(view(view, source.describe(), 0)),
                new RowFlow(catalog, source.entry()));
    }

    /**
     * Returns a plan that copies rows which a table has stored already into a hidden table, and runs none of the table's views.
     *
     * @param name stands in error messages where the name of a view would
     */
    public InsertPlan planCopy(TableEntry table, TableEntry target, String name) {
        TableEngine source = live.apply(table);
        return new InsertPlan(source, null, null, List.of(copy(source, target, name, Optional.empty())),
                new RowFlow(catalog, table));
    }

    /** Returns the plan for the result of a refreshable view. As in ClickHouse, the views of its target see the rows only with APPEND. */
    public InsertPlan planRefresh(TableEntry view) {
        checkRights(view);
        TableEntry target = catalog.require(view.target().orElseThrow());
        TableKind kind = target.kind();
        boolean isAppend = view.refresh().orElseThrow().isAppend();
        boolean canSwap = kind.has(TableKind.Feature.REPLICA) || kind == TableKind.MEMORY || kind == TableKind.NULL;
        if (kind.isView() || !(isAppend || canSwap)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A refresh " + (kind.isView() ? "" : "without APPEND ")
                    + "is not supported for " + target.name() + ": its engine is " + target.engineName());
        }
        InsertPlan plan = plan(target, 1);
        return isAppend ? plan : plan.withViews(List.of());
    }

    /** Returns the plan for rows that have all stored columns of a table, MATERIALIZED ones too. It runs none of the table's views. */
    public InsertPlan planWhole(TableEntry table) {
        TableEngine engine = live.apply(table);
        return new InsertPlan(engine, new TargetColumns(engine.describe(), zone, contexts, true),
                new Constraints(table, contexts), List.of(), new RowFlow(catalog, table));
    }

    /** Returns the plan for rows that a view sends to a table, which may be a Kafka table. */
    public InsertPlan planTarget(TableEntry table) {
        return plan(table, 1);
    }

    private InsertPlan plan(TableEntry table, int depth) {
        if (table.isIncremental()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "The INCREMENTAL view " + table.name() + " takes no rows. It holds the result of its query");
        }
        IncrementalResults.refuseChange(table, table.name());
        if (depth > MAX_DEPTH) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "Materialized views form a cycle, or a chain of more than " + MAX_DEPTH + ", at " + table.name());
        }
        if (table.kind() == TableKind.MATERIALIZED_VIEW) {
            // An INSERT into a view goes into its target.
            return plan(catalog.require(table.target().orElseThrow()), depth + 1);
        }
        TableEngine engine = live.apply(table);
        engine.checkWritable();
        boolean isStream = table.kind().has(TableKind.Feature.STREAM);
        TargetColumns columns = new TargetColumns(engine.describe(), zone, contexts);
        // Rows inserted into a Kafka table come back through the topic; its views run then.
        boolean hasViews = !isStream || depth == 0;
        List<InsertPlan.View> views = hasViews
                ? catalog.viewsOf(table.name())
                        .filter(view -> isForChecks || !view.isFilling())
                        .flatMap(view -> viewUnlessSkipped(view, engine, depth).stream())
                        .toList()
                : List.of();
        Optional<InsertPlan.View> onward = TableArguments.destination(table).map(name -> forward(engine, name, depth));
        Stream<InsertPlan.View> copied = copies.of(engine, catalog)
                .stream()
                .map(copy -> copy(engine, copy.target(), copy.name(), Optional.of(copy)));
        return new InsertPlan(engine, columns, new Constraints(table, contexts),
                Stream.of(onward.stream(), views.stream(), copied).flatMap(each -> each).toList(),
                new RowFlow(catalog, table));
    }

    /**
     * Plans the copying of a table's rows into a hidden table, as if a view selected all stored columns. The hidden table has no
     * constraints and no views of its own.
     */
    private InsertPlan.View copy(TableEngine source, TableEntry hidden, String name, Optional<InsertCopies.Copy> copy) {
        TableEntry table = source.entry();
        TableEngine target = live.apply(hidden);
        return new InsertPlan.View(name, table.uuid().toString(), table.schemaVersion(),
                passing(source, target.describe()),
                new InsertPlan(target, new TargetColumns(target.describe(), zone, contexts, true), null, List.of(),
                        new RowFlow(catalog, hidden)),
                Optional.empty(), Optional.empty(), Splitter.NONE, true, copy);
    }

    /** Plans how a Buffer or Distributed table passes its rows on: as if a view selected the columns which the destination takes. */
    private InsertPlan.View forward(TableEngine source, QualifiedName destination, int depth) {
        TableEntry table = source.entry();
        InsertPlan target = plan(catalog.require(destination), depth + 1);
        return new InsertPlan.View(table.name().toString(), table.uuid().toString(), table.schemaVersion(),
                passing(source, target.table().describe()), target, Optional.empty(),
                Optional.of(table)
                        .filter(it -> it.kind() == TableKind.DISTRIBUTED)
                        .map(it -> new DistributedTarget(catalog, it, contexts)),
                Splitter.NONE, false, Optional.empty());
    }

    /** Compiles a query that selects those stored columns of the source which the destination has too. */
    private CompiledView passing(TableEngine source, TableDefinition destination) {
        QualifiedName name = source.entry().name();
        List<Expression> shared = source.describe()
                .columns()
                .stream()
                .filter(column -> column.isStored() && destination.column(column.name()).isPresent())
                .<Expression> map(column -> Expression.Identifier.of(column.name()))
                .toList();
        if (shared.isEmpty()) {
            throw new UserException(ErrorCode.THERE_IS_NO_COLUMN,
                    "Table " + name + " has no column in common with its destination " + destination.fullName());
        }
        return CompiledView.compile(SmallRows.select(shared, FromItem.Table.of(name), null), source.describe(),
                resolver, contexts);
    }

    private Optional<InsertPlan.View> viewUnlessSkipped(TableEntry view, TableEngine source, int depth) {
        try {
            return Optional.of(view(view, source.describe(), depth));
        } catch (UserException e) {
            if (isForChecks && Definers.isRefusal(e)) {
                return Optional.empty();
            }
            throw ViewErrors.inViews(view.uuid().toString(), String.valueOf(e.getMessage()), e);
        }
    }

    private InsertPlan.View view(TableEntry view, TableDefinition source, int depth) {
        QualifiedName targetName = view.target().orElseThrow();
        CompiledView program = isForChecks ? checkedViews.computeIfAbsent(view, _ -> compile(view, source))
                : compile(view, source);
        InsertPlan target = plan(catalog.require(targetName), depth + 1);
        // As in ClickHouse, the source of SELECT * may get columns that the target lacks.
        if (!SyntaxTrees.any(view.query().orElseThrow(), InsertPlanner::selectsByPattern)) {
            requireColumns(view, program.schema(), target);
        }
        return new InsertPlan.View(view.name().toString(), view.uuid().toString(), view.schemaVersion(),
                subplans == null ? program : program.keepingIn(subplans),
                target, view.query().flatMap(ViewErrorMode::of), Optional.empty(), Splitter.NONE,
                view.history() == TableEntry.History.FILLED, Optional.empty());
    }

    private CompiledView compile(TableEntry view, TableDefinition source) {
        SettingValues ofInsert = viewSettings;
        return asDefiner(view,
                own -> CompiledView.compile(view.query().orElseThrow(), source, resolver,
                        ofInsert.isEmpty() ? own : () -> own.get().withNodesSettings(ofInsert)),
                CompiledView::schema);
    }

    private static boolean selectsByPattern(Record node) {
        return node instanceof Query.Select select && select.columns()
                .stream()
                .anyMatch(column -> column instanceof Expression.Asterisk
                        || column instanceof Expression.ColumnsMatching);
    }

    private static void requireColumns(TableEntry view, Schema output, InsertPlan target) {
        TableDefinition targetDefinition = target.table().describe();
        for (Field field : output.fields()) {
            boolean isThere = targetDefinition.column(field.name()).isPresent();
            if (!isThere && !ViewSettings.leavesColumnsOut(view.query().orElseThrow())) {
                throw new UserException(ErrorCode.THERE_IS_NO_COLUMN, "SELECT query of " + view.name()
                        + " outputs column with name '" + field.name() + "', which is not found in the target table "
                        + view.target().orElseThrow()
                        + ". Use 'AS' to assign alias that matches a column name, or set "
                        + ViewSettings.LEAVING_OUT + " = 1 to leave the column out");
            }
        }
    }
}

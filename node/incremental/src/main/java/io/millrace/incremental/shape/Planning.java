package io.millrace.incremental.shape;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.table.CheckedTables;
import io.millrace.sql.access.Principal;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.analysis.QueryPlanner;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.rule.ExpressionFactory;
import io.millrace.sql.settings.AllRows;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.function.Function;

/** Makes the plans of one round, or of one statement. They share their slots with the plan of the view's query. Used by one thread. */
public final class Planning {

    /**
     * No profile may make a round miss rows. Each of its scans says for itself whether it is FINAL, also to other shards. A sort of all rows spills
     * at 64 MiB, because a mirror has a view for each table, and their memory must not grow with the tables.
     */
    private static final List<Setting> SETTINGS = ((Query.Select) ((Statement.SelectStatement) SqlParser
            .parse("SELECT 1" + AllRows.CLAUSE
                    + ", final = 0, wait_for_kafka = 0, max_bytes_before_external_sort = 67108864")
            .statement()).query()).settings();

    private final QueryContext context;
    private final CheckedTables tables;
    private final Analyzer analyzer;
    private final ExpressionFactory expressions;

    public Planning(QueryContext context, CheckedTables tables, Catalog catalog) {
        this.context = context.withNodesSettings(SettingValues.DEFAULTS.withStored(SETTINGS));
        this.tables = tables;
        this.analyzer = QueryPlanner.analyzer(this.context, new OwnShardTables(tables, catalog));
        this.expressions = ExpressionBinder.apart(analyzer).calls();
    }

    public QueryContext context() {
        return context;
    }

    CheckedTables tables() {
        return tables;
    }

    Analyzer analyzer() {
        return analyzer;
    }

    /**
     * Takes a query apart.
     *
     * @param reader whose grants and row policies apply
     * @throws UserException what is wrong with the query, or NOT_IMPLEMENTED (48) if rounds cannot keep it current
     */
    public ViewShape shapeOf(Query query, Principal reader) {
        return new ShapeAnalysis(this).of(analyzer.within(
                context.as(reader).withNodesSettings(SettingValues.DEFAULTS.with(QuerySettings.FINAL, "1")),
                () -> analyzer.plan(query)));
    }

    public PlanNode optimized(PlanNode plan) {
        return analyzer.optimize(plan).plan();
    }

    public Bound.Slot slot(DataType type, String name) {
        return analyzer.newSlot(type, name);
    }

    public Bound call(String function, Bound... arguments) {
        return expressions.call(function, List.of(arguments));
    }

    public Bound call(String function, List<Bound> arguments) {
        return expressions.call(function, arguments);
    }

    public Bound cast(Bound value, DataType type) {
        return expressions.cast(value, type);
    }

    public Bound and(List<Bound> conditions) {
        return conditions.isEmpty() ? flag(true) : expressions.and(conditions);
    }

    public static Bound flag(boolean value) {
        return Bound.Constant.of(NumberType.UINT8, value ? 1 : 0);
    }

    /** Returns 1 where a filter would keep the row, and otherwise 0. */
    public Bound holds(Bound condition) {
        return call("if", condition, flag(true), flag(false));
    }

    /** Returns a further value for each of these that has floats. Comparisons take 0 and -0 for equal, and the further values tell them apart. */
    public List<Bound> signsOfZeros(List<Bound.Slot> values) {
        return values.stream()
                .filter(value -> TypeTraits.contains(value.type(), NumberRules::isFloating))
                .map(value -> NumberRules.isFloating(TypeTraits.plain(value.type()))
                        ? call("less", call("divide", flag(true), value), flag(false))
                        : call("toString", value))
                .toList();
    }

    public AggregateCall aggregate(String function, Bound... arguments) {
        return aggregate(function, List.of(arguments));
    }

    public AggregateCall aggregate(String function, List<Bound> arguments) {
        AggregateFunction bound = AggregateRegistry.builtIn()
                .bind(function, List.of(), arguments.stream().map(Bound::type).toList());
        return new AggregateCall(bound, arguments, slot(bound.declaredType(), function));
    }

    /** Returns a step that computes these values and nothing else, each in a new slot. */
    public ProjectNode computing(PlanNode input, List<? extends Bound> values) {
        return new ProjectNode(input, List.copyOf(values),
                new Layout(values.stream().map(value -> slot(value.type(), "value")).toList()));
    }

    /** Returns a step that gives these values of each row once for each combination. */
    public PlanNode distinct(PlanNode input, List<? extends Bound> values) {
        ProjectNode all = computing(input, values.isEmpty() ? List.of(flag(true)) : values);
        return new LimitByNode(all, all.layout().slots(), 1, 0);
    }

    /** Binds an expression over the stored columns of a table. {@code column} gives the value of one, and is asked only for those that it reads. */
    public Bound bind(Expression expression, TableDefinition table, Function<ColumnDefinition, Bound> column) {
        List<NamedColumn> columns = table.columns()
                .stream()
                .filter(ColumnDefinition::isStored)
                .map(each -> new NamedColumn(each.name(), each.type(), false, () -> column.apply(each)))
                .toList();
        return ExpressionBinder.over(analyzer, new ScopeTable("table", List.of(), table.fullName(), columns))
                .bind(expression);
    }
}

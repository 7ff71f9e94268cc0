package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Run;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.rule.ExpressionFactory;
import io.millrace.sql.rule.ParseJsonOnce;
import io.millrace.sql.rule.Rewrite;
import io.millrace.sql.rule.Rules;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.Definer;
import io.millrace.sql.table.DictionaryTable;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Plans one query with all its subqueries. Used once, by one thread. */
public final class Analyzer {
    private static final int MAX_DEPTH = 100;
    /** What the plan of a subquery holds at least, and for each of its columns. */
    private static final int SUBQUERY_BYTES = 4096;
    private static final int OUTPUT_BYTES = 256;

    /** Replaced while a query with a SETTINGS clause, a view with a definer or a row policy is planned. */
    private QueryContext context;
    /** Replaced while the tables behind a table or a table function are planned. */
    private TableResolver resolver;
    private final Planner planner;
    private boolean isForKeys;
    private final AnalysisLimits limits;
    private final IdentityHashMap<LookupTable, KeyedRows> lookups = new IdentityHashMap<>();
    /** Threads share a compiled mutation, which may look into dictionaries. */
    private final Map<DictionaryTable, KeySearch> searches = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Set<TableSource> storedTables = Collections.newSetFromMap(new IdentityHashMap<>());
    private final SlotOrigins origins = new SlotOrigins();
    private int ownValueCount;
    private int nextSlot;
    private int nextSubquery = 1;
    private int nextParameter;
    private int depth;
    private long heldBytes;
    private boolean perQuery;
    private boolean isMaterializedView;
    private boolean hasCorrelatedSubquery;

    /** Plans the clauses of a query. Expressions and FROM reach it only through the analyzer, for their subqueries. */
    public interface Planner {
        PlannedQuery plan(Analyzer analyzer, Query query, @Nullable SelectScope outer);

        ExpressionFactory expressions(Analyzer analyzer);
    }

    public Analyzer(QueryContext context, TableResolver resolver, Planner planner) {
        this.planner = planner;
        this.context = context;
        this.resolver = resolver;
        this.limits = new AnalysisLimits(context.guards());
    }

    public AnalysisLimits limits() {
        return limits;
    }

    /** @throws UserException whatever is wrong with the query */
    public PlannedQuery plan(Query query) {
        return plan(query, null);
    }

    /** Applies the rules to a plan that is about to run. */
    public Rules.Outcome optimize(PlanNode plan) {
        return Rules.apply(plan, new Rewrite(context, planner.expressions(this)));
    }

    /** The one improvement that also pays for a plan that is made anew for each block. */
    public PlanNode parseJsonOnce(PlanNode plan) {
        return ParseJsonOnce.apply(plan, new Rewrite(context, planner.expressions(this)));
    }

    /** As {@link #plan}, but FINAL is ignored for a table that has none. Stored views may have it, and must not stop ingestion. */
    public PlannedQuery planMaterializedView(Query query) {
        isMaterializedView = true;
        return plan(query);
    }

    public boolean isMaterializedView() {
        return isMaterializedView;
    }

    public void noteCorrelatedSubquery() {
        hasCorrelatedSubquery = true;
    }

    /** Whether a subquery that was planned so far reads values of the query around it. */
    public boolean hasCorrelatedSubquery() {
        return hasCorrelatedSubquery;
    }

    /** The value of a setting for the SELECT that is being planned. */
    public <T> T setting(SettingKey<T> key) {
        return context.settings().get(key);
    }

    /** Whether the statement, its session or a profile names the setting. */
    public boolean isSet(SettingKey<?> key) {
        return context.settings().isSet(key);
    }

    /** With {@code wait_for_kafka}, returns when the table has the messages that its topics hold. */
    public void awaitKafka(QualifiedName table) {
        if (setting(QuerySettings.WAIT_FOR_KAFKA)) {
            context.usage().awaitKafka(table, setting(QuerySettings.WAIT_FOR_KAFKA_TIMEOUT_MS));
        }
    }

    public boolean isInSubquery() {
        return depth > 1;
    }

    /** Counts memory that stays as long as the plan. */
    public void hold(long bytes) {
        context.allowance().hold(bytes);
        heldBytes += bytes;
    }

    public long heldBytes() {
        return heldBytes;
    }

    /** Makes the caller responsible for the memory held since {@link #heldBytes} had this value, and returns that amount. */
    public long handOverSince(long heldBefore) {
        long bytes = heldBytes - heldBefore;
        heldBytes = heldBefore;
        return bytes;
    }

    /** Whether constants of the plan hold for this query only: the clock, or rows of other tables, were looked at. */
    public boolean isPerQuery() {
        return perQuery;
    }

    public void notePerQuery() {
        perQuery = true;
    }

    /** Records a table that FROM names. */
    public void noteNamed(TableSource table) {
        if (!(table instanceof DictionaryTable) && !table.isInFlight()
                && !context.temporaryTables().containsValue(table)) {
            storedTables.add(table);
        }
    }

    /** Whether each shard has a table of this name, with rows of its own. */
    public boolean isStored(TableSource table) {
        return storedTables.contains(table);
    }

    /** Records that a constant or a set was made that another shard would compute differently. */
    public void noteOwnValue() {
        ownValueCount++;
    }

    public int ownValueCount() {
        return ownValueCount;
    }

    /** The context of what is being planned, with all SETTINGS clauses around it. */
    public QueryContext context() {
        return context;
    }

    /** Returns the same rows throughout the query. */
    public KeyedRows lookup(LookupTable table) {
        perQuery = true;
        return lookups.computeIfAbsent(table, _ -> table.lookup(context));
    }

    /** Returns the same search throughout the query. */
    public KeySearch search(DictionaryTable dictionary) {
        return searches.computeIfAbsent(dictionary, _ -> dictionary.search(context));
    }

    public TableOpener tables() {
        return new TableOpener(resolver, context.principal());
    }

    /** Plans what stands behind a name or a table function, with the {@linkplain TableResolver#indirect resolver for that}. */
    public <T> T indirectly(Supplier<T> planning) {
        TableResolver outer = resolver;
        resolver = outer.indirect();
        try {
            return planning.get();
        } finally {
            resolver = outer;
        }
    }

    public TableResolver resolver() {
        return resolver;
    }

    public FormatSettings formatSettings() {
        return context.settings().formats(FormatSettings.defaults(context.serverZone()));
    }

    public SlotOrigins origins() {
        return origins;
    }

    int newSubqueryNumber() {
        return nextSubquery++;
    }

    public Bound.Slot newSlot(DataType type, String name) {
        return new Bound.Slot(nextSlot++, type, name);
    }

    public Bound.Parameter newParameter(DataType type) {
        return new Bound.Parameter(nextParameter++, type);
    }

    /** The next lambda reuses the numbers, so that two lambdas with the same text are equal; only nested ones must differ. */
    public void freeParameters(int count) {
        nextParameter -= count;
    }

    /**
     * Goes into a lambda's body with expressions from outside: the numbers of their own lambdas' parameters are not given again in it.
     *
     * @return what {@link #leave} takes
     */
    public int enterWith(List<Bound> expressions) {
        int before = nextParameter;
        Parts.each(expressions, part -> {
            if (part instanceof Bound.HigherOrder call) {
                call.parameters().forEach(p -> nextParameter = Math.max(nextParameter, p.id() + 1));
            }
        });
        return before;
    }

    public void leave(int before) {
        nextParameter = before;
    }

    public FunctionDefinition function(String name) {
        FunctionDefinition found = BuiltInFunctions.registry().find(name);
        if (found == null) {
            throw new IllegalStateException("function " + name + " is not registered");
        }
        return found;
    }

    /** @param outer the scope whose WITH the query may use; null at the top */
    public PlannedQuery plan(Query query, @Nullable SelectScope outer) {
        if (++depth > MAX_DEPTH) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION, "Too deep subqueries or views: over " + MAX_DEPTH);
        }
        // Names in WITH and views are planned wherever they are used: a short statement may stand for millions of subqueries.
        context.checkRunning();
        try {
            PlannedQuery planned = planner.plan(this, query, outer);
            hold(SUBQUERY_BYTES + (long) OUTPUT_BYTES * planned.outputs().size());
            return planned;
        } finally {
            depth--;
        }
    }

    /** Plans what a SETTINGS clause encloses, in the context that its {@link SettingsNode} gives when the plan runs. */
    public <T> T withSettings(SettingValues settings, Supplier<T> planning) {
        return within(settings.isEmpty() ? context : context.withSettings(settings), planning);
    }

    /** Plans with this context in place of the present one. */
    public <T> T within(QueryContext other, Supplier<T> planning) {
        QueryContext outer = context;
        context = other;
        try {
            return planning.get();
        } finally {
            context = outer;
        }
    }

    /**
     * Plans the query of a view, as its definer if it has one.
     *
     * @param arguments has the values of its parameters, and nothing else of the reader
     */
    public PlannedQuery planView(Query query, Optional<Definer> definer, @Nullable SelectScope arguments) {
        if (definer.isEmpty()) {
            return plan(query, arguments);
        }
        PlannedQuery planned = within(context.inside(definer.get()), () -> plan(query, arguments));
        return planned.with(new SettingsNode(planned.node(), SettingValues.DEFAULTS, definer));
    }

    /** The expression in another type, by CAST. */
    public Bound cast(Bound value, DataType type) {
        if (value.type().equals(type)) {
            return value;
        }
        if (value instanceof Bound.Constant c) {
            return new Bound.Constant(type,
                    Columns.full(Casts.of(c.type(), type, context.serverZone()).apply(c.value())));
        }
        return Bound.Call.converting(BuiltInFunctions.registry(), value.type(), value, type, context.serverZone());
    }

    /** Runs a query now. One column per output, all rows. */
    public Column[] run(PlannedQuery query, long mostRows) {
        perQuery = true;
        Run run = new Run(context);
        List<List<Column>> parts = new ArrayList<>();
        query.outputs().forEach(o -> parts.add(new ArrayList<>()));
        long rows = 0;
        long bytes = 0;
        SizeLimit limit = SizeLimit.of(SizeLimit.Kind.SET, context);
        try (Operator operator = Operator.open(optimize(query.node()).plan(), run)) {
            Batch batch;
            while ((batch = operator.next()) != null) {
                rows += batch.rowCount();
                if (rows > mostRows) {
                    throw new UserException(ErrorCode.INCORRECT_RESULT_OF_SCALAR_SUBQUERY,
                            "Scalar subquery returned more than one row");
                }
                for (int i = 0; i < parts.size(); i++) {
                    Column column = Columns.full(batch.column(query.outputs().get(i).id()));
                    // Constants of the plan, which stays as long as the statement.
                    hold(column.sizeBytes());
                    bytes += column.sizeBytes();
                    parts.get(i).add(column);
                }
                if (!limit.allows(rows, bytes)) {
                    break;
                }
            }
        }
        Column[] out = new Column[parts.size()];
        for (int i = 0; i < out.length; i++) {
            DataType type = query.outputs().get(i).type();
            out[i] = parts.get(i).isEmpty() ? type.newBuilder(0).build() : Columns.concat(type, parts.get(i));
        }
        return out;
    }

    public void noteKeys() {
        isForKeys = true;
    }

    /** Whether stored parts depend on the types of what is bound. */
    public boolean isForKeys() {
        return isForKeys;
    }
}

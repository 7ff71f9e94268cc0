package io.millrace.sql.analysis.scope;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What names mean inside one SELECT, and what was found while its expressions were bound. Used by one thread. */
public final class SelectScope {

    /** arrayJoin(array) somewhere in an expression: one more slot, and the rows multiply. */
    public record Unfolding(Bound array, Bound.Slot slot) {
        public PlanNode of(PlanNode input) {
            return new ArrayJoinNode(input, List.of(array), input.layout().plus(List.of(slot)), false);
        }
    }

    private record AggregateKey(String name, List<Bound> parameters, List<Bound> arguments) {}

    private final Analyzer analyzer;
    private final Query.@Nullable Select select;
    private final @Nullable SelectScope outer;
    private final Aliases aliases = new Aliases();
    private final Map<String, Expression> named = new HashMap<>();
    private final Map<String, Supplier<PlannedQuery>> commonTables = new HashMap<>();
    private final Map<String, Bound.Constant> viewArguments = new HashMap<>();
    private final Map<AggregateKey, AggregateCall> aggregates = new LinkedHashMap<>();
    private final Map<Bound, Unfolding> unfoldings = new LinkedHashMap<>();
    private final Map<String, Integer> subqueryNumbers = new HashMap<>();
    private @Nullable FromClause from;
    private @Nullable SpreadSelect spread;
    private @Nullable String aggregatesForbidden;
    private @Nullable String line;
    /** A table in the WITH of the outer scope that this one does not see. */
    private @Nullable String hiddenTable;
    /** Only in the scope between an expression and a subquery in it. */
    private @Nullable OuterValues outerValues;
    private boolean isCorrelated;
    /** The left side of the join whose right side is being analyzed. */
    private List<ScopeTable> joinedTables = List.of();

    public SelectScope(Analyzer analyzer, Query.@Nullable Select select, @Nullable SelectScope outer) {
        this.analyzer = analyzer;
        this.select = select;
        this.outer = outer;
    }

    public Analyzer analyzer() {
        return analyzer;
    }

    /** The query on one line, for messages. */
    public String line() {
        String text = line;
        if (text == null) {
            text = select == null ? "" : QueryLine.of(select);
            line = text;
        }
        return text;
    }

    /** An error whose message ends with the query. */
    public UserException error(ErrorCode code, String message) {
        return new UserException(code, message + ". In scope " + line());
    }

    /** Whether {@code _shard_num}, {@code shardNum} or {@code shardCount} stands anywhere in the query. */
    public boolean asksForShard() {
        return SyntaxTrees.any(select,
                node -> (node instanceof Expression.Identifier name
                        && name.parts().getLast().equals(TableSpread.SHARD_NUMBER))
                        || (node instanceof Expression.FunctionCall call && call.name().matches("shard(Num|Count)")));
    }

    /** Whether {@code *} or a pattern of COLUMNS stands anywhere in the query. */
    public boolean hasMatcher() {
        return SyntaxTrees.any(select,
                node -> node instanceof Expression.Asterisk || node instanceof Expression.ColumnsMatching);
    }

    public void use(FromClause clause) {
        from = clause;
    }

    public void useSpread(SpreadSelect first) {
        spread = first;
    }

    /** Null unless the first table of FROM is spread. */
    public @Nullable SpreadSelect spread() {
        return spread;
    }

    /**
     * For a JOIN or IN whose right side has just been analyzed.
     *
     * @param ownValuesBefore {@link Analyzer#ownValueCount} before that
     */
    public SpreadSelect.Pairing pairing(String operator, boolean isGlobal, int ownValuesBefore) {
        return spread == null || isGlobal ? SpreadSelect.Pairing.NONE
                : spread.pairing(operator, analyzer.ownValueCount() > ownValuesBefore);
    }

    public FromClause from() {
        FromClause clause = from;
        return clause == null
                ? FromClause.nothing()
                : clause;
    }

    public void define(String name, Supplier<PlannedQuery> query) {
        commonTables.put(name, query);
    }

    /** What plans a WITH query anew for each use; null when there is none of this name. */
    public @Nullable Supplier<PlannedQuery> commonTable(String name) {
        Supplier<PlannedQuery> own = commonTables.get(name);
        SelectScope next = outer != null && name.equals(hiddenTable) ? outer.outer : outer;
        return own != null || next == null ? own : next.commonTable(name);
    }

    /** The scope for the query of a table in this WITH. There, its name means what it means outside. */
    public SelectScope withoutTable(String name) {
        SelectScope inner = new SelectScope(analyzer, null, this);
        inner.hiddenTable = name;
        return inner;
    }

    /** Equal only for equal subqueries of this SELECT. In another one, the same text may read other tables of WITH. */
    public int numberOf(Query subquery) {
        return subqueryNumbers.computeIfAbsent(SqlText.format(subquery), _ -> analyzer.newSubqueryNumber());
    }

    /** The scope for a subquery in an expression of this one. */
    public SelectScope forSubquery(OuterValues values) {
        SelectScope inner = new SelectScope(analyzer, null, this);
        inner.outerValues = values;
        return inner;
    }

    /** What a name means in the expression around this subquery; null if nothing. A subquery in FROM does not see its own SELECT. */
    public @Nullable Bound outerValue(List<String> parts) {
        Bound found = outerValues != null ? outerValues.find(parts) : outer == null ? null : outer.outerValue(parts);
        isCorrelated |= found instanceof Bound.Slot;
        return found;
    }

    /** Whether it is a slot that {@link #outerValue} gave, here or further out. */
    public boolean isOuterValue(Bound bound) {
        return outerValues != null && outerValues.valueOf(bound) != null || outer != null && outer.isOuterValue(bound);
    }

    /** Whether this SELECT has no GROUP BY, and what is bound of it so far depends on an outer row. */
    public boolean hasOneGroupPerOuterRow() {
        return isCorrelated && select != null && select.groupBy() == null;
    }

    /** False for the expressions of a table's definition. */
    public boolean isOfSelect() {
        return select != null;
    }

    /** Runs the analysis of a join's right side. */
    public FromClause beside(FromClause left, Supplier<FromClause> right) {
        joinedTables = left.tables();
        try {
            return right.get();
        } finally {
            joinedTables = List.of();
        }
    }

    /** Whether the right side of a join is being analyzed. */
    public boolean isBesideTable() {
        return !joinedTables.isEmpty();
    }

    /** Whether the name is a column of a table that this subquery is joined with. */
    public boolean isLateral(List<String> parts) {
        return joinedTables.stream()
                .anyMatch(t -> t.column(String.join(".", parts.subList(t.qualifierLength(parts), parts.size())))
                        .isPresent())
                || outer != null && outer.isLateral(parts);
    }

    public void defineViewArgument(String name, Bound.Constant value) {
        viewArguments.put(name, value);
    }

    /** What the caller of the enclosing view gave for {@code {name:Type}}; null if nothing. */
    public Bound.@Nullable Constant viewArgument(String name) {
        return outer == null ? viewArguments.get(name) : outer.viewArgument(name);
    }

    public void defineNamed(String name, Expression expression) {
        named.put(name, expression);
        alias(name, expression);
    }

    /** {@code WITH expression AS name} of an enclosing query. */
    @Nullable
    public Expression outerNamed(String name) {
        for (SelectScope scope = outer; scope != null; scope = scope.outer) {
            Expression expression = scope.named.get(name);
            if (expression != null) {
                return expression;
            }
        }
        return null;
    }

    /** The aliases of this SELECT and of those around it, visible here or not. */
    public Stream<String> givenNames() {
        return Stream.concat(aliases.names().stream(), outer == null ? Stream.empty() : outer.givenNames());
    }

    public void alias(String name, Expression expression) {
        Expression before = aliases.define(name, expression);
        if (before != null && !before.equals(expression)) {
            throw error(ErrorCode.MULTIPLE_EXPRESSIONS_FOR_ALIAS,
                    "Multiple expressions " + QueryLine.of(expression) + " AS " + name + " and "
                            + QueryLine.of(before) + " AS " + name + " for alias " + name);
        }
    }

    public Aliases aliases() {
        return aliases;
    }

    /** The alias's expression unless it is being bound right now. */
    @Nullable
    public Expression aliasOf(String name) {
        return aliases.expression(name);
    }

    /** What an alias stands for: one and the same wherever it is used, unless aggregates in it are not allowed here. */
    public Bound bindAlias(String name, Expression expression, Function<Expression, Bound> binder) {
        return aliases.bind(name, expression, binder,
                known -> aggregatesForbidden == null || !containsAggregate(known));
    }

    /** Binds a lambda's body with values in place of its parameters. */
    public Bound inLambda(Map<String, ? extends Bound> parameters, Expression body,
            Function<Expression, Bound> binder) {
        aliases.enterLambda(parameters);
        try {
            return binder.apply(body);
        } finally {
            aliases.leaveLambda();
        }
    }

    @Nullable
    public Bound parameter(String name) {
        return aliases.parameter(name);
    }

    /** Runs with aggregates forbidden; {@code where} completes "Aggregate function x is found …". */
    public <T> T withoutAggregates(String where, Supplier<T> action) {
        String before = aggregatesForbidden;
        aggregatesForbidden = before == null ? where : before;
        try {
            return action.get();
        } finally {
            aggregatesForbidden = before;
        }
    }

    public void requireAggregatesAllowed(Expression call) {
        if (aggregatesForbidden != null) {
            throw new UserException(ErrorCode.ILLEGAL_AGGREGATION,
                    "Aggregate function " + QueryLine.of(call) + " is found "
                            + aggregatesForbidden + " in query");
        }
    }

    public Bound.Slot aggregate(String name, List<Bound> parameters, List<Bound> arguments,
            AggregateFunction function) {
        return aggregates
                .computeIfAbsent(new AggregateKey(name, parameters, arguments), k -> new AggregateCall(function,
                        arguments, analyzer.newSlot(function.declaredType(), name)))
                .slot();
    }

    public List<AggregateCall> aggregates() {
        return new ArrayList<>(aggregates.values());
    }

    public boolean isAggregate(int slot) {
        return aggregates.values().stream().anyMatch(a -> a.slot().id() == slot);
    }

    public boolean containsAggregate(Bound bound) {
        return !aggregates.isEmpty() && Parts.any(bound, b -> b instanceof Bound.Slot s && isAggregate(s.id()));
    }

    /** @throws UserException if the array is not known before a lambda is called */
    public Bound.Slot unfold(Bound array, DataType element) {
        if (Parts.readsOuterParameter(array)) {
            throw error(ErrorCode.BAD_ARGUMENTS, "Expression in arrayJoin cannot depend on lambda argument");
        }
        return unfoldings.computeIfAbsent(array, a -> new Unfolding(a, analyzer.newSlot(element, "arrayJoin"))).slot();
    }

    public List<Unfolding> unfoldings() {
        return new ArrayList<>(unfoldings.values());
    }

    /** Removes and returns the unfoldings after the first {@code count}: another step multiplies the rows for them. */
    public List<Unfolding> takeUnfoldingsFrom(int count) {
        List<Unfolding> taken = unfoldings().subList(count, unfoldings.size());
        taken.forEach(u -> unfoldings.remove(u.array()));
        return taken;
    }
}

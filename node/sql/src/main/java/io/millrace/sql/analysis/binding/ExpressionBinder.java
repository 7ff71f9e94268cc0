package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.AnalysisLimits;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Expressions of one scope into typed ones. */
public final class ExpressionBinder {
    private final SelectScope scope;
    private final Analyzer analyzer;
    private final Identifiers identifiers;
    private final CallBinder calls;
    private final Matchers matchers;
    private final NamedLambdas lambdas;
    private final WindowCalls windows;

    public ExpressionBinder(SelectScope scope) {
        this.scope = scope;
        this.analyzer = scope.analyzer();
        this.identifiers = new Identifiers(scope, this);
        this.calls = new CallBinder(scope, this);
        this.matchers = new Matchers(scope, this);
        this.lambdas = new NamedLambdas(scope, this);
        this.windows = new WindowCalls(scope, this);
    }

    /** One that sees no names of the query. */
    public static ExpressionBinder apart(Analyzer analyzer) {
        return new ExpressionBinder(new SelectScope(analyzer, null, null));
    }

    /** One that sees only the columns of a table, for expressions of its definition. No rows are planned through it. */
    public static ExpressionBinder over(Analyzer analyzer, ScopeTable table) {
        ExpressionBinder binder = apart(analyzer);
        binder.scope.use(FromClause.of(table, (_, _) -> ValuesNode.oneRow(), _ -> true, null));
        return binder;
    }

    public WindowCalls windows() {
        return windows;
    }

    public SelectScope scope() {
        return scope;
    }

    Identifiers identifiers() {
        return identifiers;
    }

    public CallBinder calls() {
        return calls;
    }

    public Matchers matchers() {
        return matchers;
    }

    public Bound bind(Expression expression) {
        AnalysisLimits limits = analyzer.limits();
        return limits.limitsExpressions() ? limits.expression(() -> bindByKind(expression)) : bindByKind(expression);
    }

    private Bound bindByKind(Expression expression) {
        return switch (expression) {
            case Literal l -> Literals.of(l);
            case Expression.Identifier i -> identifiers.resolve(i);
            case Expression.Aliased a -> aliased(a);
            case Expression.FunctionCall c -> call(
                    new Expression.FunctionCall(c.name(), c.parameters(), matchers.arguments(c)));
            case Expression.WindowCall w -> windows.bind(w);
            case Expression.Cast c -> cast(c);
            case Expression.ArrayExpression a -> array(matchers.expand(a.elements()));
            case Expression.TupleExpression t -> tuple(matchers.expand(t.elements()));
            case Expression.Lambda l -> throw scope.error(ErrorCode.UNEXPECTED_EXPRESSION,
                    "Unexpected lambda " + QueryLine.of(l) + ": only a function over arrays takes one");
            case Expression.Subquery s -> scalar(s);
            case Expression.Asterisk a -> throw misplaced(a);
            case Expression.ColumnsMatching m -> throw misplaced(m);
            case Expression.ColumnsListed l -> throw misplaced(l);
            case Expression.QueryParameter p -> parameter(p);
        };
    }

    public List<Bound> bindAll(List<Expression> expressions) {
        return expressions.stream().map(this::bind).toList();
    }

    private UserException misplaced(Expression matcher) {
        return scope.error(ErrorCode.UNSUPPORTED_METHOD,
                "Matcher " + QueryLine.of(matcher) + " is allowed only in the list of SELECT and among arguments");
    }

    public static UserException notSupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "Not supported: " + what);
    }

    private Bound aliased(Expression.Aliased a) {
        return scope.bindAlias(a.alias(), a.expression(), this::bind);
    }

    private Bound call(Expression.FunctionCall c) {
        Bound called = lambdas.call(c);
        return called != null ? called : calls.bind(lambdas.written(c));
    }

    private Bound cast(Expression.Cast c) {
        Bound value = bind(c.value());
        DataType type = DataTypes.parseDeclared(SqlText.type(c.type()));
        return calls.call("CAST", List.of(value, Bound.Constant.of(type.text())));
    }

    /** With the setting, the elements are named after their aliases and columns, if that gives each a simple name of its own. */
    public Bound tuple(List<Expression> elements) {
        Bound tuple = calls.call("tuple", bindAll(elements));
        if (!analyzer.context().settings().get(QuerySettings.ENABLE_NAMED_COLUMNS_IN_FUNCTION_TUPLE)) {
            return tuple;
        }
        List<String> names = elements.stream()
                .map(new ResultNames(scope, matchers)::of)
                .filter(name -> name.matches("(?i)(?!(null|true|false)$)[a-z_]\\w*"))
                .distinct()
                .toList();
        return names.size() == elements.size() ? analyzer.cast(tuple, new TupleType(tuple.type().innerTypes(), names))
                : tuple;
    }

    /** As in ClickHouse, literals in brackets need a common type. */
    Bound array(List<Expression> elements) {
        return array(elements, !elements.stream().allMatch(Literal.class::isInstance));
    }

    Bound array(List<Expression> elements, boolean mayMixTypes) {
        List<Bound> values = MixedSigns.aligned(bindAll(elements), analyzer);
        List<DataType> types = values.stream().map(Bound::type).toList();
        DataType element = mayMixTypes ? CastSettings.commonOrVariant(types, analyzer.context()) : Supertype.of(types);
        if (values.stream().allMatch(v -> v instanceof Bound.Constant)) {
            var builder = element.newBuilder(values.size());
            for (Bound v : values) {
                builder.appendFrom(((Bound.Constant) analyzer.cast(v, element)).value(), 0);
            }
            Column array = new ArrayColumn(new int[] {0, values.size()}, 0, 1,
                    builder.build());
            return new Bound.Constant(new ArrayType(element), array);
        }
        return calls.call("array", values.stream().map(v -> analyzer.cast(v, element)).toList());
    }

    private Bound parameter(Expression.QueryParameter p) {
        DataType type = DataTypes.parse(SqlText.type(p.type()));
        Bound.Constant argument = scope.viewArgument(p.name());
        if (argument != null) {
            return viewArgument(p.name(), argument, type);
        }
        String text = analyzer.context()
                .parameter(p.name())
                .orElseThrow(() -> new UserException(
                        ErrorCode.UNKNOWN_QUERY_PARAMETER, "Substitution `" + p.name() + "` is not set"));
        if (text.equals("\\N") && type.isNullable()) {
            return Bound.Constant.defaultOf(type);
        }
        try {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            // Clients escape texts as in tab-separated files. Arrays and the like read their own escapes.
            StringColumnBuilder given = new StringColumnBuilder(1);
            given.append(TypeTraits.plain(type).innerTypes().isEmpty() ? ValueText.unescaped(bytes) : bytes);
            return analyzer.cast(new Bound.Constant(StringType.STRING, given.build()), type);
        } catch (UserException e) {
            throw new UserException(ErrorCode.BAD_QUERY_PARAMETER,
                    "Value " + text + " cannot be parsed as " + type.text()
                            + " for query parameter '" + p.name() + "'",
                    e);
        }
    }

    /** A value of another type is read from its text, as any query parameter is. */
    private Bound viewArgument(String name, Bound.Constant value, DataType type) {
        try {
            boolean isReady = value.type().equals(type) || value.value().isNull(0);
            return analyzer.cast(isReady ? value : analyzer.cast(value, StringType.STRING), type);
        } catch (UserException e) {
            throw new UserException(ErrorCode.BAD_QUERY_PARAMETER,
                    "Parameter " + name + " of the view must be " + type.text() + ": " + e.getMessage(), e);
        }
    }

    /** The one value of a subquery; NULL when it has no rows. */
    private Bound scalar(Expression.Subquery s) {
        ExpressionSubquery subquery = new ExpressionSubquery(this, s.query());
        if (subquery.isCorrelated()) {
            return subquery.scalar();
        }
        PlannedQuery planned = subquery.planned();
        Column[] columns = analyzer.run(planned, 1);
        if (columns.length > 1) {
            return row(planned, columns);
        }
        DataType type = TypeTraits.asNullable(planned.outputs().getFirst().type());
        if (columns[0].rowCount() == 0) {
            if (!type.isNullable()) {
                throw new UserException(ErrorCode.INCORRECT_RESULT_OF_SCALAR_SUBQUERY,
                        "Scalar subquery returned empty result of type "
                                + type.text() + " which cannot be Nullable");
            }
            return Bound.Constant.defaultOf(type);
        }
        return analyzer.cast(new Bound.Constant(planned.outputs().getFirst().type(), columns[0]), type);
    }

    /** Several columns of a scalar subquery make a tuple. */
    private static Bound row(PlannedQuery planned, Column[] columns) {
        List<DataType> types = planned.outputs().stream().map(Bound::type).toList();
        if (columns[0].rowCount() == 0) {
            return Bound.Constant.defaultOf(TypeTraits.asNullable(new TupleType(types)));
        }
        Set<String> names = new LinkedHashSet<>();
        for (String name : planned.names()) {
            String unique = name;
            for (int repeat = 1; !names.add(unique); repeat++) {
                unique = name + "_" + repeat;
            }
        }
        return new Bound.Constant(new TupleType(types, List.copyOf(names)),
                new TupleColumn(Arrays.stream(columns).map(Columns::full).toList(), 1));
    }

    /** Whether a subquery has rows. */
    Bound exists(Expression.Subquery s) {
        ExpressionSubquery subquery = new ExpressionSubquery(this, s.query());
        if (subquery.isCorrelated()) {
            return subquery.exists();
        }
        PlannedQuery planned = subquery.planned();
        PlannedQuery first = planned.with(new LimitNode(planned.node(), 1, 0));
        return Bound.Constant.of(NumberType.UINT8, analyzer.run(first, Long.MAX_VALUE)[0].rowCount() > 0 ? 1 : 0);
    }

    /** An integer that is known before the query runs, as LIMIT wants it. */
    public long constantInteger(Expression expression, String clause) {
        Bound bound = bind(expression);
        if (bound instanceof Bound.Constant c && NumberRules.isInteger(TypeTraits.plain(c.type()))
                && !c.value().isNull(0)) {
            long value = LongInput
                    .of(ColumnShapes.withoutNulls(c.value()), TypeTraits.plain(c.type()))
                    .at(0);
            if (value < 0) {
                throw notSupported("a negative number in " + clause);
            }
            return value;
        }
        throw new UserException(ErrorCode.INVALID_LIMIT_EXPRESSION,
                "The value " + QueryLine.of(expression) + " of " + clause
                        + " expression is not representable as UInt64");
    }

}

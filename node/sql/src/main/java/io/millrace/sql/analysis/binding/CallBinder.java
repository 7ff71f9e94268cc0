package io.millrace.sql.analysis.binding;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.sql.rule.ExpressionFactory;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.window.WindowFunctions;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Function calls: those that are syntax in disguise, aggregate functions, functions with lambdas, and plain ones. */
public final class CallBinder implements ExpressionFactory {
    /** Aggregate functions that return one of their values, with its declared type. */
    private static final Set<String> CHOOSING = Set.of("min", "max", "any", "anyLast", "argMin", "argMax");

    private final SelectScope scope;
    private final Analyzer analyzer;
    private final ExpressionBinder binder;
    private final Memberships memberships;
    private final ArrayCalls arrays;
    private final CallRewriter rewriter = new CallRewriter(this);
    private int lazyDepth;

    CallBinder(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.analyzer = scope.analyzer();
        this.binder = binder;
        this.memberships = new Memberships(scope, binder);
        this.arrays = new ArrayCalls(scope, binder, this);
    }

    Bound bind(FunctionCall call) {
        return switch (call.name()) {
            case "in", "notIn", "globalIn", "globalNotIn" -> memberships.bind(call);
            case "exists" ->
                call.arguments().size() == 1 && call.arguments().getFirst() instanceof Expression.Subquery s
                        ? binder.exists(s)
                        : lookUp(call);
            case "grouping" -> binder.windows().grouping(call);
            case "arrayJoin" -> arrayJoin(call);
            case "indexHint" -> indexHint(call);
            case "array" -> binder.array(call.arguments(), true);
            case "tuple" -> binder.tuple(call.arguments());
            case "untuple" -> throw scope.error(ErrorCode.UNSUPPORTED_METHOD,
                    "Function untuple is allowed only in the list of SELECT and among arguments");
            case "joinGet", "joinGetOrNull" -> {
                if (scope.spread() != null && !analyzer.setting(QuerySettings.PREFER_GLOBAL_IN_AND_JOIN)) {
                    throw new UserException(ErrorCode.NOT_IMPLEMENTED, call.name()
                            + " with each shard's own table is not supported. Write "
                            + "LEFT ANY JOIN, or set prefer_global_in_and_join = 1 to use the table of this node's shard");
                }
                yield new Lookups(binder).joinGet(call);
            }
            case "formatRow", "formatRowNoNewline" -> RowFormatting.bind(call, binder);
            case "caseWithExpression" -> caseWithExpression(call);
            case "arrayFold" -> arrays.fold(call);
            case "arrayReduce" -> arrays.reduce(call);
            case "initializeAggregation" -> StateCalls.initialize(binder.bindAll(call.arguments()), this);
            case "finalizeAggregation" -> StateCalls.finish(binder.bindAll(call.arguments()), this);
            case "runningAccumulate" -> StateCalls.running(binder.bindAll(call.arguments()), this);
            default -> lookUp(call);
        };
    }

    private Bound lookUp(FunctionCall call) {
        if (DictionaryCalls.isOne(call.name())) {
            return new DictionaryCalls(call, binder).bind();
        }
        Expression rewritten = rewriter.rewrite(call);
        if (rewritten != null) {
            return binder.bind(rewritten);
        }
        FunctionDefinition definition = BuiltInFunctions.registry().find(call.name());
        if (definition == null || !call.parameters().isEmpty()) {
            String aggregate = AggregateRegistry.builtIn().canonicalName(call.name());
            if (aggregate != null) {
                return aggregate(call, aggregate);
            }
        }
        HigherOrderFunction higherOrder = BuiltInFunctions.registry().findHigherOrder(call.name());
        if (higherOrder != null && !call.arguments().isEmpty() && (definition == null || call.arguments()
                .getFirst()
                .withoutAlias() instanceof Expression.Lambda)) {
            return arrays.higherOrder(call, higherOrder);
        }
        if (definition == null) {
            throw unknownFunction(call.name());
        }
        List<Bound> arguments = TokenSearches.arguments(call, bindArguments(definition.name(), call.arguments()),
                scope);
        return NodeValues.of(definition.name(), arguments, call(definition, arguments), scope);
    }

    private List<Bound> bindArguments(String function, List<Expression> arguments) {
        boolean lazy = Evaluator.isLazy(function);
        lazyDepth += lazy ? 1 : 0;
        try {
            return binder.bindAll(arguments);
        } finally {
            lazyDepth -= lazy ? 1 : 0;
        }
    }

    /** Always 1. The arguments are checked, but never computed for a row. */
    private Bound indexHint(FunctionCall call) {
        int unfoldingCount = scope.unfoldings().size();
        var _ = bindArguments("and", call.arguments());
        var _ = scope.takeUnfoldingsFrom(unfoldingCount);
        return Bound.Constant.of(NumberType.UINT8, 1);
    }

    /** As in ClickHouse, a FixedString loses its padding when it becomes a String here. A multiIf of two values would keep it. */
    private Bound caseWithExpression(FunctionCall call) {
        List<Bound> branches = bindArguments("multiIf", CallRewriter.caseBranches(call.arguments()));
        Bound choice = call("multiIf", branches);
        if (TypeTraits.plain(choice.type()) != StringType.STRING
                || branches.stream().noneMatch(CallBinder::isFixedString)) {
            return choice;
        }
        return call("multiIf",
                branches.stream().map(each -> isFixedString(each) ? call("toString", List.of(each)) : each).toList());
    }

    private static boolean isFixedString(Bound value) {
        return TypeTraits.plain(value.type()) instanceof FixedStringType;
    }

    /** The interval an expression is, looked up through aliases; null when it is none. */
    @Nullable
    FunctionCall intervalOf(Expression expression) {
        Expression plain = expression.withoutAlias();
        if (plain instanceof FunctionCall call && call.name().startsWith("toInterval")
                && call.arguments().size() == 1) {
            return withNumericCount(call);
        }
        if (plain instanceof Expression.Identifier i && i.parts().size() == 1 && scope.parameter(i.joined()) == null) {
            Expression alias = scope.aliasOf(i.joined());
            return alias == null || alias.equals(plain) ? null : intervalOf(alias);
        }
        return null;
    }

    /** Standard SQL quotes the number: {@code INTERVAL '1' HOUR}. */
    private static FunctionCall withNumericCount(FunctionCall interval) {
        if (!(interval.arguments().getFirst() instanceof Literal.StringLiteral count)) {
            return interval;
        }
        if (!count.value().matches("[+-]?[0-9]{1,18}")) {
            throw new UserException(ErrorCode.CANNOT_PARSE_TEXT,
                    "The length of an interval must be an integer, not '" + count.value() + "'");
        }
        return FunctionCall.of(interval.name(), Literal.IntegerLiteral.of(Long.parseLong(count.value())));
    }

    /** The members of a tuple that is written out, perhaps behind an alias; null when the expression is none. */
    @Nullable
    public List<Expression> tupleOf(Expression expression) {
        return switch (expression.withoutAlias()) {
            case Expression.TupleExpression t -> t.elements();
            case FunctionCall c when c.name().equals("tuple") -> c.arguments();
            case Expression.Identifier i when i.parts().size() == 1 && scope.parameter(i.joined()) == null -> {
                Expression alias = scope.aliasOf(i.joined());
                yield alias == null || alias.equals(i) ? null : tupleOf(alias);
            }
            default -> null;
        };
    }

    private UserException unknownFunction(String name) {
        if (WindowFunctions.has(name)) {
            return refusal(ErrorCode.BAD_ARGUMENTS, "Window function " + name + " needs OVER");
        }
        List<String> names = new ArrayList<>(BuiltInFunctions.registry().names());
        names.addAll(AggregateRegistry.builtIn().names());
        return new UserException(ErrorCode.UNKNOWN_FUNCTION,
                "Function with name `" + name + "` does not exist. In scope " + scope
                        .line() + NearestNames.hint(name, names));
    }

    @Override
    public Bound.Slot newSlot(DataType type, String name) {
        return analyzer.newSlot(type, name);
    }

    @Override
    public Bound cast(Bound value, DataType type) {
        return analyzer.cast(value, type);
    }

    @Override
    public Bound call(String name, List<Bound> arguments) {
        return call(analyzer.function(name), arguments);
    }

    public Bound call(FunctionDefinition definition, List<Bound> arguments) {
        List<Bound> aligned = MixedSigns.arguments(definition.name(),
                ComparedTexts.arguments(definition.name(), arguments, this), analyzer);
        return MixedSigns.result(definition.name(), aligned, resolve(definition, aligned), analyzer);
    }

    private Bound resolve(FunctionDefinition definition, List<Bound> arguments) {
        if (TupleComparison.isOne(definition.name(), arguments)) {
            return TupleComparison.bind(definition.name(), arguments.get(0), arguments.get(1), this);
        }
        if (definition.has(Trait.PER_QUERY)) {
            analyzer.notePerQuery();
        }
        List<Argument> described = arguments.stream()
                .map(a -> new Argument(definition.has(Trait.SEES_DECLARED_TYPES) ? a.declaredType() : a.type(),
                        a instanceof Bound.Constant c ? c.value()
                                : null))
                .toList();
        QueryContext context = analyzer.context();
        Resolved resolved;
        try {
            resolved = FunctionBinder.bind(definition, described, context);
        } catch (UserException e) {
            throw inScope(e);
        }
        boolean constant = arguments.stream().allMatch(a -> a instanceof Bound.Constant);
        if (constant && !definition.has(Trait.VOLATILE)) {
            Column[] columns = arguments.stream().map(a -> ((Bound.Constant) a).value()).toArray(Column[]::new);
            try {
                return new Bound.Constant(resolved.type(), Columns.full(resolved.kernel().apply(columns, 1)));
            } catch (UserException e) {
                // A branch that is never taken may hold a constant that cannot be computed.
                if (lazyDepth == 0) {
                    throw inScope(e);
                }
            }
        }
        boolean isBuiltIn = definition.equals(BuiltInFunctions.registry().find(definition.name()));
        return new Bound.Call(definition, arguments, resolved.type(), resolved.kernel(),
                isBuiltIn ? new CallOrigin.BuiltIn(described, context.settings()) : null);
    }

    /** The members of a value that is a tuple. */
    List<Bound> tupleElements(Bound tuple) {
        List<Bound> elements = new ArrayList<>();
        for (int i = 1; i <= ((TupleType) tuple.type()).elements().size(); i++) {
            elements.add(call("tupleElement", List.of(tuple, Bound.Constant.of(NumberType.UINT32, i))));
        }
        return elements;
    }

    UserException inScope(UserException e) {
        String message = e.getMessage();
        if (message == null || message.contains("In scope ") || scope.line().isEmpty()) {
            return e;
        }
        return new UserException(e.code(), message + ": In scope " + scope.line(), e);
    }

    UserException refusal(ErrorCode code, String message) {
        return inScope(new UserException(code, message));
    }

    private Bound arrayJoin(FunctionCall call) {
        if (call.arguments().size() != 1) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Function arrayJoin requires exactly 1 argument, got "
                            + call.arguments().size());
        }
        Bound array = unfoldable(binder.bind(call.arguments().getFirst()));
        return scope.unfold(array, ((ArrayType) array.type()).element());
    }

    /** An array as it is, a map as the array of its entries. */
    public Bound unfoldable(Bound value) {
        if (!(Subcolumn.mapAsArray(value.type()) instanceof ArrayType type)) {
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "ARRAY JOIN requires array argument, got " + value.type().text());
        }
        return analyzer.cast(value, type);
    }

    /** What {@code value.path} means; null if there is no such part. */
    @Nullable
    public Bound subcolumn(Bound value, String path) {
        return Subcolumn.find(value.type(), path) == null ? null
                : call("getSubcolumn", List.of(value, Bound.Constant.of(path)));
    }

    private Bound aggregate(FunctionCall call, String canonical) {
        scope.requireAggregatesAllowed(call);
        boolean star = call.arguments().size() == 1 && call.arguments().getFirst() instanceof Expression.Asterisk;
        List<Expression> written = star && canonical.startsWith("count") ? List.of() : call.arguments();

        List<Bound> arguments = scope.withoutAggregates("inside another aggregate function",
                () -> binder.bindAll(written));
        List<Argument> constants = parameters(call.parameters());
        Bound value = aggregate(implementation(canonical), constants, binder.bindAll(call.parameters()), arguments);
        return scope.hasOneGroupPerOuterRow() ? nullWithoutRows(canonical, value) : value;
    }

    /** In a correlated subquery an aggregate of no rows is NULL, as in ClickHouse. A count is 0, as in standard SQL. */
    private Bound nullWithoutRows(String name, Bound aggregate) {
        if (name.startsWith("count") || name.startsWith("uniq")
                || !TypeTraits.asNullable(aggregate.type()).isNullable()) {
            return aggregate;
        }
        Bound hasRows = binder.bind(FunctionCall.of("greater", FunctionCall.of("count"), Literal.IntegerLiteral.of(0)));
        return call("if", List.of(hasRows, aggregate, binder.bind(Literal.NullLiteral.NULL)));
    }

    /** The aggregate function that computes one of this name. */
    static String implementation(String canonical) {
        return switch (canonical) {
            case "countDistinct" -> "uniqExact";
            case "countDistinctIf", "countIfDistinct" -> "uniqExactIf";
            default -> canonical;
        };
    }

    private Bound aggregate(String name, List<Argument> constants, List<Bound> parameters, List<Bound> arguments) {
        AggregateFunction function = function(name, constants, arguments);
        ConstantFactor factor = ConstantFactor.in(name, arguments);
        if (factor != null) {
            DataType inner = function(name, constants, List.of(factor.of())).type();
            Bound probe = call(factor.operator(), factor.around(new Bound.Parameter(0, inner)));
            if (probe.type().equals(function.type())) {
                return call(factor.operator(), factor.around(aggregate(name, constants, parameters, List.of(factor
                        .of()))));
            }
        }
        return scope.aggregate(name, parameters, arguments, function);
    }

    static AggregateFunction function(String name, List<Argument> constants, List<Bound> arguments) {
        AggregateFunction function = AggregateRegistry.builtIn()
                .bind(name, constants, arguments.stream().map(Bound::type).toList());
        boolean keepsName = CHOOSING.contains(name) && function.type().equals(arguments.getFirst().type());
        return keepsName
                ? function.declaredAs(arguments.getFirst().declaredType())
                : function;
    }

    /** What stands in an aggregate function's first parentheses. */
    List<Argument> parameters(List<Expression> written) {
        List<Argument> constants = new ArrayList<>();
        for (Bound parameter : binder.bindAll(written)) {
            if (!(parameter instanceof Bound.Constant c)) {
                throw new UserException(ErrorCode.PARAMETERS_TO_AGGREGATE_FUNCTIONS_MUST_BE_LITERALS,
                        "Parameters to aggregate functions must be literals");
            }
            constants.add(new Argument(c.type(), c.value()));
        }
        return constants;
    }
}

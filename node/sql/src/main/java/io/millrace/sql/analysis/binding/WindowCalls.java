package io.millrace.sql.analysis.binding;

import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.Argument;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Window;
import io.millrace.sql.window.WindowFrame;
import io.millrace.sql.window.WindowFunction;
import io.millrace.sql.window.WindowFunctions;
import io.millrace.sql.window.WindowUse;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls with OVER and the calls of {@code grouping} in one SELECT. Each is a slot that a later step fills. */
public final class WindowCalls {
    /** PARTITION BY and ORDER BY. Calls with an equal sorting share one sort. */
    public record Sorting(List<Bound> partitionBy, List<Key> orderBy) {}

    /** An element of a window's ORDER BY. */
    public record Key(Bound value, boolean descending, boolean nullsFirst) {}

    /** A call, before its expressions are put over the groups. */
    public record Call(String name, List<Expression> parameters, List<Bound> arguments, Sorting sorting,
            @Nullable WindowFrame frame) {
        /** All that it reads. */
        public Stream<Bound> inputs() {
            return Stream
                    .of(arguments.stream(), sorting.partitionBy().stream(), sorting.orderBy().stream().map(Key::value))
                    .flatMap(each -> each);
        }
    }

    private final SelectScope scope;
    private final ExpressionBinder binder;
    private final Map<Call, Bound.Slot> calls = new LinkedHashMap<>();
    private final Map<List<Bound>, Bound.Slot> groupings = new LinkedHashMap<>();
    /** Null while the clauses before the SELECT list are bound. */
    private @Nullable WindowClauses clauses;

    WindowCalls(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.binder = binder;
    }

    /** Window calls are refused until this is called. */
    public void allow(List<Window.Definition> named) {
        clauses = new WindowClauses(named, binder);
    }

    public Map<Call, Bound.Slot> calls() {
        return Collections.unmodifiableMap(calls);
    }

    /** The calls of {@code grouping}, by their arguments. */
    public Map<List<Bound>, Bound.Slot> groupings() {
        return Collections.unmodifiableMap(groupings);
    }

    public boolean hasWindow(Bound bound) {
        return !calls.isEmpty() && Parts.any(bound, calls::containsValue);
    }

    public boolean hasGrouping(Bound bound) {
        return !groupings.isEmpty() && Parts.any(bound, groupings::containsValue);
    }

    /** @param where completes "A window function is found …" */
    public void refuseWindow(Bound bound, String where) {
        if (hasWindow(bound)) {
            throw refusal(ErrorCode.ILLEGAL_AGGREGATION, "A window function is found " + where);
        }
    }

    /** For an expression that is computed before GROUP BY. */
    public void refuseAny(Bound bound, String where) {
        refuseWindow(bound, where);
        if (hasGrouping(bound)) {
            throw refusal(ErrorCode.ILLEGAL_AGGREGATION, "Function grouping is found " + where);
        }
    }

    Bound grouping(Expression.FunctionCall call) {
        requireAllowed(call);
        int count = call.arguments().size();
        if (count < 1 || count > Long.SIZE) {
            throw refusal(
                    count < 1 ? ErrorCode.TOO_FEW_ARGUMENTS_FOR_FUNCTION : ErrorCode.TOO_MANY_ARGUMENTS_FOR_FUNCTION,
                    "Function grouping takes 1 to 64 arguments, not " + count);
        }
        return groupings.computeIfAbsent(binder.bindAll(call.arguments()),
                _ -> scope.analyzer().newSlot(NumberType.UINT64, "grouping"));
    }

    Bound bind(Expression.WindowCall written) {
        WindowClauses known = requireAllowed(written);
        Window window = known.resolve(written.window());
        Sorting sorting = new Sorting(binder.bindAll(binder.matchers().expand(window.partitionBy())),
                window.orderBy()
                        .stream()
                        .map(by -> new Key(binder.bind(by.expression()), by.descending(),
                                Boolean.TRUE.equals(by.nullsFirst())))
                        .toList());
        Window.Extent frame = window.frame();
        Expression.FunctionCall function = written.function();
        Call call = new Call(function.name(), function.parameters(), arguments(function), sorting,
                frame == null ? null
                        : known.frame(frame, sorting.orderBy().stream().map(key -> key.value().type()).toList()));
        call.inputs().forEach(input -> {
            refuseWindow(input, "inside another window function");
            refuseOuterParameters(input);
        });
        DataType type = function(call, call.arguments()).declaredType();
        return calls.computeIfAbsent(call, _ -> scope.analyzer().newSlot(type, call.name()));
    }

    private WindowClauses requireAllowed(Expression call) {
        if (clauses == null) {
            throw refusal(ErrorCode.ILLEGAL_AGGREGATION,
                    QueryLine.of(call) + " is allowed only in the SELECT list and the clauses after GROUP BY");
        }
        return clauses;
    }

    private void refuseOuterParameters(Bound input) {
        if (Parts.readsOuterParameter(input)) {
            throw refusal(ErrorCode.NOT_FOUND_COLUMN_IN_BLOCK,
                    "A window function cannot read the parameter of a lambda around it");
        }
    }

    private List<Bound> arguments(Expression.FunctionCall call) {
        List<Expression> written = binder.matchers().arguments(call);
        if (written.size() == 1 && written.getFirst() instanceof Expression.Asterisk) {
            return List.of(); // count(*)
        }
        if (written.size() == 3 && call.name().equalsIgnoreCase("nonNegativeDerivative")) {
            return List.of(binder.bind(written.get(0)), binder.bind(written.get(1)), seconds(written.get(2)));
        }
        List<Bound> bound = binder.bindAll(written);
        if (bound.size() == 3 && WindowFunctions.has(call.name())) {
            // The default of lag and lead has to fit the type of the values.
            Bound fallback = MixedSigns.aligned(List.of(bound.get(0), bound.get(2)), scope.analyzer()).getLast();
            return List.of(bound.get(0), bound.get(1), fallback);
        }
        return bound;
    }

    private Bound seconds(Expression written) {
        ConstantInterval interval = ConstantInterval.of(written, binder);
        if (interval == null || interval.unit().isCalendar()) {
            throw refusal(interval == null ? ErrorCode.BAD_ARGUMENTS : ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Expected a constant interval in weeks or a shorter unit, not " + QueryLine.of(written));
        }
        return Literals.of(new Literal.FloatLiteral(interval.seconds().doubleValue()));
    }

    /** The call's function over these arguments, whose types may differ from the call's own. */
    public WindowFunction function(Call call, List<Bound> arguments) {
        if (WindowFunctions.has(call.name())) {
            if (!call.parameters().isEmpty()) {
                throw refusal(ErrorCode.BAD_ARGUMENTS, "Window function " + call.name() + " takes no parameters");
            }
            List<Argument> described = arguments.stream()
                    .map(a -> new Argument(TypeTraits.withoutLowCardinality(a.type()),
                            a instanceof Bound.Constant c ? ColumnShapes.withoutDictionary(c.value()) : null))
                    .toList();
            return WindowFunctions.bind(new WindowUse(call.name(), described, call.frame(),
                    !call.sorting().orderBy().isEmpty(), scope.analyzer().context().serverZone()));
        }
        String name = AggregateRegistry.builtIn().canonicalName(call.name());
        if (name == null) {
            List<String> names = Stream
                    .concat(WindowFunctions.names().stream(), AggregateRegistry.builtIn().names().stream())
                    .toList();
            throw refusal(ErrorCode.UNKNOWN_AGGREGATE_FUNCTION,
                    "There is no window or aggregate function " + call.name() + NearestNames.hint(call.name(), names));
        }
        String implementation = CallBinder.implementation(name);
        List<Argument> parameters = binder.calls().parameters(call.parameters());
        List<DataType> plain = arguments.stream()
                .map(Bound::type)
                .map(type -> NothingType.isNothing(type) ? type : TypeTraits.plain(type))
                .toList();
        return WindowFunction.of(implementation, CallBinder.function(implementation, parameters, arguments),
                AggregateRegistry.builtIn().bind(implementation, parameters, plain), call.frame());
    }

    private UserException refusal(ErrorCode code, String message) {
        return binder.calls().refusal(code, message);
    }
}

package io.millrace.sql.analysis.binding;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Calls that run a lambda or an aggregate function over the elements of arrays. */
record ArrayCalls(SelectScope scope, ExpressionBinder binder, CallBinder calls) {
    /** A function that looks at a lambda's results for all elements. */
    Bound higherOrder(FunctionCall call, HigherOrderFunction function) {
        Expression first = call.arguments().getFirst().withoutAlias();
        boolean withLambda = first instanceof Expression.Lambda;
        List<Bound> arrays = binder
                .bindAll(withLambda ? call.arguments().subList(1, call.arguments().size()) : call.arguments());
        arrays = asArrays(call.name(), function, arrays);
        List<DataType> elements = arrays.stream().map(a -> ((ArrayType) a.type()).element()).toList();
        if (arrays.isEmpty()) {
            throw calls.refusal(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Function " + call.name() + " needs at least one array argument");
        }
        if (!withLambda && function.needsLambda()) {
            throw calls.refusal(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Function " + call.name() + " needs at least 2 arguments, passed " + arrays.size());
        }
        List<Bound.Parameter> parameters = elements.stream().map(scope.analyzer()::newParameter).toList();
        Bound body = parameters.getFirst();
        if (first instanceof Expression.Lambda lambda) {
            List<Bound> given = List.copyOf(parameters);
            if (given.size() == 1 && elements.getFirst() instanceof TupleType tuple
                    && tuple.elements().size() == lambda.parameters().size() && tuple.elements().size() > 1) {
                // One array of tuples is taken for as many arrays.
                given = calls.tupleElements(parameters.getFirst());
            }
            if (lambda.parameters().size() != given.size()) {
                throw calls.refusal(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                        "Function " + call.name() + " needs a lambda of as many arguments as arrays: "
                                + lambda.parameters().size() + " and " + arrays.size());
            }
            body = lambdaBody(lambda, given.stream().map(this::withoutLowCardinality).toList());
        }
        scope.analyzer().freeParameters(parameters.size());
        DataType result;
        try {
            result = function.resultType(call.name(), body.type(), elements.getFirst());
        } catch (UserException e) {
            throw calls.inScope(e);
        }
        return new Bound.HigherOrder(call.name().toLowerCase(Locale.ROOT), function, parameters, body, arrays, result);
    }

    /** Maps keep their dictionaries, because a filtered or sorted map has the type that it had. */
    private List<Bound> asArrays(String name, HigherOrderFunction function, List<Bound> arguments) {
        List<Bound> arrays = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            Bound argument = arguments.get(i);
            if (i == 0 && function.takesLimit()) {
                if (!NumberRules.isInteger(argument.type())) {
                    throw wrongArgument(name, i, "an integer", argument);
                }
            } else if (function.takesMaps() && argument.type() instanceof MapType) {
                arrays.add(calls.unfoldable(argument));
            } else if (!function.takesMaps() && argument.type() instanceof ArrayType) {
                arrays.add(withoutLowCardinality(argument));
            } else {
                throw wrongArgument(name, i, function.takesMaps() ? "a map" : "array", argument);
            }
        }
        return arrays;
    }

    private UserException wrongArgument(String name, int index, String expected, Bound found) {
        return calls.refusal(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                "Argument " + (index + 2) + " of function " + name + " must be " + expected + ". Found "
                        + found.type().text() + " instead");
    }

    private Bound withoutLowCardinality(Bound value) {
        return scope.analyzer().cast(value, TypeTraits.withoutLowCardinality(value.type()));
    }

    private Bound lambdaBody(Expression.Lambda lambda, List<? extends Bound> parameters) {
        Map<String, Bound> names = new HashMap<>();
        for (int i = 0; i < parameters.size(); i++) {
            names.put(lambda.parameters().get(i), parameters.get(i));
        }
        return scope.inLambda(names, lambda.body(), binder::bind);
    }

    /** {@code arrayFold((accumulator, element, …) -> …, array, …, initial)}. */
    Bound fold(FunctionCall call) {
        List<Expression> written = call.arguments();
        if (written.size() < 3 || !(written.getFirst().withoutAlias() instanceof Expression.Lambda lambda)) {
            throw calls.refusal(ErrorCode.TOO_FEW_ARGUMENTS_FOR_FUNCTION,
                    "Function arrayFold requires as arguments a lambda function, at least one array and an accumulator");
        }
        int arrayCount = written.size() - 2;
        if (lambda.parameters().size() != arrayCount + 1) {
            throw calls.refusal(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "First argument of function arrayFold must be a lambda function with " + (arrayCount + 1)
                            + " arguments, found " + lambda.parameters().size());
        }
        List<Bound> arguments = new ArrayList<>();
        for (Bound argument : binder.bindAll(written.subList(1, written.size()))) {
            arguments.add(withoutLowCardinality(argument));
        }
        DataType type = arguments.getLast().type();
        List<Bound.Parameter> parameters = new ArrayList<>(List.of(scope.analyzer().newParameter(type)));
        for (int i = 0; i < arrayCount; i++) {
            if (!(arguments.get(i).type() instanceof ArrayType array)) {
                throw calls.refusal(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        "Argument " + (i + 2) + " of function arrayFold must be an array, got "
                                + arguments.get(i).type().text());
            }
            parameters.add(scope.analyzer().newParameter(array.element()));
        }
        Bound body = lambdaBody(lambda, parameters);
        scope.analyzer().freeParameters(parameters.size());
        if (!TimeType.areAlike(body.type(), type)) {
            throw calls.refusal(ErrorCode.TYPE_MISMATCH,
                    "Return type of lambda function must be the same as the accumulator type, inferred return type of "
                            + "lambda: " + body.type().text() + ", inferred type of accumulator: " + type.text());
        }
        ArrayFold fold = ArrayFold.of(body, parameters);
        arguments.addAll(fold.captured());
        // Two folds over the same arrays are the same only with the same lambda.
        String name = "arrayFold(" + QueryLine.of(lambda) + ")";
        return calls.call(definition(name, new Resolved(type, fold), body.isVolatile()), arguments);
    }

    /** {@code arrayReduce('aggregate(parameters)', array, …)}. */
    Bound reduce(FunctionCall call) {
        List<Bound> arguments = binder.bindAll(call.arguments());
        if (arguments.size() < 2) {
            throw calls.refusal(ErrorCode.TOO_FEW_ARGUMENTS_FOR_FUNCTION,
                    "Number of arguments for function arrayReduce doesn't match: passed " + arguments.size()
                            + ", should be at least 2");
        }
        String text = StateCalls.aggregateText("arrayReduce", arguments.getFirst());
        List<DataType> elements = new ArrayList<>();
        for (Bound array : arguments.subList(1, arguments.size())) {
            if (!(array.type() instanceof ArrayType a)) {
                throw calls.refusal(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        "Argument " + elements.size() + " for function arrayReduce must be an array but it has type "
                                + array.type().text());
            }
            elements.add(TypeTraits.withoutLowCardinality(a.element()));
        }
        AggregateFunction aggregate = StateCalls.named(text, elements, calls);
        Resolved resolved = new Resolved(aggregate.declaredType(), new ArrayReduction(aggregate));
        return calls.call(definition("arrayReduce(" + text + ")", resolved, false),
                arguments.subList(1, arguments.size()));
    }

    static FunctionDefinition definition(String name, Resolved resolved, boolean isVolatile) {
        Set<Trait> traits = isVolatile
                ? Set.of(Trait.HANDLES_NULLS, Trait.PLAIN_RESULT, Trait.MAY_THROW, Trait.VOLATILE)
                : Set.of(Trait.HANDLES_NULLS, Trait.PLAIN_RESULT, Trait.MAY_THROW);
        return new FunctionDefinition(name, traits, (arguments, context) -> resolved);
    }
}

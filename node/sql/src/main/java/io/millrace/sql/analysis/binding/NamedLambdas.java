package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Lambda;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lambdas that WITH gives a name, {@code WITH x -> x + 1 AS next}: called like functions, and passed to functions over arrays. */
final class NamedLambdas {
    private final SelectScope scope;
    private final ExpressionBinder binder;

    NamedLambdas(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.binder = binder;
    }

    private @Nullable Lambda find(String name) {
        Expression own = scope.aliasOf(name);
        Expression found = own != null ? own : scope.outerNamed(name);
        return found instanceof Lambda lambda ? lambda : null;
    }

    /** The lambda's body over the call's arguments; null when no lambda is called so. */
    @Nullable
    Bound call(FunctionCall call) {
        String name = writtenName(call);
        Lambda lambda = find(name);
        if (lambda == null) {
            if (scope.aliases().isWithinLambda(call.name())) {
                throw scope.error(ErrorCode.UNSUPPORTED_METHOD, "Recursive lambda " + call.name());
            }
            return userFunction(call);
        }
        if (lambda.parameters().size() != call.arguments().size()) {
            throw scope.error(ErrorCode.BAD_ARGUMENTS,
                    "Lambda " + QueryLine.of(lambda) + " AS " + call.name() + " expect " + lambda.parameters().size()
                            + " arguments. Actual: " + call.arguments().size());
        }
        List<Bound> arguments = binder.bindAll(call.arguments());
        Map<String, Bound> parameters = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            parameters.put(lambda.parameters().get(i), arguments.get(i));
        }
        int before = scope.analyzer().enterWith(arguments);
        try {
            return scope.aliases().without(name, () -> scope.inLambda(parameters, lambda.body(), binder::bind));
        } finally {
            scope.analyzer().leave(before);
        }
    }

    /** The parser writes a call of GROUPING in lower case. Views that are older than that function may have a lambda of this name. */
    private String writtenName(FunctionCall call) {
        String name = call.name();
        if (!name.equals("grouping") || find(name) != null) {
            return name;
        }
        return scope.givenNames()
                .filter(given -> given.equalsIgnoreCase(name) && find(given) != null)
                .findFirst()
                .orElse(name);
    }

    /** A lambda of WITH hides one of CREATE FUNCTION. */
    private @Nullable Bound userFunction(FunctionCall call) {
        UserFunctions functions = scope.analyzer().context().userFunctions();
        if (!functions.isUsedBy(call)) {
            return null;
        }
        scope.analyzer().context().checkRunning();
        Expression expanded = functions.expand(call, name -> find(name) != null);
        return expanded.equals(call) ? null : binder.bind(expanded);
    }

    /** The call with a lambda in the place of its name. */
    FunctionCall written(FunctionCall call) {
        if (call.arguments().isEmpty() || BuiltInFunctions.registry().findHigherOrder(call.name()) == null
                || !(call.arguments().getFirst() instanceof Expression.Identifier i) || i.parts().size() > 1
                || scope.parameter(i.joined()) != null) {
            return call;
        }
        Lambda lambda = find(i.joined());
        if (lambda == null) {
            return call;
        }
        List<Expression> arguments = new ArrayList<>(call.arguments());
        arguments.set(0, lambda);
        return FunctionCall.of(call.name(), arguments);
    }
}

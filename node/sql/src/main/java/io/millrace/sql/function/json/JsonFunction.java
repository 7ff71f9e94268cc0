package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import java.util.List;
import java.util.function.Function;

/**
 * A function that looks at one value of the JSON text in its first argument, and finds it with a {@link JsonLocator}. Calls of such
 * functions can share one pass over the text: see {@link JsonSpans}.
 *
 * @param names gives the names of members with which the way to the value begins in every row. The locator must get the same
 */
record JsonFunction(ScalarFunction function, Function<List<Argument>, List<String>> names) implements ScalarFunction {
    @Override
    public Resolved resolve(List<Argument> arguments, FunctionContext context) {
        return function.resolve(arguments, context);
    }
}

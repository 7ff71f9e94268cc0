package io.millrace.sql.table;

import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Identifier;
import io.millrace.sql.syntax.Expression.Lambda;
import io.millrace.sql.syntax.SqlText;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The functions made by CREATE FUNCTION. A call is replaced with the function's body before it is analyzed or stored. Immutable. */
public record UserFunctions(Map<String, Lambda> byName) {
    public static final UserFunctions NONE = new UserFunctions(Map.of());

    public UserFunctions {
        byName = Collections.unmodifiableMap(new TreeMap<>(byName));
    }

    /** @param lambda null removes the function */
    public UserFunctions with(String name, @Nullable Lambda lambda) {
        Map<String, Lambda> next = new TreeMap<>(byName);
        next.compute(name, (_, _) -> lambda);
        return new UserFunctions(next);
    }

    public String createStatement(String name) {
        return SqlText.format(
                new DdlStatement.CreateFunction(false, false, name, null, Objects.requireNonNull(byName.get(name))));
    }

    /** Whether it calls one of these, or passes one to a function over arrays. */
    public boolean isUsedBy(FunctionCall call) {
        return !byName.isEmpty()
                && (byName.containsKey(call.name()) || passedName(call).filter(byName::containsKey).isPresent());
    }

    /** The {@code f} of {@code arrayMap(f, a)}. A partial sort may have its limit in that place. */
    static Optional<String> passedName(FunctionCall call) {
        return call.arguments().size() > (call.name().startsWith("arrayPartial") ? 2 : 1)
                && call.arguments().getFirst() instanceof Identifier name
                && (call.name().equals("arrayFold") || BuiltInFunctions.registry().findHigherOrder(call.name()) != null)
                        ? Optional.of(name.joined())
                        : Optional.empty();
    }

    /** @param isHidden whether a WITH around the call gives this name to a lambda */
    public Expression expand(FunctionCall call, Predicate<String> isHidden) {
        return (Expression) new FunctionExpansion(byName, isHidden).run(call);
    }

    /** A statement that no longer depends on these functions. CREATE FUNCTION keeps its calls. */
    public DdlStatement expand(DdlStatement statement) {
        if (byName.isEmpty() || statement instanceof DdlStatement.CreateFunction) {
            return statement;
        }
        DdlStatement expanded = (DdlStatement) new FunctionExpansion(byName, _ -> false).run(statement);
        // Other nodes get the text, so this node must check what the text means.
        return expanded.equals(statement) ? statement
                : (DdlStatement) SqlParser.parse(SqlText.format(expanded)).statement();
    }
}

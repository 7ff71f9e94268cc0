package io.millrace.sql.table;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.Aliased;
import io.millrace.sql.syntax.Expression.ColumnTransformer;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Identifier;
import io.millrace.sql.syntax.Expression.Lambda;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Replaces the calls of user functions in one syntax tree. Used once. */
final class FunctionExpansion {
    private static final int MAX_NODES = 50_000;
    private static final int MAX_DEPTH = 200;

    private final Map<String, Lambda> functions;
    /** The functions whose bodies are being copied, the outermost first. */
    private final List<String> calls = new ArrayList<>();
    private Predicate<String> isHidden;
    private int nodeCount;
    private int depth;

    /**
     * A place in the tree.
     *
     * @param values what the parameters and aliases of the body around it stand for
     * @param outside the names among them that were given outside the nearest subquery
     * @param keepsAliases false in a body, which may be copied several times into one query
     */
    private record Place(Map<String, Expression> values, Set<String> outside, boolean keepsAliases) {}

    FunctionExpansion(Map<String, Lambda> functions, Predicate<String> isHidden) {
        this.functions = functions;
        this.isHidden = isHidden;
    }

    Object run(Object tree) {
        return visit(tree, new Place(Map.of(), Set.of(), true));
    }

    private Object visit(Object node, Place place) {
        return calls.isEmpty() ? copy(node, place) : counted(() -> copy(node, place));
    }

    private Object copy(Object node, Place place) {
        return switch (node) {
            case Identifier name -> identifier(name, place);
            case FunctionCall call -> call(call, place);
            case Lambda lambda -> lambda(lambda, place);
            case Aliased aliased when !place.keepsAliases() -> {
                Expression value = expression(aliased.expression(), place);
                place.values().put(aliased.alias(), value);
                yield value;
            }
            case Query.Select select -> query(select, select.with(), place);
            case Query.Union union -> query(union, union.sharedWith(), place);
            case ColumnTransformer.Replace _ -> below(node, new Place(place.values(), place.outside(), true));
            case ColumnTransformer.ApplyFunction(FunctionCall call) when isKnown(call.name()) ->
                new ColumnTransformer.ApplyLambda(asLambda(call.name(), place));
            // Window functions, table functions, codecs and index types only look like calls.
            case Expression.WindowCall window -> window.map(each -> expression(each, place));
            case FromItem.Function _,DdlStatement.CreateSource.OfFunction _ ->
                SyntaxTrees.replaceBelow(node, FunctionCall.class, call -> below(call, place));
            case DdlStatement.TtlDestination.Recompress _ -> node;
            case DdlStatement.IndexDefinition i -> new DdlStatement.IndexDefinition(i.name(),
                    expression(i.expression(), place), i.type(), i.granularity());
            case DdlStatement.ColumnDefinition c ->
                new DdlStatement.ColumnDefinition(c.name(), c.type(), c.nullable(), c.defaultKind(),
                        c.defaultExpression() == null ? null : expression(c.defaultExpression(), place), c.comment(),
                        c.codecs(), c.ttl() == null ? null : expression(c.ttl(), place));
            case DictionaryClauses dictionary -> dictionary.map(each -> expression(each, place));
            default -> below(node, place);
        };
    }

    private <T> T below(T node, Place place) {
        return SyntaxTrees.replaceBelow(node, Object.class,
                child -> child instanceof Record ? visit(child, place) : child);
    }

    private Expression expression(Expression expression, Place place) {
        return (Expression) visit(expression, place);
    }

    private boolean isKnown(String name) {
        return functions.containsKey(name) && !isHidden.test(name);
    }

    private Query query(Query query, List<Query.WithElement> with, Place place) {
        Predicate<String> before = isHidden;
        isHidden = before.or(name -> with.stream()
                .anyMatch(element -> element instanceof Query.WithElement.Named(Aliased(Lambda _, String alias))
                        && alias.equals(name)));
        Query copy = below(query, new Place(place.values(), place.values().keySet(), true));
        isHidden = before;
        return copy;
    }

    private Expression call(FunctionCall written, Place place) {
        FunctionCall call = below(written, place);
        if (isKnown(call.name())) {
            return body(call, Objects.requireNonNull(functions.get(call.name())));
        }
        List<Expression> arguments = new ArrayList<>(call.arguments());
        UserFunctions.passedName(call).filter(this::isKnown).ifPresent(name -> arguments.set(0, asLambda(name, place)));
        return new FunctionCall(call.name(), call.parameters(), arguments);
    }

    private Lambda asLambda(String function, Place place) {
        List<String> parameters = Objects.requireNonNull(functions.get(function)).parameters();
        return lambda(
                new Lambda(parameters,
                        FunctionCall.of(function, parameters.stream().<Expression> map(Identifier::of).toList())),
                place);
    }

    private Expression body(FunctionCall call, Lambda function) {
        if (calls.contains(call.name())) {
            throw new UserException(ErrorCode.UNSUPPORTED_METHOD,
                    "Function " + call.name() + " is recursive: " + String.join(" -> ", calls) + " -> " + call.name());
        }
        if (call.arguments().size() != function.parameters().size() || !call.parameters().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Function " + call.name() + " takes ("
                    + String.join(", ", function.parameters()) + "), but the call is " + SqlText.format(call));
        }
        Map<String, Expression> values = new HashMap<>();
        for (int i = 0; i < call.arguments().size(); i++) {
            values.put(function.parameters().get(i), call.arguments().get(i));
        }
        calls.add(call.name());
        Expression body = expression(function.body(), new Place(values, Set.of(), false));
        calls.removeLast();
        return body;
    }

    /** Renames a parameter that would hide a name in the arguments of the function around it. */
    private Lambda lambda(Lambda lambda, Place place) {
        if (calls.isEmpty()) {
            return below(lambda, place);
        }
        List<Expression> arguments = List.copyOf(place.values().values());
        Map<String, Expression> values = new HashMap<>(place.values());
        Set<String> outside = new HashSet<>(place.outside());
        List<String> names = new ArrayList<>();
        for (String parameter : lambda.parameters()) {
            String name = parameter;
            for (int n = 1; SyntaxTrees.mentions(arguments, name) || names.contains(name)
                    || (n > 1 && SyntaxTrees.mentions(lambda, name)); n++) {
                name = parameter + "_" + n;
            }
            names.add(name);
            values.put(parameter, Identifier.of(name));
            outside.remove(parameter);
        }
        return new Lambda(names, expression(lambda.body(), new Place(values, outside, place.keepsAliases())));
    }

    private Expression identifier(Identifier name, Place place) {
        String first = name.parts().getFirst();
        Expression value = place.values().get(first);
        if (value == null) {
            return name;
        }
        if (place.outside().contains(first) && SyntaxTrees.any(value, Identifier.class::isInstance)) {
            // The names in it would mean columns of the subquery.
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Function " + calls.getLast() + " uses " + first
                    + " in a subquery, so only a constant is supported for it, not " + SqlText.format(value));
        }
        for (String part : name.parts().subList(1, name.parts().size())) {
            value = value instanceof Identifier whole
                    ? new Identifier(Stream.concat(whole.parts().stream(), Stream.of(part)).toList())
                    : FunctionCall.of("tupleElement", value, new Literal.StringLiteral(part));
        }
        return countedCopy(value);
    }

    /** An argument counts each time that it is used. */
    private Expression countedCopy(Expression value) {
        return counted(() -> SyntaxTrees.replaceBelow(value, Expression.class, this::countedCopy));
    }

    private <T> T counted(Supplier<T> copying) {
        if (++nodeCount > MAX_NODES) {
            throw new UserException(ErrorCode.TOO_BIG_AST,
                    "Function " + calls.getFirst() + " expands to more than " + MAX_NODES + " elements");
        }
        if (++depth > MAX_DEPTH) {
            throw new UserException(ErrorCode.TOO_DEEP_AST,
                    "Function " + calls.getFirst() + " expands to more than " + MAX_DEPTH + " levels");
        }
        T copy = copying.get();
        depth--;
        return copy;
    }
}

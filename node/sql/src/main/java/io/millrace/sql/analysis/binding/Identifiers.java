package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.BareCalls;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds what an identifier stands for: a lambda's parameter, an alias, a column, a WITH of an enclosing query; in this order. Any of them
 * may be followed by the path of a subcolumn.
 */
final class Identifiers {
    private final SelectScope scope;
    private final ExpressionBinder binder;

    Identifiers(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.binder = binder;
    }

    Bound resolve(Expression.Identifier identifier) {
        Bound found = findAnywhere(identifier.parts());
        return found != null ? found
                : binder.bind(BareCalls.callOf(identifier).orElseThrow(() -> unknown(identifier)));
    }

    /** As {@link #find}, and at last in the queries around this one. */
    @Nullable
    Bound findAnywhere(List<String> parts) {
        Bound found = find(parts);
        return found != null ? found : scope.outerValue(parts);
    }

    @Nullable
    Bound find(List<String> parts) {
        String first = parts.getFirst();
        List<String> path = parts.subList(1, parts.size());
        Bound found = part(scope.parameter(first), path);
        if (found == null && !path.isEmpty()) {
            // An alias hides neither a table nor a column with a dot in its name.
            boolean isQualified = scope.from().tables().stream().anyMatch(t -> t.qualifierLength(parts) > 0);
            found = isQualified ? columnOrPart(parts) : column(parts);
        }
        Expression alias = found == null ? scope.aliasOf(first) : null;
        if (alias != null && !Matchers.isMatcher(alias)) {
            found = part(scope.bindAlias(first, alias, binder::bind), path);
        }
        if (found == null) {
            found = columnOrPart(parts);
        }
        Expression named = found == null ? scope.outerNamed(first) : null;
        if (named != null) {
            found = part(binder.bind(named), path);
        }
        return found != null ? found : nested(parts);
    }

    private @Nullable Bound part(@Nullable Bound value, List<String> path) {
        return value == null || path.isEmpty() ? value : binder.calls().subcolumn(value, String.join(".", path));
    }

    /** The longest name that is a column counts. Dots inside quotes separate names too. */
    private @Nullable Bound columnOrPart(List<String> parts) {
        Bound found = column(parts);
        List<String> names = List.of(String.join(".", parts).split("\\.", -1));
        for (int length = names.size() - 1; found == null && length > 0; length--) {
            found = part(column(names.subList(0, length)), names.subList(length, names.size()));
        }
        return found;
    }

    /** The arrays {@code n.a} and {@code n.b} of a Nested column {@code n}, as one array of tuples. */
    private @Nullable Bound nested(List<String> parts) {
        for (ScopeTable table : scope.from().tables()) {
            String prefix = String.join(".", parts.subList(table.qualifierLength(parts), parts.size())) + ".";
            List<Expression> names = new ArrayList<>();
            List<Bound> arguments = new ArrayList<>();
            List<NamedColumn> arrays = table.columns()
                    .stream()
                    .filter(column -> column.name().startsWith(prefix) && column.type() instanceof ArrayType)
                    .toList();
            for (NamedColumn column : arrays) {
                if (!column.isHidden() || arrays.stream().allMatch(NamedColumn::isHidden)) {
                    names.add(new Literal.StringLiteral(column.name().substring(prefix.length())));
                    arguments.add(column.value().get());
                }
            }
            if (!names.isEmpty()) {
                arguments.addFirst(binder.array(names));
                return binder.calls().call("nested", arguments);
            }
        }
        return null;
    }

    private @Nullable Bound column(List<String> parts) {
        FromClause from = scope.from();
        String joined = String.join(".", parts);
        Bound overlaid = from.overlay().get(joined);
        if (overlaid != null) {
            return overlaid;
        }
        Bound joinedColumn = from.using().get(joined);
        if (joinedColumn != null) {
            return joinedColumn;
        }
        Optional<NamedColumn> unqualified = from.tables()
                .stream()
                .flatMap(table -> table.column(joined).stream())
                .reduce((first, next) -> first.isFallback() && !next.isFallback() ? next : first);
        if (unqualified.isPresent()) {
            return unqualified.get().value().get();
        }
        for (ScopeTable table : from.tables()) {
            int length = table.qualifierLength(parts);
            if (length > 0) {
                String rest = String.join(".", parts.subList(length, parts.size()));
                Bound replaced = from.overlay().get(rest);
                if (replaced != null) {
                    return replaced;
                }
                Optional<NamedColumn> column = table.column(rest);
                if (column.isPresent()) {
                    return column.get().value().get();
                }
            }
        }
        return null;
    }

    private UserException unknown(Expression.Identifier identifier) {
        String name = identifier.joined();
        if (scope.isLateral(identifier.parts())) {
            return ExpressionBinder.notSupported("a lateral join: the right side of a JOIN reads " + name
                    + " of the left side. In scope " + scope.line());
        }
        for (ScopeTable table : scope.from().tables()) {
            if (table.qualifierLength(identifier.parts()) > 0) {
                return scope.error(ErrorCode.UNKNOWN_IDENTIFIER,
                        "Identifier '" + name + "' cannot be resolved from " + table.kind() + " with name "
                                + table.qualifiers().getFirst().getLast());
            }
        }
        Set<String> candidates = new LinkedHashSet<>();
        for (ScopeTable table : scope.from().tables()) {
            table.columns().stream().filter(c -> !c.isHidden()).forEach(c -> candidates.add(c.name()));
        }
        candidates.addAll(scope.from().overlay().keySet());
        candidates.addAll(scope.aliases().names());
        candidates.remove(name);
        return new UserException(ErrorCode.UNKNOWN_IDENTIFIER, "Unknown expression identifier `" + name + "` in scope "
                + scope.line()
                + (identifier.parts().size() > 1 || scope.analyzer().context().isOfPolicy() ? ""
                        : NearestNames.hint(name, new ArrayList<>(candidates))));
    }
}

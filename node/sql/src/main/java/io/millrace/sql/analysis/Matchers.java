package io.millrace.sql.analysis;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.Asterisk;
import io.millrace.sql.syntax.Expression.ColumnTransformer;
import io.millrace.sql.syntax.Expression.ColumnsListed;
import io.millrace.sql.syntax.Expression.ColumnsMatching;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** What stands for several columns: {@code *}, {@code t.*} and {@code COLUMNS(…)}, in the list of SELECT and among arguments. */
final class Matchers {

    /**
     * A column that was matched.
     *
     * @param table whose column it is; null when joined by USING, or computed
     * @param expression what finds it again
     * @param value null when it is yet to be bound
     */
    record Match(@Nullable ScopeTable table, String column, Expression expression, @Nullable Bound value) {
        static Match computed(String column, Expression expression) {
            return new Match(null, column, expression, null);
        }
    }

    private final SelectScope scope;

    Matchers(SelectScope scope) {
        this.scope = scope;
    }

    static boolean isMatcher(Expression expression) {
        return expression instanceof Asterisk || expression instanceof ColumnsMatching
                || expression instanceof ColumnsListed;
    }

    /** The call's arguments with the columns in place of matchers; {@code count(*)} counts rows, not columns. */
    List<Expression> arguments(Expression.FunctionCall call) {
        boolean countsRows = call.arguments().size() == 1 && call.arguments().getFirst() instanceof Asterisk
                && call.name().toLowerCase(Locale.ROOT).startsWith("count");
        return countsRows ? call.arguments() : expand(call.arguments());
    }

    List<Expression> expand(List<Expression> expressions) {
        if (expressions.stream().noneMatch(Matchers::isMatcher)) {
            return expressions;
        }
        List<Expression> all = new ArrayList<>();
        for (Expression expression : expressions) {
            if (isMatcher(expression)) {
                match(expression).forEach(m -> all.add(m.expression()));
            } else {
                all.add(expression);
            }
        }
        return all;
    }

    List<Match> match(Expression matcher) {
        return switch (matcher) {
            case Asterisk a -> transformed(star(a.qualifier(), name -> true), a.transformers());
            case ColumnsMatching m -> transformed(star(m.qualifier(), pattern(m.pattern())), m.transformers());
            case ColumnsListed l -> transformed(l.columns()
                    .stream()
                    .map(c -> Match.computed(c instanceof Expression.Identifier i ? i.parts().getLast() : "", c))
                    .toList(), l.transformers());
            default -> throw new IllegalArgumentException("no matcher: " + matcher);
        };
    }

    private static Predicate<String> pattern(String text) {
        try {
            return Pattern.compile(text).asPredicate();
        } catch (PatternSyntaxException e) {
            throw new UserException(ErrorCode.CANNOT_COMPILE_REGEXP,
                    "COLUMNS pattern " + text + " cannot be compiled: " + e.getMessage(), e);
        }
    }

    private List<Match> star(List<String> qualifier, Predicate<String> wanted) {
        FromClause from = scope.from();
        List<Match> matches = new ArrayList<>();
        if (qualifier.isEmpty()) {
            from.star().forEach(s -> add(matches, s.table(), s.column(), wanted));
            return matches;
        }
        List<ScopeTable> tables = from.tables().stream().filter(t -> t.qualifiers().contains(qualifier)).toList();
        if (tables.isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_IDENTIFIER, "Qualified matcher " + String.join(".", qualifier)
                    + ".* does not find table. In scope " + scope.line());
        }
        ScopeTable table = tables.getFirst();
        table.columns().stream().filter(NamedColumn::inStar).forEach(c -> add(matches, table, c, wanted));
        return matches;
    }

    private void add(List<Match> matches, @Nullable ScopeTable table, NamedColumn column, Predicate<String> wanted) {
        if (!wanted.test(column.name())) {
            return;
        }
        List<String> parts = new ArrayList<>(
                table == null || table.qualifiers().isEmpty() ? List.of() : table.qualifiers().getFirst());
        parts.add(column.name());
        Bound joined = scope.from().overlay().get(column.name());
        matches.add(new Match(table, column.name(), new Expression.Identifier(parts),
                joined != null ? joined : column.value().get()));
    }

    private static List<Match> transformed(List<Match> matches, List<ColumnTransformer> transformers) {
        List<Match> left = new ArrayList<>(matches);
        for (ColumnTransformer transformer : transformers) {
            switch (transformer) {
                case ColumnTransformer.Except e -> left.removeIf(m -> e.columns().contains(m.column()));
                case ColumnTransformer.ExceptMatching e -> {
                    Predicate<String> pattern = pattern(e.pattern());
                    left.removeIf(m -> pattern.test(m.column()));
                }
                case ColumnTransformer.Replace r -> left.replaceAll(replacing(r));
            }
        }
        return left;
    }

    private static java.util.function.UnaryOperator<Match> replacing(ColumnTransformer.Replace replace) {
        return match -> replace.replacements()
                .stream()
                .filter(r -> r.alias().equals(match.column()))
                .findFirst()
                .map(r -> Match.computed(match.column(), r.expression()))
                .orElse(match);
    }
}

package io.millrace.sql.analysis.binding;

import io.millrace.sql.access.Need;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.Asterisk;
import io.millrace.sql.syntax.Expression.ColumnTransformer;
import io.millrace.sql.syntax.Expression.ColumnsListed;
import io.millrace.sql.syntax.Expression.ColumnsMatching;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What stands for several columns: {@code *}, {@code t.*}, untuple and {@code COLUMNS(…)}, in the list of SELECT and among arguments. */
public final class Matchers {

    /**
     * A column that was matched.
     *
     * @param table whose column it is; null when joined by USING, or computed
     * @param prefix what stands before {@code column} in the name of the result: the tuple and a dot, or nothing
     * @param expression what finds it again
     * @param value null when it is yet to be bound
     */
    public record Match(@Nullable ScopeTable table, String prefix, String column, Expression expression,
            @Nullable Bound value) {
        static Match computed(String column, Expression expression) {
            return new Match(null, "", column, expression, null);
        }
    }

    private static final int MAX_APPLIED_NODES = 250;

    private final SelectScope scope;
    private final ExpressionBinder binder;

    Matchers(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.binder = binder;
    }

    public static boolean isMatcher(Expression expression) {
        return expression instanceof Asterisk || expression instanceof ColumnsMatching
                || expression instanceof ColumnsListed
                || expression.withoutAlias() instanceof Expression.FunctionCall call && call.name().equals("untuple");
    }

    /** The call's arguments with the columns in place of matchers; {@code count(*)} counts rows, not columns. */
    List<Expression> arguments(Expression.FunctionCall call) {
        boolean countsRows = call.arguments().size() == 1 && call.arguments().getFirst() instanceof Asterisk
                && call.name().toLowerCase(Locale.ROOT).startsWith("count");
        return countsRows ? call.arguments() : expand(call.arguments());
    }

    public List<Expression> expand(List<Expression> expressions) {
        if (expressions.stream().noneMatch(Matchers::isMatcher)) {
            return expressions;
        }
        List<Expression> all = new ArrayList<>();
        for (Expression expression : expressions) {
            if (isMatcher(expression)) {
                match(expression).forEach(m -> all.add(byName(m)));
            } else {
                all.add(expression);
            }
        }
        return all;
    }

    public List<Match> match(Expression matcher) {
        return switch (matcher.withoutAlias()) {
            case Expression.FunctionCall call -> untuple(call, matcher.alias());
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
            return elements(qualifier, wanted);
        }
        ScopeTable table = tables.getFirst();
        table.columns().stream().filter(NamedColumn::inStar).forEach(c -> add(matches, table, c, wanted));
        return matches;
    }

    /** {@code t.*} of a tuple, an array of tuples or a map. */
    private List<Match> elements(List<String> qualifier, Predicate<String> wanted) {
        String prefix = String.join(".", qualifier) + ".";
        Bound value = binder.identifiers().find(qualifier);
        if (value == null) {
            throw scope.error(ErrorCode.UNKNOWN_IDENTIFIER, "Qualified matcher " + prefix + "* does not find table");
        }
        TupleType tuple = Subcolumn.tupleIn(Subcolumn.mapAsArray(value.type()));
        if (tuple == null) {
            throw noTuple(prefix + "*", value.type().text());
        }
        return IntStream.range(0, tuple.elements().size())
                .mapToObj(tuple::nameAt)
                .filter(wanted)
                .map(name -> new Match(null, prefix, name,
                        new Expression.Identifier(Stream.concat(qualifier.stream(), Stream.of(name)).toList()), null))
                .toList();
    }

    private List<Match> untuple(Expression.FunctionCall call, @Nullable String alias) {
        if (call.arguments().size() != 1) {
            throw noTuple("Function untuple", call.arguments().size() + " arguments");
        }
        Expression argument = call.arguments().getFirst();
        DataType type = binder.bind(argument).type();
        if (!(TypeTraits.plain(type) instanceof TupleType tuple)) {
            throw noTuple("Function untuple", type.text());
        }
        return IntStream.range(0, tuple.elements().size())
                .mapToObj(tuple::nameAt)
                .map(name -> Match.computed(alias == null ? "" : alias + "." + name,
                        Expression.FunctionCall.of("tupleElement", argument, new Literal.StringLiteral(name))))
                .toList();
    }

    private UserException noTuple(String matcher, String found) {
        return scope.error(ErrorCode.UNSUPPORTED_METHOD, matcher + " needs one tuple, got " + found);
    }

    private void add(List<Match> matches, @Nullable ScopeTable table, NamedColumn column, Predicate<String> wanted) {
        if (!wanted.test(column.name())) {
            return;
        }
        List<String> parts = new ArrayList<>(
                table == null || table.qualifiers().isEmpty() ? List.of() : table.qualifiers().getFirst());
        parts.add(column.name());
        Bound joined = scope.from().overlay().get(column.name());
        matches.add(new Match(table, "", column.name(), new Expression.Identifier(parts),
                joined != null || column.isHidden() ? joined : column.value().get()));
    }

    private List<Match> transformed(List<Match> matches, List<ColumnTransformer> transformers) {
        List<Match> left = new ArrayList<>(matches);
        for (ColumnTransformer transformer : transformers) {
            switch (transformer) {
                case ColumnTransformer.Except e -> {
                    requireColumns(left, e.isStrict() ? e.columns() : List.of());
                    left.removeIf(m -> e.columns().contains(m.column()));
                }
                case ColumnTransformer.ExceptMatching e -> {
                    Predicate<String> pattern = pattern(e.pattern());
                    left.removeIf(m -> pattern.test(m.column()));
                }
                case ColumnTransformer.Replace r -> {
                    requireColumns(left,
                            r.isStrict() ? r.replacements().stream().map(Expression.Aliased::alias).toList()
                                    : List.of());
                    left.replaceAll(replacing(r));
                }
                case ColumnTransformer.ApplyFunction(Expression.FunctionCall call) -> left.replaceAll(m -> applied(
                        new Expression.FunctionCall(call.name(), call.parameters(), List.of(byName(m)))));
                case ColumnTransformer.ApplyLambda(Expression.Lambda lambda) ->
                    left.replaceAll(m -> applied(ColumnApplication.of(lambda, byName(m))));
            }
        }
        left.forEach(this::requireGranted);
        return left;
    }

    /** Stored definitions must still open, so there the name goes on meaning the earlier table's column. */
    private Expression byName(Match match) {
        requireGranted(match);
        ScopeTable own = match.table();
        boolean isHidden = own != null && own.qualifiers().isEmpty() && scope.from()
                .tables()
                .stream()
                .takeWhile(table -> !table.equals(own))
                .anyMatch(table -> table.column(match.column()).isPresent());
        if (isHidden && !scope.analyzer().context().principal().isNode()) {
            throw scope.error(ErrorCode.ALIAS_REQUIRED,
                    "Two joined tables have a column " + match.column() + ": give the second one an alias");
        }
        return match.expression();
    }

    /** The denial does not name the column: the user has not written its name, and may not know it. */
    private void requireGranted(Match match) {
        GrantTarget table = match.table() == null || match.value() != null ? null
                : match.table().column(match.column()).map(NamedColumn::hiddenIn).orElse(null);
        if (table != null) {
            throw scope.analyzer()
                    .context()
                    .principal()
                    .denial(new Need(Privilege.SELECT, table).text()
                            + ". In place of * or COLUMNS, name the columns that are granted");
        }
    }

    /** Each APPLY can double the size of an expression. */
    private static Match applied(Expression expression) {
        AtomicInteger nodes = new AtomicInteger();
        if (SyntaxTrees.any(expression, _ -> nodes.incrementAndGet() > MAX_APPLIED_NODES)) {
            throw new UserException(ErrorCode.TOO_BIG_AST,
                    "APPLY makes an expression of more than " + MAX_APPLIED_NODES + " elements");
        }
        return Match.computed("", expression);
    }

    private static void requireColumns(List<Match> matches, List<String> names) {
        for (String name : names) {
            if (matches.stream().noneMatch(match -> match.column().equals(name))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Column " + name + " after STRICT is not among "
                        + matches.stream()
                                .filter(match -> match.table() == null || match.value() != null)
                                .map(Match::column)
                                .toList());
            }
        }
    }

    private static UnaryOperator<Match> replacing(ColumnTransformer.Replace replace) {
        return match -> replace.replacements()
                .stream()
                .filter(r -> r.alias().equals(match.column()))
                .findFirst()
                .map(r -> Match.computed(match.column(), r.expression()))
                .orElse(match);
    }
}

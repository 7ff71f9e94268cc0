package io.millrace.sql.syntax;

import io.millrace.sql.syntax.Literal.BooleanLiteral;
import io.millrace.sql.syntax.Literal.FloatLiteral;
import io.millrace.sql.syntax.Literal.IntegerLiteral;
import io.millrace.sql.syntax.Literal.NullLiteral;
import io.millrace.sql.syntax.Literal.StringLiteral;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.Integers;
import io.millrace.values.text.TextEscapes;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Writes trees as ClickHouse would: over several lines, keywords in capitals, names quoted where they must be. What is
 * written reads as an equal tree.
 */
public final class SqlText {

    private static final Pattern BARE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** Words that cannot stand bare where an expression may begin. ClickHouse itself quotes the first line of them. */
    private static final Set<String> QUOTED = Set.of("distinct", "all", "table", "select", "from", "values", "null",
            "where", "prewhere", "having", "union", "join", "on", "using", "and", "or", "not", "case", "when", "then",
            "else", "in", "like", "ilike", "between", "is", "as", "true", "false", "inf", "nan", "with", "into",
            "except", "intersect");

    private static final int ONE_LINE = -1;

    private SqlText() {}

    /** The statement over several lines, without a semicolon. */
    public static String format(Statement statement) {
        TextWriter out = new TextWriter();
        new StatementText(out).write(statement);
        return out.toString();
    }

    /**
    * As SHOW CREATE prints it. Never store this text.
    *
    * @param spelling of a function, given its written name
    */
    public static String show(Statement statement, UnaryOperator<String> spelling) {
        TextWriter out = new TextWriter(TextStyle.shown(spelling));
        new StatementText(out).write(statement);
        return out.toString();
    }

    /** One command of ALTER TABLE, in parentheses. */
    public static String format(AlterAction action) {
        TextWriter out = new TextWriter();
        QueryText queries = new QueryText(out);
        new AlterText(out, queries, new DdlText(out, queries)).write(action);
        return out.toString();
    }

    public static String format(Query query) {
        TextWriter out = new TextWriter();
        new QueryText(out).write(query);
        return out.toString();
    }

    /** The expression with operators: {@code a + 1}. For the name of its column see {@link #expression}. */
    public static String format(Expression expression) {
        TextWriter out = new TextWriter();
        new QueryText(out).expressions().element(expression);
        return out.toString();
    }

    /**
     * ClickHouse's name for the column of an expression without alias: {@code plus(a, 1)} for {@code a + 1},
     * {@code count()} for {@code count(*)}. Of an expression with an alias, the alias.
     */
    public static String expression(Expression expression) {
        String alias = expression.alias();
        return alias == null ? ExpressionNames.of(expression) : alias;
    }

    /** {@code Array(LowCardinality(String))}. */
    public static String type(TypeName type) {
        StringBuilder out = new StringBuilder();
        type(type, ONE_LINE, out);
        return out.toString();
    }

    /** The type in a list of columns: a tuple of several elements has each on its own line. */
    static String columnType(TypeName type) {
        StringBuilder out = new StringBuilder();
        type(type, 1, out);
        return out.toString();
    }

    private static void type(TypeName type, int indent, StringBuilder out) {
        out.append(BARE.matcher(type.name().replace(' ', '_')).matches() ? type.name() : quotedIdentifier(type.name()));
        if (type.arguments().isEmpty()) {
            return;
        }
        boolean hasLines = indent != ONE_LINE && type.name().equals("Tuple") && type.arguments().size() > 1;
        int inner = hasLines ? indent + 1 : indent;
        String line = hasLines ? "\n" + "    ".repeat(inner) : "";
        String separator = "(";
        for (TypeName.Argument argument : type.arguments()) {
            out.append(separator).append(line);
            separator = hasLines ? "," : ", ";
            switch (argument) {
                case TypeName.Argument.Type nested -> type(nested.type(), inner, out);
                case TypeName.Argument.Field field -> {
                    out.append(
                            type.name().equalsIgnoreCase("JSON") && field.name().equalsIgnoreCase("SKIP")
                                    ? quotedIdentifier(field.name())
                                    : identifier(field.name()))
                            .append(' ');
                    type(field.type(), inner, out);
                }
                case TypeName.Argument.Text text -> {
                    out.append(string(text.text()));
                    if (text.value() != null) {
                        out.append(" = ").append(text.value());
                    }
                }
                case TypeName.Argument.Skip skip -> out.append(
                        skip.isRegexp() ? "SKIP REGEXP " + string(skip.text()) : "SKIP " + identifier(skip.text()));
                case TypeName.Argument.NumberValue number -> out.append(literal(number.value()));
                case TypeName.Argument.Setting setting ->
                    out.append(identifier(setting.name())).append(" = ").append(literal(setting.value()));
            }
        }
        out.append(')');
    }

    public static String literal(Literal literal) {
        return switch (literal) {
            case NullLiteral nothing -> "NULL";
            case BooleanLiteral bool -> String.valueOf(bool.value());
            case IntegerLiteral integer -> integer.value().toString();
            case FloatLiteral number -> number(number.value());
            case StringLiteral string -> string(string.value());
        };
    }

    /** A float with a point or an exponent, so that it reads as a float again: {@code 1000.}, {@code 1e-7}. */
    private static String number(double value) {
        ByteSink out = new ByteSink(32);
        FloatText.write(value, out);
        return out.copyString() + (Integers.isInteger(out.array(), 0, out.length()) ? "." : "");
    }

    /** {@code 'it\'s'}. */
    public static String string(String value) {
        return TextEscapes.quote(value);
    }

    /** The name, quoted if it cannot stand bare. */
    public static String identifier(String name) {
        return BARE.matcher(name).matches() && !QUOTED.contains(name.toLowerCase(Locale.ROOT))
                ? name
                : quotedIdentifier(name);
    }

    /** {@code `name`}. */
    public static String quotedIdentifier(String name) {
        return TextEscapes.quote(name, '`');
    }

    /** The name of a column, of which a dot is part: {@code n.a} is written {@code n.a}. */
    static String columnName(String name) {
        StringBuilder out = new StringBuilder();
        for (String part : name.split("\\.", -1)) {
            if (part.isEmpty()) {
                return quotedIdentifier(name);
            }
            out.append(out.isEmpty() ? "" : ".").append(identifier(part));
        }
        return out.toString();
    }

    public static String name(QualifiedName name) {
        return name.database() == null
                ? identifier(name.name())
                : identifier(name.database()) + "." + identifier(name.name());
    }

}

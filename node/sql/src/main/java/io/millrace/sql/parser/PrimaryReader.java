package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.grammar.SqlParserGrammar.AppliedContext;
import io.millrace.sql.grammar.SqlParserGrammar.ApplyToColumnsContext;
import io.millrace.sql.grammar.SqlParserGrammar.ArgumentsContext;
import io.millrace.sql.grammar.SqlParserGrammar.ArrayContext;
import io.millrace.sql.grammar.SqlParserGrammar.AsteriskContext;
import io.millrace.sql.grammar.SqlParserGrammar.CallContext;
import io.millrace.sql.grammar.SqlParserGrammar.CaseWhenContext;
import io.millrace.sql.grammar.SqlParserGrammar.CastContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnTransformerContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnsMatcherContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExceptColumnsContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExistsSubqueryContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExpressionContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExtractContext;
import io.millrace.sql.grammar.SqlParserGrammar.FunctionCallContext;
import io.millrace.sql.grammar.SqlParserGrammar.IdentifierContext;
import io.millrace.sql.grammar.SqlParserGrammar.IdentifierPrimaryContext;
import io.millrace.sql.grammar.SqlParserGrammar.IntervalContext;
import io.millrace.sql.grammar.SqlParserGrammar.IntervalTextContext;
import io.millrace.sql.grammar.SqlParserGrammar.LiteralPrimaryContext;
import io.millrace.sql.grammar.SqlParserGrammar.ParameterContext;
import io.millrace.sql.grammar.SqlParserGrammar.ParameterPrimaryContext;
import io.millrace.sql.grammar.SqlParserGrammar.ParenthesizedContext;
import io.millrace.sql.grammar.SqlParserGrammar.PrimaryContext;
import io.millrace.sql.grammar.SqlParserGrammar.ReplaceColumnsContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectItemContext;
import io.millrace.sql.grammar.SqlParserGrammar.SubqueryContext;
import io.millrace.sql.grammar.SqlParserGrammar.SubstringContext;
import io.millrace.sql.grammar.SqlParserGrammar.TemporalContext;
import io.millrace.sql.grammar.SqlParserGrammar.TrimContext;
import io.millrace.sql.grammar.SqlParserGrammar.TupleContext;
import io.millrace.sql.grammar.SqlParserGrammar.ViewArgumentContext;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.Aliased;
import io.millrace.sql.syntax.Expression.ArrayExpression;
import io.millrace.sql.syntax.Expression.Asterisk;
import io.millrace.sql.syntax.Expression.Cast;
import io.millrace.sql.syntax.Expression.ColumnTransformer;
import io.millrace.sql.syntax.Expression.ColumnsListed;
import io.millrace.sql.syntax.Expression.ColumnsMatching;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Identifier;
import io.millrace.sql.syntax.Expression.QueryParameter;
import io.millrace.sql.syntax.Expression.Subquery;
import io.millrace.sql.syntax.Expression.TupleExpression;
import io.millrace.sql.syntax.Literal.NullLiteral;
import io.millrace.sql.syntax.Literal.StringLiteral;
import io.millrace.sql.syntax.SecretText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** What operators join: constants, names, calls, CASE, subqueries. Owned by one parse. */
final class PrimaryReader {

    private static final Map<String, String> DATE_ARITHMETIC = Map.of("dateadd", "plus", "date_add", "plus",
            "timestampadd", "plus", "timestamp_add", "plus", "datesub", "minus", "date_sub", "minus", "timestampsub",
            "minus", "timestamp_sub", "minus");

    private static final Map<String, String> DATE_DIFFERENCE = Map.of("datediff", "dateDiff", "date_diff", "dateDiff",
            "timestampdiff", "dateDiff", "timestamp_diff", "dateDiff");

    private final TreeReader tree;
    private final ExpressionReader expressions;

    PrimaryReader(TreeReader tree, ExpressionReader expressions) {
        this.tree = tree;
        this.expressions = expressions;
    }

    Expression read(PrimaryContext context) {
        return switch (context) {
            case LiteralPrimaryContext literal -> LiteralReader.read(literal.plainLiteral());
            case IdentifierPrimaryContext identifier -> Identifier.of(TreeReader.identifier(identifier.identifier()));
            case CallContext call -> call.over() == null ? simplified(call(call.functionCall()))
                    : new Expression.WindowCall(call(call.functionCall()),
                            new OrderReader(expressions).over(call.over()));
            case ParenthesizedContext inner -> expressions.aliased(inner.aliasedExpression());
            case SubqueryContext subquery -> new Subquery(tree.queries().union(subquery.selectUnion()));
            case TupleContext tuple -> tuple(tuple);
            case ArrayContext array -> new ArrayExpression(expressions.list(array.expressionList()));
            case AsteriskContext asterisk ->
                new Asterisk(qualifier(asterisk.identifier()), transformers(asterisk.columnTransformer()));
            case ColumnsMatcherContext columns -> columns(columns);
            case ParameterPrimaryContext parameter -> parameter(parameter.parameter());
            default -> special(context);
        };
    }

    /** {@code ()} and {@code (a,)} are calls of tuple; two elements or more need no name. */
    private Expression tuple(TupleContext context) {
        List<Expression> elements = context.aliasedExpression().stream().map(expressions::aliased).toList();
        return elements.size() < 2 ? FunctionCall.of("tuple", elements) : new TupleExpression(elements);
    }

    private Expression special(PrimaryContext context) {
        return switch (context) {
            case IntervalContext interval ->
                Interval.of(interval.INTERVAL_UNIT().getText(), expressions.operand(interval.operand()));
            case IntervalTextContext interval -> Interval.parse(LiteralReader.text(interval.STRING().getText()));
            case TemporalContext temporal ->
                FunctionCall.of(temporal.op.getType() == SqlLexer.DATE ? "toDate" : "toDateTime",
                        LiteralReader.string(temporal.STRING().getText()));
            case CaseWhenContext caseWhen -> caseWhen(caseWhen);
            case CastContext cast ->
                new Cast(expressions.aliased(cast.aliasedExpression()), TypeReader.read(cast.typeName()));
            case ExtractContext extract -> Interval.extraction(extract.identifier().getText(),
                    expressions.read(extract.expression()));
            case SubstringContext substring ->
                FunctionCall.of("substring", substring.expression().stream().map(expressions::read).toList());
            case TrimContext trim -> FunctionCall.of(
                    trim.BOTH() != null ? "trimBoth" : trim.LEADING() != null ? "trimLeft" : "trimRight",
                    expressions.read(trim.expression(1)), expressions.read(trim.expression(0)));
            case ViewArgumentContext view ->
                FunctionCall.of("view", new Subquery(tree.queries().union(view.selectUnion())));
            case ExistsSubqueryContext exists ->
                FunctionCall.of("exists", new Subquery(tree.queries().union(exists.selectUnion())));
            default -> throw LiteralReader.unknown(context);
        };
    }

    /** As ClickHouse reads it: multiIf, or caseWithExpression if something is compared. */
    private Expression caseWhen(CaseWhenContext context) {
        List<Expression> arguments = new ArrayList<>();
        if (context.argument != null) {
            arguments.add(expressions.read(context.argument));
        }
        List<ExpressionContext> branches = new ArrayList<>(context.expression());
        branches.remove(context.argument);
        branches.remove(context.otherwise);
        branches.forEach(branch -> arguments.add(expressions.read(branch)));
        arguments.add(context.otherwise == null ? NullLiteral.NULL : expressions.read(context.otherwise));
        return FunctionCall.of(context.argument == null ? "multiIf" : "caseWithExpression", arguments);
    }

    FunctionCall call(FunctionCallContext context) {
        String name = LiteralReader.identifier(context.functionName().getText());
        if (context.functionName().getStart().getType() == SqlLexer.EXTRACT) {
            name = "extract"; // the keyword, in any letter case
        }
        if (context.NULLS() != null) {
            name = context.RESPECT() != null ? OrderReader.respectingNulls(name) : OrderReader.ignoringNulls(name);
        }
        List<ArgumentsContext> lists = context.arguments();
        List<Expression> parameters = lists.size() == 2 ? expressions.list(lists.getFirst().expressionList())
                : List.of();
        List<Expression> written = expressions.list(lists.getLast().expressionList());
        List<Expression> arguments = new ArrayList<>(
                name.equals("remote") || name.equals("remoteSecure") ? SecretText.shownOfRemote(written) : written);
        if (lists.size() == 2 && lists.getFirst().DISTINCT() != null) {
            throw SyntaxErrors.because(
                    "DISTINCT must be in the second parentheses of " + name + ", before its arguments");
        }
        if (lists.getLast().DISTINCT() != null) {
            name += "Distinct";
        }
        if (context.expression() != null) {
            if (name.equalsIgnoreCase("count")) {
                arguments.removeIf(Asterisk.class::isInstance);
            }
            name += "If";
            arguments.add(expressions.read(context.expression()));
        }
        return parameters.isEmpty() && lists.size() == 1
                ? abbreviation(name, withWholeLambda(arguments))
                : new FunctionCall(name, parameters, arguments);
    }

    /** {@code f(x, y -> …)} means {@code f((x, y) -> …)}. */
    private static List<Expression> withWholeLambda(List<Expression> arguments) {
        List<String> names = new ArrayList<>();
        for (Expression argument : arguments) {
            if (argument instanceof Expression.Lambda lambda && lambda.parameters().size() == 1) {
                names.addAll(lambda.parameters());
                List<Expression> joined = new ArrayList<>(arguments.subList(names.size(), arguments.size()));
                joined.addFirst(new Expression.Lambda(names, lambda.body()));
                return joined;
            }
            if (!(argument instanceof Expression.Identifier name) || name.parts().size() != 1) {
                break;
            }
            names.add(name.joined());
        }
        return arguments;
    }

    /** Calls that ClickHouse's grammar reads as others. */
    private FunctionCall abbreviation(String name, List<Expression> arguments) {
        String lower = name.toLowerCase(Locale.ROOT);
        int count = arguments.size();
        if (lower.equals("position") && count == 1 && arguments.getFirst() instanceof FunctionCall in
                && in.name().equals("in") && in.arguments().size() == 2) {
            return FunctionCall.of(name, in.arguments().get(1), in.arguments().get(0));
        }
        String arithmetic = DATE_ARITHMETIC.get(lower);
        String unit = count == 0 ? null : unit(arguments.getFirst());
        if (arithmetic != null && count == 3 && unit != null) {
            return FunctionCall.of(arithmetic, arguments.get(2), Interval.of(unit, arguments.get(1)));
        }
        if (arithmetic != null && count == 2) {
            return FunctionCall.of(arithmetic, arguments);
        }
        String difference = DATE_DIFFERENCE.get(lower);
        if (difference != null && count >= 3) {
            List<Expression> rest = new ArrayList<>(arguments);
            if (unit != null) {
                rest.set(0, new StringLiteral(Interval.unitName(unit)));
            }
            return FunctionCall.of(difference, rest);
        }
        return FunctionCall.of(lower.equals("substring") || lower.equals("grouping") ? lower : name, arguments);
    }

    /** {@code CAST(x, 'T')} is a cast like any other. */
    static Expression simplified(FunctionCall call) {
        return call.name().equalsIgnoreCase("CAST") && call.parameters().isEmpty() && call.arguments().size() == 2
                && call.arguments().get(1) instanceof StringLiteral type
                        ? new Cast(call.arguments().getFirst(), SqlParser.parseType(type.value()))
                        : call;
    }

    private static @Nullable String unit(Expression expression) {
        return expression instanceof Identifier identifier && identifier.parts().size() == 1
                && Interval.isUnit(identifier.parts().getFirst()) ? identifier.parts().getFirst() : null;
    }

    private Expression parameter(ParameterContext context) {
        return tree.isIdentifierParameter(context)
                ? Identifier.of(tree.identifier(context))
                : new QueryParameter(TreeReader.identifier(context.anyIdentifier()),
                        TypeReader.read(context.typeName()));
    }

    private Expression columns(ColumnsMatcherContext context) {
        List<String> qualifier = qualifier(context.identifier());
        List<ColumnTransformer> transformers = transformers(context.columnTransformer());
        TerminalNode pattern = context.STRING();
        return pattern == null
                ? new ColumnsListed(qualifier, expressions.list(context.expressionList()), transformers)
                : new ColumnsMatching(qualifier, LiteralReader.text(pattern.getText()), transformers);
    }

    private static List<String> qualifier(List<IdentifierContext> contexts) {
        return contexts.stream().map(TreeReader::identifier).toList();
    }

    private List<ColumnTransformer> transformers(List<ColumnTransformerContext> contexts) {
        return contexts.stream().map(this::transformer).toList();
    }

    private ColumnTransformer transformer(ColumnTransformerContext context) {
        return switch (context) {
            case ExceptColumnsContext except -> except.STRING() != null
                    ? new ColumnTransformer.ExceptMatching(LiteralReader.text(except.STRING().getText()))
                    : new ColumnTransformer.Except(except.columnName().stream().map(TreeReader::columnName).toList(),
                            except.STRICT() != null);
            case ReplaceColumnsContext replace ->
                new ColumnTransformer.Replace(replace.selectItem().stream().map(this::replacement).toList(),
                        replace.STRICT() != null);
            case ApplyToColumnsContext apply -> applied(apply.applied());
            default -> throw LiteralReader.unknown(context);
        };
    }

    private ColumnTransformer applied(AppliedContext context) {
        if (context.ARROW() != null) {
            return new ColumnTransformer.ApplyLambda(new Expression.Lambda(
                    List.of(TreeReader.identifier(context.identifier())), expressions.read(context.expression())));
        }
        String name = LiteralReader.identifier(context.functionName().getText());
        return new ColumnTransformer.ApplyFunction(
                new FunctionCall(name, expressions.list(context.expressionList()), List.of()));
    }

    private Aliased replacement(SelectItemContext context) {
        if (tree.queries().item(context) instanceof Aliased aliased) {
            return aliased;
        }
        throw SyntaxErrors.because("REPLACE needs the name of the column it replaces: expression AS column");
    }
}

package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.ArrayJoinStepContext;
import io.millrace.sql.grammar.SqlParserGrammar.CommaStepContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExplainTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExpressionContext;
import io.millrace.sql.grammar.SqlParserGrammar.FetchContext;
import io.millrace.sql.grammar.SqlParserGrammar.FunctionTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.GroupByContext;
import io.millrace.sql.grammar.SqlParserGrammar.GroupModifierContext;
import io.millrace.sql.grammar.SqlParserGrammar.ImplicitJoinStepContext;
import io.millrace.sql.grammar.SqlParserGrammar.JoinConstraintContext;
import io.millrace.sql.grammar.SqlParserGrammar.JoinOperatorContext;
import io.millrace.sql.grammar.SqlParserGrammar.JoinSideContext;
import io.millrace.sql.grammar.SqlParserGrammar.JoinStepContext;
import io.millrace.sql.grammar.SqlParserGrammar.LimitByContext;
import io.millrace.sql.grammar.SqlParserGrammar.LimitClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.LimitContext;
import io.millrace.sql.grammar.SqlParserGrammar.NamedTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.NestedTablesContext;
import io.millrace.sql.grammar.SqlParserGrammar.NullTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.OffsetContext;
import io.millrace.sql.grammar.SqlParserGrammar.PermittedTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.SampleContext;
import io.millrace.sql.grammar.SqlParserGrammar.SampleRatioContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectItemContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectMemberContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectUnionContext;
import io.millrace.sql.grammar.SqlParserGrammar.SetOperatorContext;
import io.millrace.sql.grammar.SqlParserGrammar.SubqueryTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.TableItemContext;
import io.millrace.sql.grammar.SqlParserGrammar.TableStepContext;
import io.millrace.sql.grammar.SqlParserGrammar.TablesContext;
import io.millrace.sql.grammar.SqlParserGrammar.ValuesTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.WithElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.WithExpressionContext;
import io.millrace.sql.grammar.SqlParserGrammar.WithQueryContext;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.Aliased;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.FromItem.ArrayJoin;
import io.millrace.sql.syntax.FromItem.Join;
import io.millrace.sql.syntax.FromItem.JoinKind;
import io.millrace.sql.syntax.FromItem.JoinStrictness;
import io.millrace.sql.syntax.FromItem.QuerySource;
import io.millrace.sql.syntax.FromItem.Sample;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Query.GroupBy;
import io.millrace.sql.syntax.Query.LimitBy;
import io.millrace.sql.syntax.Query.Select;
import io.millrace.sql.syntax.Query.Union;
import io.millrace.sql.syntax.Query.UnionMode;
import io.millrace.sql.syntax.Query.WithElement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.antlr.v4.runtime.ParserRuleContext;
import org.jspecify.annotations.Nullable;

/** SELECT and its sources. Owned by one parse. */
final class QueryReader {

    private final TreeReader tree;

    QueryReader(TreeReader tree) {
        this.tree = tree;
    }

    private ExpressionReader expressions() {
        return tree.expressions();
    }

    Query union(SelectUnionContext context) {
        List<Query> members = context.selectMember().stream().map(this::member).toList();
        if (members.size() == 1) {
            return members.getFirst();
        }
        return new Union(members, context.setOperator().stream().map(QueryReader::mode).toList());
    }

    private static UnionMode mode(SetOperatorContext context) {
        boolean isWritten = context.ALL() != null || context.DISTINCT() != null;
        return new UnionMode(Query.SetOperation.valueOf(context.op.getText().toUpperCase(Locale.ROOT)),
                isWritten ? context.DISTINCT() != null : null);
    }

    private Query member(SelectMemberContext context) {
        return context.select() == null ? union(context.selectUnion()) : select(context.select());
    }

    private Select select(SelectContext context) {
        Limits limits = limits(context);
        OrderReader order = new OrderReader(expressions());
        List<WithElement> with = context.withClause() == null
                ? List.of()
                : context.withClause()
                        .withElement()
                        .stream()
                        .flatMap(element -> withElement(element, context.withClause().RECURSIVE() != null).stream())
                        .toList();
        return new Select(with, context.DISTINCT() != null,
                context.selectList().selectItem().stream().map(this::item).toList(),
                context.tables() == null ? null : tables(context.tables()),
                expressions().orNull(context.prewhere), expressions().orNull(context.where),
                context.groupBy() == null ? null : groupBy(context.groupBy()), expressions().orNull(context.having),
                context.orderElement().stream().map(order::orderBy).toList(), limits.by, limits.limit, limits.offset,
                context.settingsClause() == null ? List.of()
                        : TreeReader.settings(context.settingsClause().settingList()),
                order.windows(context), expressions().orNull(context.qualify), order.interpolate(context),
                limits.withTies);
    }

    /** Empty for an expression without a name, which nothing can use. */
    private Optional<WithElement> withElement(WithElementContext context, boolean isRecursive) {
        return switch (context) {
            case WithQueryContext query ->
                Optional.of(new WithElement.CommonTable(TreeReader.identifier(query.identifier()),
                        query.columnName().stream().map(TreeReader::columnName).toList(), union(query.selectUnion()),
                        isRecursive));
            case WithExpressionContext named ->
                expressions().aliased(named.aliasedExpression()) instanceof Aliased aliased
                        ? Optional.of(new WithElement.Named(aliased))
                        : Optional.empty();
            default -> throw LiteralReader.unknown(context);
        };
    }

    Expression item(SelectItemContext context) {
        ParserRuleContext alias = context.anyIdentifier() != null ? context.anyIdentifier() : context.implicitAlias();
        return ExpressionReader.withAlias(expressions().read(context.expression()),
                TreeReader.identifierOrNull(alias));
    }

    private GroupBy groupBy(GroupByContext context) {
        boolean totals = context.TOTALS() != null;
        if (context.SETS() != null) {
            List<Expression> sets = context.groupingSet()
                    .stream()
                    .map(set -> set.aliasedExpression() == null ? expressions().list(set.expressionList())
                            : List.of(expressions().aliased(set.aliasedExpression())))
                    .<Expression> map(keys -> Expression.FunctionCall.of("tuple", keys))
                    .toList();
            return new GroupBy(GroupBy.Kind.GROUPING_SETS, sets, totals);
        }
        GroupBy.Kind kind = context.ALL() != null ? GroupBy.Kind.ALL
                : context.CUBE() != null ? GroupBy.Kind.CUBE
                        : context.ROLLUP() != null ? GroupBy.Kind.ROLLUP : GroupBy.Kind.PLAIN;
        for (GroupModifierContext modifier : context.groupModifier()) {
            if (modifier.TOTALS() != null) {
                totals = true;
            } else if (kind == GroupBy.Kind.ROLLUP || kind == GroupBy.Kind.CUBE) {
                throw SyntaxErrors.notSupported("More than one ROLLUP or CUBE");
            } else {
                kind = modifier.ROLLUP() != null ? GroupBy.Kind.ROLLUP : GroupBy.Kind.CUBE;
            }
        }
        return new GroupBy(kind, expressions().list(context.expressionList()), totals);
    }

    private record Limits(@Nullable LimitBy by, @Nullable Expression limit, @Nullable Expression offset,
            boolean withTies) {}

    /** {@code LIMIT offset, limit} and {@code LIMIT limit OFFSET offset} are the same. */
    private Limits limits(SelectContext context) {
        LimitBy by = context.distinctOn() == null ? null
                : new LimitBy(Literal.IntegerLiteral.of(1), null,
                        expressions().list(context.distinctOn().expressionList()));
        Expression limit = context.top() == null ? null : LiteralReader.number(context.top().NUMBER().getText(), false);
        Expression offset = null;
        boolean withTies = context.top() != null && context.top().TIES() != null;
        for (LimitClauseContext clause : context.limitClause()) {
            switch (clause) {
                case LimitByContext limitBy -> {
                    SyntaxErrors.refuseSecond(by,
                            context.distinctOn() == null ? "LIMIT BY" : "DISTINCT ON or LIMIT BY");
                    List<Expression> pair = pair(limitBy.expression(), limitBy.COMMA() != null);
                    by = new LimitBy(pair.getFirst(), pair.size() == 1 ? null : pair.get(1),
                            expressions().list(limitBy.expressionList()));
                }
                case LimitContext plain -> {
                    SyntaxErrors.refuseSecond(limit, context.top() == null ? "LIMIT" : "TOP or LIMIT");
                    List<Expression> pair = pair(plain.expression(), plain.COMMA() != null);
                    limit = pair.getFirst();
                    withTies = plain.TIES() != null;
                    if (pair.size() == 2) {
                        SyntaxErrors.refuseSecond(offset, "OFFSET");
                        offset = pair.get(1);
                    }
                }
                case FetchContext fetch -> {
                    SyntaxErrors.refuseSecond(limit, "LIMIT or FETCH");
                    if (context.ORDER() == null) {
                        throw new UserException(ErrorCode.OFFSET_FETCH_WITHOUT_ORDER_BY, "FETCH needs ORDER BY");
                    }
                    limit = expressions().read(fetch.expression());
                    withTies = fetch.TIES() != null;
                }
                case OffsetContext plain -> {
                    SyntaxErrors.refuseSecond(offset, "OFFSET");
                    offset = expressions().read(plain.expression());
                }
                default -> throw LiteralReader.unknown(clause);
            }
        }
        if (withTies && context.ORDER() == null) {
            throw new UserException(ErrorCode.WITH_TIES_WITHOUT_ORDER_BY, "WITH TIES needs ORDER BY");
        }
        return new Limits(by, limit, offset, withTies);
    }

    private List<Expression> pair(List<ExpressionContext> contexts, boolean offsetFirst) {
        List<Expression> read = contexts.stream().map(expressions()::read).toList();
        return offsetFirst ? read.reversed() : read;
    }

    // ------------------------------------------------------------------------------------------------------- sources

    private FromItem tables(TablesContext context) {
        FromItem result = table(context.tableItem());
        for (TableStepContext step : context.tableStep()) {
            result = switch (step) {
                case CommaStepContext comma ->
                    new Join(result, table(comma.tableItem()), JoinKind.COMMA, null, false, null, List.of());
                case ArrayJoinStepContext arrays -> new ArrayJoin(result, arrays.LEFT() != null,
                        arrays.selectItem().stream().map(this::item).toList());
                case ImplicitJoinStepContext join -> new Join(result, table(join.tableItem()),
                        join.PASTE() != null ? JoinKind.PASTE : kind(join.joinSide()), null, false, null, List.of());
                case JoinStepContext join -> join(result, join);
                default -> throw LiteralReader.unknown(step);
            };
        }
        return result;
    }

    private static JoinKind kind(@Nullable JoinSideContext side) {
        return side == null ? JoinKind.INNER : JoinKind.valueOf(side.getText().toUpperCase(Locale.ROOT));
    }

    private Join join(FromItem left, JoinStepContext context) {
        JoinOperatorContext operator = context.joinOperator();
        if (operator.joinStrictness().size() > 1) {
            throw SyntaxErrors.because("a JOIN is one of ANY, ALL, ASOF, SEMI, ANTI");
        }
        JoinKind kind = operator.CROSS() != null ? JoinKind.CROSS
                : kind(operator.joinSide());
        JoinStrictness strictness = operator.joinStrictness().isEmpty() ? null
                : JoinStrictness.valueOf(operator.joinStrictness(0).getText().toUpperCase(Locale.ROOT));
        JoinConstraintContext constraint = context.joinConstraint();
        if ((constraint == null) != (kind == JoinKind.CROSS)) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, kind == JoinKind.CROSS
                    ? "Syntax error: CROSS JOIN cannot have ON or USING"
                    : "Syntax error: " + kind + " JOIN needs ON or USING");
        }
        boolean on = constraint != null && constraint.ON() != null;
        return new Join(left, table(context.tableItem()), kind, strictness, operator.GLOBAL() != null,
                on ? expressions().orNull(constraint.aliasedExpression()) : null,
                constraint == null || on ? List.of() : expressions().list(constraint.expressionList()));
    }

    FromItem table(TableItemContext context) {
        String alias = TreeReader.identifierOrNull(
                context.anyIdentifier() != null ? context.anyIdentifier() : context.implicitAlias());
        FromItem source = source(context, alias);
        return context.columnAliases() == null ? source
                : StandardForms.renamed(source, alias,
                        context.columnAliases().columnName().stream().map(TreeReader::columnName).toList());
    }

    private FromItem source(TableItemContext context, @Nullable String alias) {
        boolean isFinal = context.FINAL() != null;
        boolean takesFinal = context.tablePrimary() instanceof FunctionTableContext function
                && function.namePart() == null
                && function.functionCall().getStart().getText().matches("merge|cluster(AllReplicas)?|remote(Secure)?");
        if (((isFinal && !takesFinal) || context.sample() != null)
                && !(context.tablePrimary() instanceof NamedTableContext)) {
            throw SyntaxErrors.notSupported((isFinal && !takesFinal ? "FINAL" : "SAMPLE") + " of anything but a table");
        }
        return switch (context.tablePrimary()) {
            case NamedTableContext table -> new FromItem.Table(tree.name(table.qualifiedName()), alias, isFinal,
                    context.sample() == null ? null : sample(context.sample()));
            case FunctionTableContext function ->
                new FromItem.Function(function.namePart() == null ? null : tree.namePart(function.namePart()),
                        expressions().primaries().call(function.functionCall()), alias, isFinal);
            case NullTableContext function -> new FromItem.Function(
                    Expression.FunctionCall.of("null", expressions().list(function.expressionList())), alias);
            case PermittedTableContext view -> {
                if (!view.IDENTIFIER().getText().equalsIgnoreCase("viewIfPermitted")) {
                    throw new UserException(ErrorCode.SYNTAX_ERROR,
                            "Only viewIfPermitted takes ELSE, not " + view.IDENTIFIER().getText());
                }
                yield new QuerySource(union(view.selectUnion()), alias); // ELSE is not used: a missing grant is an error
            }
            case SubqueryTableContext subquery ->
                new QuerySource(union(subquery.selectUnion()), alias, subquery.VIEW() != null);
            case ValuesTableContext values -> StandardForms.values(
                    values.valuesRow().stream().map(row -> expressions().list(row.expressionList())).toList(), alias);
            case ExplainTableContext explain -> new FromItem.Function(viewExplain(explain), alias);
            case NestedTablesContext nested -> {
                if (alias != null) {
                    throw SyntaxErrors.notSupported("An alias of tables in parentheses");
                }
                yield tables(nested.tables());
            }
            default -> throw LiteralReader.unknown(context.tablePrimary());
        };
    }

    private Expression.FunctionCall viewExplain(ExplainTableContext context) {
        return Expression.FunctionCall.of("viewExplain",
                new Literal.StringLiteral(
                        context.explainKind() == null ? "EXPLAIN" : "EXPLAIN " + context.explainKind().getText()),
                new Literal.StringLiteral(context.settingList() == null ? "" : context.settingList().getText()),
                new Expression.Subquery(union(context.selectUnion())));
    }

    private static Sample sample(SampleContext context) {
        List<SampleRatioContext> ratios = context.sampleRatio();
        return new Sample(ratios.getFirst().getText(), ratios.size() == 1 ? null : ratios.get(1).getText());
    }
}

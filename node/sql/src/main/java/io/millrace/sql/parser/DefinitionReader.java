package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.AliasedExpressionContext;
import io.millrace.sql.grammar.SqlParserGrammar.AssignmentContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnCodecContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnCommentContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnDefaultContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnDefinitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnEphemeralContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnNullabilityContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnPrimaryKeyContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnTtlContext;
import io.millrace.sql.grammar.SqlParserGrammar.ConstraintBodyContext;
import io.millrace.sql.grammar.SqlParserGrammar.ConstraintElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.EngineClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.EngineContext;
import io.millrace.sql.grammar.SqlParserGrammar.IndexBodyContext;
import io.millrace.sql.grammar.SqlParserGrammar.IndexElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.IndexTypeContext;
import io.millrace.sql.grammar.SqlParserGrammar.OrderByKeyClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.ParenthesizedContext;
import io.millrace.sql.grammar.SqlParserGrammar.PartitionByClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.PrimaryKeyClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.PrimaryKeyElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.ProjectionElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.SampleByClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.StorageClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.StorageCommentContext;
import io.millrace.sql.grammar.SqlParserGrammar.StorageSettingsContext;
import io.millrace.sql.grammar.SqlParserGrammar.TableElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.TableElementsContext;
import io.millrace.sql.grammar.SqlParserGrammar.TtlClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.TtlElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.TtlGroupingContext;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.ConstraintDefinition;
import io.millrace.sql.syntax.DdlStatement.DefaultKind;
import io.millrace.sql.syntax.DdlStatement.Engine;
import io.millrace.sql.syntax.DdlStatement.IndexDefinition;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.DdlStatement.TtlDestination;
import io.millrace.sql.syntax.DdlStatement.TtlElement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Identifier;
import io.millrace.sql.syntax.Expression.TupleExpression;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.antlr.v4.runtime.tree.ParseTree;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Columns, engines and storage clauses. Owned by one parse. */
final class DefinitionReader {

    private final TreeReader tree;
    private final List<Setting> querySettings = new ArrayList<>();

    DefinitionReader(TreeReader tree) {
        this.tree = tree;
    }

    List<Setting> querySettings() {
        return List.copyOf(querySettings);
    }

    private Expression expression(AliasedExpressionContext context) {
        return tree.expressions().aliased(context);
    }

    TableElements elements(@Nullable TableElementsContext context) {
        if (context == null) {
            return TableElements.NONE;
        }
        List<ColumnDefinition> columns = new ArrayList<>();
        List<IndexDefinition> indexes = new ArrayList<>();
        List<ConstraintDefinition> constraints = new ArrayList<>();
        List<DdlStatement.ProjectionDefinition> projections = new ArrayList<>();
        for (TableElementContext element : context.tableElement()) {
            switch (element) {
                case ColumnElementContext column -> columns.add(column(column.columnDefinition()));
                case IndexElementContext index ->
                    indexes.add(index(TreeReader.identifier(index.identifier()), index.indexBody()));
                case ConstraintElementContext constraint ->
                    constraints.add(constraint(constraint.constraintBody()));
                case ProjectionElementContext projection ->
                    projections.add(ProjectionReader.read(projection.projectionBody(), tree));
                case PrimaryKeyElementContext key -> {
                    // With the other clauses of the storage: see storage().
                }
                default -> throw LiteralReader.unknown(element);
            }
        }
        return new TableElements(columns, indexes, constraints, projections);
    }

    /** PRIMARY KEY among the columns, or of one or several of them. */
    private DdlStatement.@Nullable Key primaryKey(@Nullable TableElementsContext context) {
        DdlStatement.Key primaryKey = null;
        List<DdlStatement.KeyElement> keyColumns = new ArrayList<>();
        for (TableElementContext element : context == null ? List.<TableElementContext> of() : context.tableElement()) {
            if (element instanceof PrimaryKeyElementContext key) {
                SyntaxErrors.refuseSecond(primaryKey, "PRIMARY KEY");
                primaryKey = key(key.aliasedExpression());
            } else if (element instanceof ColumnElementContext column && column.columnDefinition()
                    .columnClause()
                    .stream()
                    .anyMatch(ColumnPrimaryKeyContext.class::isInstance)) {
                String name = TreeReader.columnName(column.columnDefinition().columnName());
                keyColumns.add(new DdlStatement.KeyElement(new Identifier(List.of(name.split("\\.", -1))), false));
            }
        }
        if (keyColumns.isEmpty()) {
            return primaryKey;
        }
        SyntaxErrors.refuseSecond(primaryKey, "PRIMARY KEY");
        // As ClickHouse writes it.
        return new DdlStatement.Key(keyColumns,
                keyColumns.size() == 1 ? DdlStatement.KeyForm.TUPLE : DdlStatement.KeyForm.PARENTHESES);
    }

    private DdlStatement.Key key(AliasedExpressionContext context) {
        return switch (expression(context)) {
            case TupleExpression tuple -> key(tuple.elements(), DdlStatement.KeyForm.PARENTHESES);
            case FunctionCall call when call.name().equals("tuple") ->
                key(call.arguments(), DdlStatement.KeyForm.TUPLE);
            case Expression one when isParenthesized(context) -> key(List.of(one), DdlStatement.KeyForm.PARENTHESES);
            case Expression one -> key(List.of(one), DdlStatement.KeyForm.BARE);
        };
    }

    private static DdlStatement.Key key(List<Expression> elements, DdlStatement.KeyForm form) {
        List<DdlStatement.KeyElement> read = elements.stream().map(DescendingKeys::read).toList();
        // A list with DESC is one of words, not of values: ClickHouse writes tuple() before it.
        boolean isTuple = form == DdlStatement.KeyForm.PARENTHESES
                && read.stream().anyMatch(DdlStatement.KeyElement::descending);
        return new DdlStatement.Key(read, isTuple ? DdlStatement.KeyForm.TUPLE : form);
    }

    private static boolean isParenthesized(ParseTree tree) {
        return tree instanceof ParenthesizedContext || tree.getChildCount() == 1 && isParenthesized(tree.getChild(0));
    }

    ConstraintDefinition constraint(ConstraintBodyContext context) {
        return new ConstraintDefinition(TreeReader.identifier(context.identifier()), context.ASSUME() != null,
                expression(context.aliasedExpression()));
    }

    IndexDefinition index(String indexName, IndexBodyContext context) {
        IndexTypeContext type = context.indexType();
        String name = TreeReader.identifier(type.identifier());
        String granularity = context.NUMBER() == null ? "1" : context.NUMBER().getText();
        if (!granularity.matches("0*[1-9]\\d{0,17}")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "GRANULARITY of index " + indexName + " must be a positive integer, not " + granularity);
        }
        return new IndexDefinition(indexName, expression(context.aliasedExpression()),
                type.LPAREN() == null ? Identifier.of(name)
                        : FunctionCall.of(name, tree.expressions().list(type.expressionList())),
                Long.parseLong(granularity));
    }

    ColumnDefinition column(ColumnDefinitionContext context) {
        return column(TreeReader.columnName(context.columnName()),
                context.typeName() == null ? null : TypeReader.read(context.typeName()), context.columnClause());
    }

    ColumnDefinition column(String name, @Nullable TypeName type, List<ColumnClauseContext> clauses) {
        Boolean nullable = null;
        DefaultKind kind = null;
        Expression value = null;
        String comment = null;
        List<Expression> codecs = List.of();
        Expression ttl = null;
        for (ColumnClauseContext clause : clauses) {
            switch (clause) {
                case ColumnNullabilityContext written -> {
                    SyntaxErrors.refuseSecond(nullable, "NULL");
                    nullable = written.NOT() == null;
                }
                case ColumnDefaultContext written -> {
                    SyntaxErrors.refuseSecond(kind, "DEFAULT");
                    kind = DefaultKind.valueOf(written.getStart().getText().toUpperCase(Locale.ROOT));
                    value = tree.expressions().read(written.expression());
                }
                case ColumnEphemeralContext written -> {
                    SyntaxErrors.refuseSecond(kind, "DEFAULT");
                    kind = DefaultKind.EPHEMERAL;
                    value = written.expression() == null ? null : tree.expressions().read(written.expression());
                }
                case ColumnCommentContext written -> {
                    SyntaxErrors.refuseSecond(comment, "COMMENT");
                    comment = DdlReader.text(written.STRING());
                }
                case ColumnCodecContext written -> codecs = tree.expressions().list(written.expressionList());
                case ColumnTtlContext written -> {
                    SyntaxErrors.refuseSecond(ttl, "TTL");
                    ttl = tree.expressions().read(written.expression());
                }
                case ColumnPrimaryKeyContext written -> {
                    // Gathered by the caller, for all columns together.
                }
                default -> throw LiteralReader.unknown(clause);
            }
        }
        return new ColumnDefinition(name, type, nullable, kind, value, comment, codecs, ttl);
    }

    Engine engine(EngineContext context) {
        return new Engine(TreeReader.identifier(context.anyIdentifier()),
                context.LPAREN() == null ? null : tree.expressions().list(context.expressionList()));
    }

    Storage storage(@Nullable TableElementsContext elements, List<StorageClauseContext> clauses) {
        Engine engine = null;
        DdlStatement.Key partitionBy = null;
        DdlStatement.Key primaryKey = primaryKey(elements);
        DdlStatement.Key orderBy = null;
        Expression sampleBy = null;
        List<TtlElement> ttl = List.of();
        List<Setting> settings = List.of();
        for (StorageClauseContext clause : clauses) {
            switch (clause) {
                case EngineClauseContext written -> {
                    SyntaxErrors.refuseSecond(engine, "ENGINE");
                    engine = engine(written.engine());
                }
                case PartitionByClauseContext written -> {
                    SyntaxErrors.refuseSecond(partitionBy, "PARTITION BY");
                    partitionBy = key(written.aliasedExpression());
                }
                case PrimaryKeyClauseContext written -> {
                    SyntaxErrors.refuseSecond(primaryKey, "PRIMARY KEY");
                    primaryKey = key(written.aliasedExpression());
                }
                case OrderByKeyClauseContext written -> {
                    SyntaxErrors.refuseSecond(orderBy, "ORDER BY");
                    orderBy = key(written.aliasedExpression());
                }
                case SampleByClauseContext written -> {
                    SyntaxErrors.refuseSecond(sampleBy, "SAMPLE BY");
                    sampleBy = expression(written.aliasedExpression());
                }
                case TtlClauseContext written -> ttl = ttl(written.ttlElement());
                case StorageSettingsContext written -> {
                    if (settings.isEmpty()) {
                        settings = TreeReader.settings(written.settingList());
                    } else {
                        querySettings.addAll(TreeReader.settings(written.settingList()));
                    }
                }
                case StorageCommentContext written -> {
                    // The comment is the table's, not the storage's: see comment().
                }
                default -> throw LiteralReader.unknown(clause);
            }
        }
        return new Storage(engine, partitionBy, primaryKey, orderBy, sampleBy, ttl, settings);
    }

    /** COMMENT among the clauses or after the query. */
    @Nullable
    String comment(List<StorageClauseContext> clauses, @Nullable TerminalNode trailing) {
        List<TerminalNode> written = new ArrayList<>();
        for (StorageClauseContext clause : clauses) {
            if (clause instanceof StorageCommentContext comment) {
                written.add(comment.STRING());
            }
        }
        if (trailing != null) {
            written.add(trailing);
        }
        return written.isEmpty() ? null : DdlReader.text(DdlReader.once(written, "COMMENT"));
    }

    List<TtlElement> ttl(List<TtlElementContext> contexts) {
        return contexts.stream().map(this::ttl).toList();
    }

    List<AlterAction.Assignment> assignments(List<AssignmentContext> contexts) {
        return contexts.stream()
                .map(each -> new AlterAction.Assignment(TreeReader.columnName(each.columnName()),
                        tree.expressions().read(each.expression())))
                .toList();
    }

    private TtlElement ttl(TtlElementContext context) {
        if (context.RECOMPRESS() != null) {
            return new TtlElement(tree.expressions().read(context.expression()),
                    new TtlDestination.Recompress(tree.expressions().list(context.expressionList())), null, List.of(),
                    List.of());
        }
        TtlGroupingContext grouping = context.ttlGrouping();
        TtlDestination destination = context.TO() == null ? null
                : new TtlDestination.Move(TreeReader.identifier(context.identifier()).toUpperCase(Locale.ROOT),
                        context.EXISTS() != null, DdlReader.text(context.STRING()));
        return new TtlElement(tree.expressions().read(context.expression()), destination,
                tree.expressions().orNull(context.aliasedExpression()),
                grouping == null ? List.of()
                        : grouping.expression().stream().map(key -> tree.expressions().read(key)).toList(),
                grouping == null ? List.of() : assignments(grouping.assignment()));
    }
}

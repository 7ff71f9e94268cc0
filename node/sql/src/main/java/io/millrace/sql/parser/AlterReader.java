package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.AddColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.AddConstraintContext;
import io.millrace.sql.grammar.SqlParserGrammar.AddIndexContext;
import io.millrace.sql.grammar.SqlParserGrammar.AddProjectionContext;
import io.millrace.sql.grammar.SqlParserGrammar.AlterActionContext;
import io.millrace.sql.grammar.SqlParserGrammar.AlterColumnTypeContext;
import io.millrace.sql.grammar.SqlParserGrammar.AlterItemContext;
import io.millrace.sql.grammar.SqlParserGrammar.AlterPartitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.ApplyDeletedMaskContext;
import io.millrace.sql.grammar.SqlParserGrammar.ClearColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnPlaceContext;
import io.millrace.sql.grammar.SqlParserGrammar.CommentColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.DeleteRowsContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropPartContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropPartitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.MaterializeColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.MaterializeTtlContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifyColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifyCommentContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifyOrderByContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifyQueryContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifyRefreshContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifySecurityContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifySettingContext;
import io.millrace.sql.grammar.SqlParserGrammar.ModifyTtlContext;
import io.millrace.sql.grammar.SqlParserGrammar.RemoveColumnPropertyContext;
import io.millrace.sql.grammar.SqlParserGrammar.RemoveTtlContext;
import io.millrace.sql.grammar.SqlParserGrammar.RenameColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.ResetSettingContext;
import io.millrace.sql.grammar.SqlParserGrammar.RewriteIndexContext;
import io.millrace.sql.grammar.SqlParserGrammar.UpdateRowsContext;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.AlterAction.ColumnProperty;
import io.millrace.sql.syntax.AlterAction.Place;
import java.util.Locale;
import java.util.Objects;
import org.antlr.v4.runtime.ParserRuleContext;
import org.jspecify.annotations.Nullable;

/** The commands of ALTER TABLE. Owned by one parse. */
final class AlterReader {

    private final TreeReader tree;
    private final DefinitionReader definitions;

    AlterReader(TreeReader tree, DefinitionReader definitions) {
        this.tree = tree;
        this.definitions = definitions;
    }

    AlterAction read(AlterItemContext context) {
        AlterActionContext action = context.alterAction();
        return switch (action) {
            case AddColumnContext add -> new AlterAction.AddColumn(add.ifNotExists() != null,
                    definitions.column(add.columnDefinition()), place(add.columnPlace()));
            case DropColumnContext drop ->
                new AlterAction.DropColumn(drop.ifExists() != null, TreeReader.columnName(drop.columnName()));
            case ClearColumnContext clear -> new AlterAction.ClearColumn(clear.ifExists() != null,
                    TreeReader.columnName(clear.columnName()), tree.partitionOrNull(clear.partition()));
            case RenameColumnContext rename -> new AlterAction.RenameColumn(rename.ifExists() != null,
                    TreeReader.columnName(rename.columnName(0)), TreeReader.columnName(rename.columnName(1)));
            case CommentColumnContext comment -> new AlterAction.CommentColumn(comment.ifExists() != null,
                    TreeReader.columnName(comment.columnName()), DdlReader.text(comment.STRING()));
            case RemoveColumnPropertyContext remove -> new AlterAction.RemoveColumnProperty(remove.ifExists() != null,
                    TreeReader.columnName(remove.columnName()),
                    ColumnProperty.valueOf(remove.columnProperty().getText().toUpperCase(Locale.ROOT)));
            case ModifyColumnContext modify -> new AlterAction.ModifyColumn(modify.ifExists() != null,
                    definitions.column(modify.columnDefinition()), place(modify.columnPlace()));
            case AlterColumnTypeContext modify -> new AlterAction.ModifyColumn(modify.ifExists() != null,
                    definitions.column(TreeReader.columnName(modify.columnName()), TypeReader.read(modify.typeName()),
                            modify.columnClause()),
                    place(modify.columnPlace()));
            case ModifySettingContext modify ->
                new AlterAction.ModifySetting(TreeReader.settings(modify.settingList()));
            case ResetSettingContext reset ->
                new AlterAction.ResetSetting(reset.identifier().stream().map(TreeReader::identifier).toList());
            case ModifyQueryContext modify -> new AlterAction.ModifyQuery(tree.queries().union(modify.selectUnion()));
            case ModifyRefreshContext modify ->
                new AlterAction.ModifyRefresh(RefreshReader.read(modify.refresh(), tree));
            case ModifySecurityContext modify -> new AlterAction.ModifySecurity(Objects.requireNonNull(
                    new SecurityReader(tree).read(modify.getRuleContexts(ParserRuleContext.class))));
            case ModifyCommentContext modify -> new AlterAction.ModifyComment(DdlReader.text(modify.STRING()));
            case ModifyOrderByContext modify ->
                new AlterAction.ModifyOrderBy(tree.expressions().aliased(modify.aliasedExpression()));
            case ModifyTtlContext modify -> new AlterAction.ModifyTtl(definitions.ttl(modify.ttlElement()));
            case RemoveTtlContext _ -> new AlterAction.RemoveTtl();
            case MaterializeTtlContext materialize ->
                new AlterAction.MaterializeTtl(tree.partitionOrNull(materialize.partition()));
            case DropPartContext drop -> new AlterAction.DropPart(DdlReader.text(drop.STRING()));
            case DropPartitionContext drop -> new AlterAction.DropPartition(tree.partition(drop.partition()));
            case AlterPartitionContext alter ->
                new AlterAction.OnPartition(new PartitionCommandReader(tree).read(alter.partitionCommand()));
            case MaterializeColumnContext materialize -> new AlterAction.MaterializeColumn(
                    TreeReader.columnName(materialize.columnName()), tree.partitionOrNull(materialize.partition()));
            case ApplyDeletedMaskContext apply ->
                new AlterAction.ApplyDeletedMask(tree.partitionOrNull(apply.partition()));
            case DeleteRowsContext delete -> new AlterAction.DeleteRows(tree.partitionOrNull(delete.partition()),
                    tree.expressions().aliased(delete.aliasedExpression()));
            case UpdateRowsContext update -> new AlterAction.UpdateRows(
                    definitions.assignments(update.assignment()),
                    tree.partitionOrNull(update.partition()), tree.expressions().aliased(update.aliasedExpression()));
            case AddIndexContext add -> new AlterAction.AddIndex(add.ifNotExists() != null,
                    definitions.index(TreeReader.identifier(add.identifier()), add.indexBody()),
                    place(add.columnPlace()));
            case AddConstraintContext add ->
                new AlterAction.AddConstraint(add.ifNotExists() != null, definitions.constraint(add.constraintBody()));
            case AddProjectionContext add -> new AlterAction.AddProjection(add.ifNotExists() != null,
                    ProjectionReader.read(add.projectionBody(), tree), place(add.columnPlace()));
            case DropElementContext drop when drop.PROJECTION() != null ->
                new AlterAction.DropProjection(drop.ifExists() != null, TreeReader.identifier(drop.identifier()));
            case DropElementContext drop when drop.INDEX() != null ->
                new AlterAction.DropIndex(drop.ifExists() != null, TreeReader.identifier(drop.identifier()));
            case DropElementContext drop ->
                new AlterAction.DropConstraint(drop.ifExists() != null, TreeReader.identifier(drop.identifier()));
            case RewriteIndexContext rewrite when rewrite.PROJECTION() != null ->
                new AlterAction.RewriteProjection(rewrite.CLEAR() != null, rewrite.ifExists() != null,
                        TreeReader.identifier(rewrite.identifier()), tree.partitionOrNull(rewrite.partition()));
            case RewriteIndexContext rewrite ->
                new AlterAction.RewriteIndex(rewrite.CLEAR() != null, rewrite.ifExists() != null,
                        TreeReader.identifier(rewrite.identifier()), tree.partitionOrNull(rewrite.partition()));
            default -> throw LiteralReader.unknown(action);
        };
    }

    private static @Nullable Place place(@Nullable ColumnPlaceContext context) {
        if (context == null) {
            return null;
        }
        return context.FIRST() != null ? Place.First.FIRST
                : new Place.After(TreeReader.columnName(context.columnName()));
    }
}

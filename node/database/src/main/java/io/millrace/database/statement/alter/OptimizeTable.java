package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.mergetree.DeduplicateRule;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.projection.ProjectionModes;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** OPTIMIZE. */
public record OptimizeTable(TargetTables targets, LiveTables tables) implements RowChange<DdlStatement.Optimize> {
    @Override
    public List<Runnable> prepare(DdlStatement.Optimize statement, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        MergeTreeSource table = targets.mergeTree(name, this::storing, "OPTIMIZE", context);

        if (statement.partition() instanceof DdlStatement.PartitionChoice.All) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "OPTIMIZE does not take PARTITION ALL; FINAL without PARTITION merges all partitions");
        }
        Optional<String> partition = table.partitionOf(statement.partition(), context);
        if (statement.deduplicateBy() != null) {
            ProjectionModes.checkDeduplicate(storing(name));
        }
        MergeRule rule = statement.deduplicateBy() == null ? MergeRule.KEEP_ALL
                : DeduplicateRule.of(columns(statement.deduplicateBy(), table, context), table.meaning(), context);
        if (statement.isCleanup()) {
            MergeRule cleanup = table.meaning().variant().cleanup();
            rule = statement.isFinal() ? rule.andThen(cleanup) : rule; // as in ClickHouse
        }
        boolean skipsMerged = context.settings().get(QuerySettings.OPTIMIZE_SKIP_MERGED_PARTITIONS);
        OptimizeRequest request = new OptimizeRequest(partition, statement.isFinal(), rule, TargetTables.TIMEOUT,
                skipsMerged);
        return List.of(() -> optimize(statement, table, request, context));
    }

    private void optimize(DdlStatement.Optimize statement, MergeTreeSource table, OptimizeRequest request,
            QueryContext context) {
        Optional<String> partition = request.partition();
        boolean hasMerged = targets.merges()
                .find(table.replica().tableId())
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                        "Table " + statement.name() + " was detached or dropped"))
                .optimize(request,
                        context.allowance());
        boolean isWholeTable = statement.isFinal() && partition.isEmpty();
        if (!hasMerged && !isWholeTable && context.settings().get(QuerySettings.OPTIMIZE_THROW_IF_NOOP)) {
            throw new UserException(ErrorCode.CANNOT_ASSIGN_OPTIMIZE, "Cannot OPTIMIZE table " + statement.name()
                    + ": there are no parts to merge" + partition.map(id -> " in partition " + id).orElse(""));
        }

    }

    /** The table itself, or the target of a materialized view. */
    private TableEntry storing(QualifiedName name) {
        Catalog catalog = targets.appliedCatalog();
        return catalog.require(catalog.require(name).target().orElse(name));
    }

    /** The columns that DEDUPLICATE compares. */
    private List<String> columns(List<Expression> by, MergeTreeSource table, QueryContext context) {
        if (by.isEmpty()) {
            return table.meaning().layout().columns().stream().map(TableColumn::name).toList();
        }
        List<String> names = new ArrayList<>();
        for (Expression each : by) {
            switch (each) {
                case Expression.Identifier column -> names.add(String.join(".", column.parts()));
                case Expression.Asterisk _,Expression.ColumnsMatching _,Expression.ColumnsListed _ -> {
                    FromItem from = FromItem.Table
                            .of(QualifiedName.of(table.definition().database(), table.definition().name()));
                    Query select = SmallRows.select(List.of(each), from, null);
                    SelectExecutor.describe(select, context, tables).fields().forEach(field -> names.add(field.name()));
                }
                default -> throw new UserException(ErrorCode.SYNTAX_ERROR,
                        "Syntax error: DEDUPLICATE BY takes columns, not " + SqlText.format(each));
            }
        }
        return names;
    }
}

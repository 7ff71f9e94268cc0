package io.millrace.database.statement;

import io.millrace.database.catalog.TableEntry;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.deadletter.DeadLetterTables;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.distributed.ShardCheck;
import io.millrace.database.table.mergetree.DeduplicateRule;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.PartitionClause;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.background.Merges;
import io.millrace.storage.background.OptimizeRequest;
import io.millrace.storage.background.TableMerges;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** OPTIMIZE, and SYSTEM STOP and START MERGES. They run on this node and do not go through the DDL log. Any thread. */
public final class MergeStatements {
    /** For ZooKeeper, for running merges and for missing parts, each time. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final CatalogHolder catalog;
    private final LiveTables tables;
    private final Merges merges;

    public MergeStatements(CatalogHolder catalog, LiveTables tables, Merges merges) {
        this.catalog = catalog;
        this.tables = tables;
        this.merges = merges;
    }

    /** Stops or starts the merges of one table, or of all that are open now. As in ClickHouse, a name without merges is no error. */
    public void setStopped(Statement.SystemCommand command, boolean isStopped, QueryContext context) {
        if (command.cluster() != null) {
            tables.requireOneNode("SYSTEM " + command.command() + " ON CLUSTER");
        }
        List<TableMerges> chosen = command.target() == null ? merges.all()
                : catalog.catalog()
                        .attached(command.target().inDatabase(context.currentDatabase()))
                        .flatMap(entry -> merges.find(storing(entry).uuid()))
                        .stream()
                        .toList();
        chosen.forEach(isStopped ? TableMerges::stop : TableMerges::start);
    }

    /** The table itself, or the target of a materialized view. */
    private TableEntry storing(TableEntry entry) {
        return entry.target().map(catalog.catalog()::require).orElse(entry);
    }

    void optimize(DdlStatement.Optimize statement, QueryContext context) {
        MergeTreeSource table = find(statement.name().inDatabase(context.currentDatabase()));
        if (statement.cluster() != null) {
            tables.shards().requireOneNow("OPTIMIZE ON CLUSTER", ShardCheck.TO_EACH_SHARD);
        }
        if (statement.partition() instanceof DdlStatement.PartitionChoice.All) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "OPTIMIZE does not take PARTITION ALL; FINAL without PARTITION merges all partitions");
        }
        Optional<String> partition = Optional.ofNullable(statement.partition())
                .flatMap(choice -> new PartitionClause(table.meaning(), context).id(choice));
        MergeRule rule = statement.deduplicateBy() == null ? MergeRule.KEEP_ALL
                : DeduplicateRule.of(columns(statement.deduplicateBy(), table, context), table.meaning(), context);
        boolean skipsMerged = context.settings().get(QuerySettings.OPTIMIZE_SKIP_MERGED_PARTITIONS);
        boolean hasMerged = merges.find(table.replica().tableId())
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                        "Table " + statement.name() + " was detached or dropped"))
                .optimize(new OptimizeRequest(partition, statement.isFinal(), rule, PATIENCE, skipsMerged),
                        context.allowance());
        boolean isWholeTable = statement.isFinal() && partition.isEmpty();
        if (!hasMerged && !isWholeTable && context.settings().get(QuerySettings.OPTIMIZE_THROW_IF_NOOP)) {
            throw new UserException(ErrorCode.CANNOT_ASSIGN_OPTIMIZE, "Cannot OPTIMIZE table " + statement.name()
                    + ": there are no parts to merge" + partition.map(id -> " in partition " + id).orElse(""));
        }
    }

    private MergeTreeSource find(QualifiedName name) {
        if (!SystemTables.DATABASE.equals(name.database()) || DeadLetterTables.includes(name)) {
            TableEntry entry = storing(catalog.catalog().require(name));
            if (tables.table(entry.database(), entry.name().name()).orElse(null) instanceof MergeTreeSource table) {
                return table;
            }
        }
        throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                "OPTIMIZE is not supported for " + name + ": it is not a MergeTree table");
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
                    Query select = new Query.Select(List.of(), false, List.of(each), from, null, null, null, null,
                            List.of(), null, null, null, List.of());
                    SelectExecutor.describe(select, context, tables).fields().forEach(field -> names.add(field.name()));
                }
                default -> throw new UserException(ErrorCode.SYNTAX_ERROR,
                        "Syntax error: DEDUPLICATE BY takes columns, not " + SqlText.format(each));
            }
        }
        return names;
    }
}

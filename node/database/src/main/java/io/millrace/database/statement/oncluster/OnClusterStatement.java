package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.stream.Stream;

/** What the syntax of a statement says about running it in several shards. Pure. */
final class OnClusterStatement {

    private OnClusterStatement() {}

    static boolean isOnCluster(Statement statement) {
        return switch (statement) {
            case DdlStatement.Truncate s -> s.cluster() != null;
            case DdlStatement.Optimize s -> s.cluster() != null;
            case DdlStatement.DeleteFrom s -> s.cluster() != null;
            case DdlStatement.AlterTable s -> s.cluster() != null;
            case Statement.Kill s -> s.cluster() != null;
            case Statement.SystemCommand s -> s.cluster() != null;
            default -> false;
        };
    }

    /** The table that it changes, as written. */
    static Optional<QualifiedName> tableOf(Statement statement) {
        return switch (statement) {
            case DdlStatement.Truncate s -> Optional.of(s.name());
            case DdlStatement.Optimize s -> Optional.of(s.name());
            case DdlStatement.DeleteFrom s -> Optional.of(s.name());
            case DdlStatement.AlterTable s -> Optional.of(s.name());
            default -> Optional.empty();
        };
    }

    /** The tables that partition commands take parts from, or give parts to. */
    static Stream<QualifiedName> otherTablesOf(Statement statement) {
        return SyntaxTrees.nodes(statement).flatMap(node -> switch (node) {
            case PartitionCommand.AttachFrom c -> Stream.of(c.source());
            case PartitionCommand.ReplaceFrom c -> Stream.of(c.source());
            case PartitionCommand.MoveTo c -> Stream.of(c.target());
            default -> Stream.<QualifiedName> empty();
        });
    }

    /** The table that has the rows of this one. */
    static TableEntry storing(TableEntry table, Catalog catalog) {
        return table.target().flatMap(catalog::attached).orElse(table);
    }

    static boolean isMaintenance(Statement statement) {
        return statement instanceof DdlStatement.Optimize || (statement instanceof DdlStatement.AlterTable alter
                && alter.actions()
                        .stream()
                        .allMatch(action -> action instanceof AlterAction.Rewrite
                                || action instanceof AlterAction.MaterializeTtl
                                || (action instanceof AlterAction.OnPartition on
                                        && on.command() instanceof PartitionCommand.MoveToStorage)));
    }

    /** Whether a shard may refuse it for its own rows. A mutation meets them only after it is logged, unless it is lightweight. */
    static boolean dependsOnRows(Statement statement) {
        return statement instanceof DdlStatement.DeleteFrom
                || !(ShardChanges.isMutation(statement) || statement instanceof Statement.Kill);
    }

    /** If a shard refused it later, the others would have the new rows, and that one the old. */
    static boolean needsRowsInEachShard(Statement statement, QueryContext context) {
        return SyntaxTrees.any(statement, PartitionCommand.ReplaceFrom.class::isInstance)
                && !context.settings().get(QuerySettings.ALLOW_REPLACE_PARTITION_FROM_EMPTY_SOURCE);
    }

    /** Whether it looks for files, which any one replica may have. */
    static boolean isForEachReplica(Statement statement) {
        return SyntaxTrees.any(statement, OnClusterStatement::looksForFiles);
    }

    private static boolean looksForFiles(Record command) {
        return command instanceof PartitionCommand.Attach || command instanceof PartitionCommand.DropDetached
                || command instanceof PartitionCommand.Unfreeze;
    }

    /** @throws UserException NOT_IMPLEMENTED (48) for what cannot mean the same in all shards, or cannot be run once in each */
    static void check(Statement statement) {
        if (SyntaxTrees.any(statement,
                node -> node instanceof PartitionCommand.NamedPart || node instanceof AlterAction.DropPart)) {
            throw refused("A command on one PART", "Name a PARTITION, or send it to the node that has the part");
        }
        if (statement instanceof DdlStatement.AlterTable alter && isForEachReplica(alter)
                && !alter.actions().stream().allMatch(OnClusterStatement::isForFiles)) {
            throw refused("ATTACH PARTITION, DROP DETACHED or UNFREEZE together with other commands",
                    "Send two statements");
        }
    }

    private static boolean isForFiles(AlterAction action) {
        return SyntaxTrees.any(action, OnClusterStatement::looksForFiles);
    }

    static UserException refused(String what, String advice) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, what + " is not supported ON CLUSTER. " + advice);
    }
}

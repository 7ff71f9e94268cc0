package io.millrace.database.statement;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.catalog.TtlClauses;
import io.millrace.database.deadletter.DeadLetterTables;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.distributed.ShardCheck;
import io.millrace.database.table.engine.SmallEngine;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.PartitionClause;
import io.millrace.database.table.ttl.Retention;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.background.Merges;
import io.millrace.storage.background.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Statements that delete rows: TRUNCATE, DROP PARTITION, DROP PART, and those about TTL. They run once, on this node, and reach the
 * others through the log of the table. From the DDL log a late node would run them again, on later rows. Any thread.
 */
public final class RetentionStatements {

    /** For ZooKeeper, for other replicas, for running merges and for missing parts, each time. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration CATALOG_PATIENCE = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Pattern PART_NAME = Pattern.compile("[^_]+(_\\d+){3,4}");

    private final LiveTables tables;
    private final Merges merges;
    private final Retention retention;
    private final PartitionStatements partitions;
    private final Ticker ticker;

    public RetentionStatements(LiveTables tables, Merges merges, Retention retention, PartitionStatements partitions,
            Ticker ticker) {
        this.tables = tables;
        this.merges = merges;
        this.retention = retention;
        this.partitions = partitions;
        this.ticker = ticker;
    }

    /** Stops or starts the TTL of one table, or of all that exist now. As in ClickHouse, an unknown name is no error. */
    public void setStopped(Statement.SystemCommand command, boolean isStopped, QueryContext context) {
        requireOneNode(command.cluster(), "SYSTEM " + command.command());
        Catalog catalog = retention.catalog().applied().get();
        Stream<TableEntry> chosen = command.target() == null ? catalog.tables()
                : catalog.attached(command.target().inDatabase(context.currentDatabase()))
                        .map(entry -> storing(entry, catalog))
                        .stream();
        chosen.forEach(entry -> retention.setStopped(entry.uuid(), isStopped));
    }

    void truncate(DdlStatement.Truncate statement, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Catalog catalog = currentCatalog(name, context);
        if (statement.ifExists() && catalog.attached(name).isEmpty()) {
            return;
        }
        TableEntry table = storing(catalog.require(name), catalog);
        if (table.kind().has(TableKind.Feature.REPLICA)) {
            requireOneShard(statement.cluster());
            new DropLimits(tables, context.settings()).checkTable(table);
            mergesOf(table).drops().dropPartition(Optional.empty(), "TRUNCATE", PATIENCE);
            awaitReplicas(table, false, alterSync(context));
        } else if (table.kind() != TableKind.MATERIALIZED_VIEW) { // the rows of a view with TO are not its own
            if (!(tables.engine(table.uuid()).orElse(null) instanceof SmallEngine)) {
                requireOneNode(statement.cluster(), "TRUNCATE of a " + table.engineName() + " table");
            }
            tables.clear(table);
        }
    }

    /** @param ddl runs the statement through the DDL log, if it belongs there */
    void alter(DdlStatement.AlterTable statement, Runnable ddl, QueryContext context) {
        List<AlterAction> actions = statement.actions();
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Optional<TableEntry> before = retention.catalog().applied().get().attached(name);
        if (actions.stream().anyMatch(EarlierMutations::matterTo)) {
            before.ifPresent(table -> awaitMutations(table, actions, context));
        }
        if (actions.stream().anyMatch(RetentionStatements::changesParts)) {
            alterParts(statement, context);
        } else if (actions.stream().anyMatch(action -> setsTtl(action) || removesTtl(action))) {
            alterTtl(statement, ddl, context);
        } else {
            ddl.run();
        }
        before.ifPresent(old -> retention.catalog()
                .applied()
                .get()
                .attached(name)
                .filter(now -> now.uuid().equals(old.uuid()))
                .ifPresent(now -> merges.find(now.uuid())
                        .ifPresent(open -> new ColumnRewrite(old, now).run(open, alterSync(context)))));
    }

    private void awaitMutations(TableEntry table, List<AlterAction> actions, QueryContext context) {
        if (tables.find(table.uuid()).orElse(null) instanceof MergeTreeSource source) {
            try {
                mergesOf(table).sync(CATALOG_PATIENCE);
            } catch (RetriableException e) {
                throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                        "Nothing was changed; the statement may be sent again. Cause: " + e.getMessage(), e);
            }
            new EarlierMutations(table, source.replica().storage(), mergesOf(table)).await(actions,
                    Deadline.after(ticker, PATIENCE), context);
        }
    }

    private static boolean changesParts(AlterAction action) {
        return action instanceof AlterAction.OnPartition || action instanceof AlterAction.DropPartition
                || action instanceof AlterAction.DropPart
                || action instanceof AlterAction.MaterializeTtl;
    }

    private static boolean setsTtl(AlterAction action) {
        return action instanceof AlterAction.ModifyTtl
                || (action instanceof AlterAction.ModifyColumn modify && modify.column().ttl() != null);
    }

    private static boolean removesTtl(AlterAction action) {
        return action instanceof AlterAction.RemoveTtl
                || (action instanceof AlterAction.RemoveColumnProperty remove
                        && remove.property() == AlterAction.ColumnProperty.TTL);
    }

    private void alterParts(DdlStatement.AlterTable statement, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        boolean onlyFreezes = RescueRule.onlyFreezes(statement);
        Catalog catalog = onlyFreezes && tables.services().rescue().isOn() ? retention.catalog().applied().get()
                : currentCatalog(name, context);
        TableEntry table = storing(catalog.require(name), catalog);
        table.target().ifPresent(target -> {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "Materialized view " + name + " writes to table " + target + ". Run the statement on that table");
        });
        requireOneShard(statement.cluster());
        if (statement.actions().stream().anyMatch(PartitionStatements::isLocal)) {
            requireOneNode(statement.cluster(), "A command on detached parts or backups");
        }
        // All commands are checked before the first one deletes.
        List<Runnable> commands = statement.actions()
                .stream()
                .map(action -> action instanceof AlterAction.OnPartition on
                        ? partitions.prepare(on.command(), table, catalog, context)
                        : prepare(action, table, context))
                .toList();
        commands.forEach(Runnable::run);
        if (!onlyFreezes) {
            awaitReplicas(table, false, alterSync(context));
        }
    }

    private Runnable prepare(AlterAction action, TableEntry table, QueryContext context) {
        return switch (action) {
            case AlterAction.DropPartition drop -> {
                Optional<String> partition = partitionOf(table, drop.partition(), context);
                new DropLimits(tables, context.settings()).checkPartition(table, partition);
                yield () -> mergesOf(table).drops().dropPartition(partition, "DROP PARTITION", PATIENCE);
            }
            case AlterAction.DropPart(String part) -> {
                if (!PART_NAME.matcher(part).matches()) {
                    throw new UserException(ErrorCode.BAD_DATA_PART_NAME,
                            "'" + part + "' is not the name of a part; see system.parts");
                }
                yield () -> {
                    if (!mergesOf(table).drops().dropPart(part, PATIENCE)) {
                        throw new UserException(ErrorCode.NO_SUCH_DATA_PART,
                                "Table " + table.name() + " has no part " + part + "; it may have been merged");
                    }
                };
            }
            case AlterAction.MaterializeTtl materialize -> {
                if (TtlClauses.of(table).isEmpty()) {
                    throw new UserException(ErrorCode.INCORRECT_QUERY,
                            "Cannot MATERIALIZE TTL: table " + table.name() + " has no TTL");
                }
                Optional<String> partition = Optional.ofNullable(materialize.partition())
                        .flatMap(choice -> partitionOf(table, choice, context));
                yield () -> materialize(table, partition, context);
            }
            default -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Partition commands and MATERIALIZE TTL are not supported together with other commands: send two statements");
        };
    }

    private void alterTtl(DdlStatement.AlterTable statement, Runnable ddl, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Optional<TableMerges> open = merges.find(currentCatalog(name, context).require(name).uuid());
        try {
            ddl.run();
        } catch (UserException e) {
            if (e.code() == ErrorCode.TIMEOUT_EXCEEDED) { // it is logged, and some node lags
                open.ifPresent(table -> table.revokeConfirmations(CATALOG_PATIENCE));
            }
            throw e;
        }
        open.ifPresent(table -> table.revokeConfirmations(PATIENCE));
        TableEntry table = retention.catalog().applied().get().require(name);
        boolean isWanted = statement.actions().stream().anyMatch(RetentionStatements::setsTtl)
                && alterSync(context) > 0
                && context.settings().get(QuerySettings.MATERIALIZE_TTL_AFTER_MODIFY);
        if (isWanted && !TtlClauses.of(table).isEmpty() && !mergesOf(table).isStopped()) {
            try {
                materialize(table, Optional.empty(), context);
            } catch (UserException e) {
                throw new UserException(e.code(),
                        "The TTL is changed, but not applied to all rows yet. Cause: " + e.getMessage(), e);
            }
        }
    }

    private void materialize(TableEntry table, Optional<String> partition, QueryContext context) {
        retention.materialize(table, partition, PATIENCE, context.allowance());
        awaitReplicas(table, true, Math.max(alterSync(context), context.settings().get(QuerySettings.MUTATIONS_SYNC)));
    }

    private void awaitReplicas(TableEntry table, boolean withParts, long sync) {
        if (sync >= 2) {
            mergesOf(table).drops().awaitReplicas(withParts, PATIENCE);
        }
    }

    static long alterSync(QueryContext context) {
        SettingValues settings = context.settings();
        return settings.get(settings.isSet(QuerySettings.ALTER_SYNC) ? QuerySettings.ALTER_SYNC
                : QuerySettings.REPLICATION_ALTER_PARTITIONS_SYNC);
    }

    /** In a catalog that lags behind a RENAME, the name could mean another table. */
    Catalog currentCatalog(QualifiedName name, QueryContext context) {
        if (SystemTables.DATABASE.equals(name.database()) && !DeadLetterTables.includes(name)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Deleting rows of " + name + " is not supported");
        }
        return Retry.every(POLL)
                .call(Deadline.after(ticker, CATALOG_PATIENCE), List.of(RetriableException.class), () -> {
                    context.checkRunning();
                    return retention.catalog().require();
                }, (last, _) -> new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                        "Nothing was changed; the statement may be sent again. Cause: " + last.getMessage(), last));
    }

    /** The table itself, or the hidden table of a materialized view. */
    private static TableEntry storing(TableEntry entry, Catalog catalog) {
        return entry.innerTable().map(catalog::require).orElse(entry);
    }

    private Optional<String> partitionOf(TableEntry table, DdlStatement.PartitionChoice choice, QueryContext context) {
        if (tables.find(table.uuid()).orElse(null) instanceof MergeTreeSource source) {
            return new PartitionClause(source.meaning(), context).id(choice);
        }
        throw withoutParts(table);
    }

    TableMerges mergesOf(TableEntry table) {
        return merges.find(table.uuid()).orElseThrow(() -> withoutParts(table));
    }

    private UserException withoutParts(TableEntry table) {
        return tables.reason(table)
                .map(reason -> new UserException(ErrorCode.UNKNOWN_TABLE, reason))
                .orElseGet(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "Table " + table.name() + " has no parts: its engine is " + table.engineName()));
    }

    void requireOneNode(@Nullable String cluster, String what) {
        if (cluster != null) {
            tables.requireOneNode(what + " ON CLUSTER");
        }
    }

    void requireOneShard(@Nullable String cluster) {
        if (cluster != null) {
            tables.shards().requireOneNow("Changing rows or parts ON CLUSTER", ShardCheck.TO_EACH_SHARD);
        }
    }
}

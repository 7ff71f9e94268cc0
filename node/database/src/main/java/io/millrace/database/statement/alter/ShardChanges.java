package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.mutation.SharedValues;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMerges;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** What an ON CLUSTER statement does in this node's shard, split into the steps that its queue runs. Any thread. */
public record ShardChanges(AlterParts parts, LoggedDdl logged) {

    /**
     * What follows an ALTER of the definition.
     *
     * @param rewrite why old parts are rewritten; empty if they are not
     */
    public record AfterAlter(String rewrite, boolean changesTtl, boolean appliesTtl) {

        public static AfterAlter of(List<AlterAction> actions, TableEntry before, TableEntry after,
                QueryContext context) {
            return new AfterAlter(new ColumnRewrite(before, after).reason(), AlterTable.changesTtl(actions),
                    AlterTable.appliesTtl(actions, after, context));
        }

        public boolean isNeeded() {
            return changesTtl || !rewrite.isEmpty();
        }
    }

    /** Whether it changes rows or parts, rather than only a definition. */
    public static boolean changesRows(Statement statement) {
        return switch (statement) {
            case DdlStatement.Truncate _,DdlStatement.Optimize _,DdlStatement.DeleteFrom _ -> true;
            case Statement.Kill kill -> kill.target() == Statement.KillTarget.MUTATION;
            case DdlStatement.AlterTable alter -> alter.actions()
                    .stream()
                    .anyMatch(action -> AlterRows.takes(action) || AlterParts.takes(action)
                            || action instanceof AlterAction.Rewrite);
            default -> false;
        };
    }

    /** Whether it is one mutation, if its table has parts. */
    public static boolean isMutation(Statement statement) {
        return statement instanceof DdlStatement.DeleteFrom || (statement instanceof DdlStatement.AlterTable alter
                && alter.actions().stream().anyMatch(AlterRows::takes));
    }

    /** Whether an ALTER of the definition depends on the rows that the table has. */
    public static boolean dependsOnRows(DdlStatement.AlterTable alter) {
        return alter.actions().stream().anyMatch(EarlierMutations::matterTo) || AlterTable.changesTtl(alter.actions());
    }

    /** The commands beside MATERIALIZE and CLEAR of an index or a projection, which come first. */
    public static List<AlterAction> definitionsIn(DdlStatement.AlterTable alter) {
        return alter.actions().stream().anyMatch(AlterAction.Rewrite.class::isInstance)
                ? AlterIndexes.definitionsIn(alter)
                : List.of();
    }

    public static long alterSync(QueryContext context) {
        return TargetTables.alterSync(context);
    }

    /** What it waits for, as {@code mutations_sync}; 0 unless it is a mutation. */
    public static long mutationsSync(Statement statement, QueryContext context) {
        if (statement instanceof DdlStatement.DeleteFrom) {
            return context.settings().get(QuerySettings.LIGHTWEIGHT_DELETES_SYNC);
        }
        long sync = isMutation(statement) ? context.settings().get(QuerySettings.MUTATIONS_SYNC) : 0;
        return SyntaxTrees.any(statement, AlterAction.ClearColumn.class::isInstance)
                ? Math.max(sync, alterSync(context))
                : sync;
    }

    /** The catalog with every statement that was logged before this call. */
    public Catalog currentCatalog(QualifiedName name, QueryContext context) {
        return parts.targets().currentCatalog(name, context);
    }

    /** Checks a statement that {@link #changesRows}, by the catalog as it is. Nothing changes until the results are run. */
    public List<Runnable> prepare(Statement statement, QueryContext context, SharedValues values) {
        TargetTables targets = parts.targets().inOrder(values);
        LiveTables tables = targets.tables();
        SmallTableChange small = new SmallTableChange(targets, tables);
        return switch (statement) {
            case DdlStatement s when small.takes(s, context) -> small.prepare(s, context);
            case Statement.Kill s -> new KillMutation(targets).prepare(s, context);
            case DdlStatement.Truncate s -> new TruncateTable(targets, tables).prepare(s, context);
            case DdlStatement.Optimize s -> new OptimizeTable(targets, tables).prepare(s, context);
            case DdlStatement.DeleteFrom s -> new LightweightDelete(targets, logged.ddl()).prepare(s, context);
            case DdlStatement.AlterTable s when s.actions().stream().anyMatch(AlterAction.Rewrite.class::isInstance) ->
                new AlterIndexes(targets, tables, logged).prepare(s, context);
            case DdlStatement.AlterTable s when isMutation(s) ->
                new AlterRows(targets, logged.ddl()).prepare(s, context);
            case DdlStatement.AlterTable s ->
                new AlterParts(targets, tables, parts.retention(), parts.partitions()).prepare(s, context);
            default -> throw new IllegalArgumentException("changes no rows: " + statement.getClass().getSimpleName());
        };
    }

    /** Refuses a statement that {@link #changesRows} if this shard would. Changes nothing. */
    public void check(Statement statement, QueryContext context, SharedValues values) {
        for (Runnable each : prepare(statement, context, values)) {
            if (each instanceof CheckedChange change) {
                change.check().run();
            }
        }
    }

    /** Refuses an ALTER of the definition that does not fit this shard's rows or unfinished mutations. */
    public void beforeAlter(DdlStatement.AlterTable alter, TableEntry table, QueryContext context) {
        new AlterTable(parts.targets(), parts, logged).awaitMutations(table, alter.actions(), context);
        logged.check(alter, context);
    }

    public List<Runnable> afterAlter(AfterAlter after, TableEntry table) {
        return List.of(() -> {
            TableMerges merges = parts.targets().mergesOf(table);
            if (after.changesTtl()) {
                merges.revokeConfirmations(TargetTables.TIMEOUT);
            }
            if (!after.rewrite().isEmpty()) {
                var _ = merges.mutations()
                        .submit(MutationCommand.rewrite(after.rewrite(), Optional.empty(), table.schemaVersion()),
                                TargetTables.TIMEOUT);
            }
        });
    }

    /** Applies the TTL, unless a later ALTER has removed it or merges are stopped. */
    public void applyTtl(TableEntry table, QueryContext context) {
        if (!TtlClauses.of(table).isEmpty() && !isStopped(table)) {
            parts.materialize(table, Optional.empty(), context);
        }
    }

    public boolean isStopped(TableEntry table) {
        return parts.targets().mergesOf(table).isStopped();
    }

    /** @param id empty for the newest */
    public void awaitMutation(TableEntry table, OptionalLong id, long sync) {
        TableMerges merges = parts.targets().mergesOf(table);
        merges.sync(TargetTables.TIMEOUT);
        OptionalLong awaited = id.isPresent() ? id
                : parts.targets()
                        .storage()
                        .replicas()
                        .find(table.uuid())
                        .stream()
                        .flatMap(replica -> replica.storage().index().mutations().all().stream())
                        .mapToLong(Mutation::id)
                        .max();
        awaited.ifPresent(known -> merges.mutations().await(known, sync));
    }

    /** Waits until the live replicas have the parts that the table has now. */
    public void awaitReplicas(TableEntry table) {
        parts.targets().mergesOf(table).sync(TargetTables.TIMEOUT);
        parts.targets().awaitReplicas(table, true, 2);
    }
}

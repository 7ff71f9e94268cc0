package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.statement.define.DropLimits;
import io.millrace.database.statement.oncluster.OnClusterAttributes.Kind;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/**
 * DDL that depends on rows, on several shards: an ALTER of columns or of the TTL, and a DROP or CREATE OR REPLACE with limits. Each shard
 * checks it first, and rewrites its parts afterwards.
 *
 * @param population runs POPULATE
 */
public record ShardedDdl(ShardChanges changes, StatementTask<DdlStatement.CreateMaterializedView> population)
        implements
            StatementTask<DdlStatement> {

    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return !changes.logged().storage().isOneShard() && dependsOnRows(statement, context);
    }

    private boolean dependsOnRows(DdlStatement statement, QueryContext context) {
        if (statement instanceof DdlStatement.AlterTable alter) {
            return !ShardChanges.changesRows(alter) && ShardChanges.dependsOnRows(alter)
                    && catalog().attached(alter.name().inDatabase(context.currentDatabase()))
                            .filter(table -> table.kind().has(TableKind.Feature.PARTS) && ShardPaths.isSharded(table))
                            .isPresent();
        }
        return new DropLimits(changes.logged().tables(), context.settings()).mayRefuse(statement, catalog(),
                context.currentDatabase());
    }

    @Override
    public QueryResult run(DdlStatement statement, StatementCall call) {
        QueryContext context = call.context();
        Catalog before = catalog();
        changes.logged().check(statement, context);
        DdlStatement checked = forShards(statement);
        onCluster().check(checked, OnClusterAttributes.of(Kind.CHECK, checked, before, context), before, context,
                HostReport.Line::isLate);
        try {
            QueryResult result = statement instanceof DdlStatement.CreateMaterializedView view && view.populate()
                    ? population.run(view, call)
                    : changes.logged().run(statement, call);
            result.close();
        } catch (UserException e) {
            if (e.code() == ErrorCode.TIMEOUT_EXCEEDED) { // the statement is logged, but some node lags
                var _ = follow(statement, before, context);
            }
            throw e;
        }
        follow(statement, before, context).ifPresent(report -> {
            try {
                report.requireSuccess();
            } catch (UserException e) {
                throw new UserException(ErrorCode.UNFINISHED,
                        "The table is changed, but its old parts are not all rewritten. " + e.getMessage(), e);
            }
        });
        return call.done();
    }

    /** For a replacement, shards check only the drop. The new definition may have secrets, which must not get into the ON CLUSTER log. */
    private static DdlStatement forShards(DdlStatement statement) {
        return DropLimits.replaced(statement)
                .<DdlStatement> map(name -> new DdlStatement.Drop(DdlStatement.EntityKind.TABLE, false, true,
                        List.of(name), null, false))
                .orElse(statement);
    }

    private Optional<HostReport> follow(DdlStatement statement, Catalog before, QueryContext context) {
        if (!(statement instanceof DdlStatement.AlterTable alter)) {
            return Optional.empty();
        }
        Catalog after = catalog();
        TableEntry old = before.require(alter.name().inDatabase(context.currentDatabase()));
        return after.attached(old.name())
                .filter(now -> now.uuid().equals(old.uuid()))
                .map(now -> ShardChanges.AfterAlter.of(alter.actions(), old, now, context))
                .filter(ShardChanges.AfterAlter::isNeeded)
                .map(work -> onCluster().give(alter,
                        OnClusterAttributes.of(Kind.FOLLOW, alter, after, context).with(work), after, "",
                        context));
    }

    private Catalog catalog() {
        return changes.logged().catalog().catalog();
    }

    private OnClusterContext onCluster() {
        return new OnClusterContext(changes.logged());
    }
}

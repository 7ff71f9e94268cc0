package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/** ALTER TABLE of the definition or of parts, with what must come before and after a change of columns or of the TTL. */
public record AlterTable(TargetTables targets, AlterParts parts, StatementTask<DdlStatement> ddl)
        implements
            StatementTask<DdlStatement.AlterTable> {
    @Override
    public QueryResult run(DdlStatement.AlterTable statement, StatementCall call) {
        QueryContext context = call.context();
        List<AlterAction> actions = statement.actions();
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Optional<TableEntry> before = targets.appliedCatalog().attached(name);
        if (actions.stream().anyMatch(EarlierMutations::matterTo)) {
            before.ifPresent(table -> awaitMutations(table, actions, context));
        }
        if (actions.stream().anyMatch(AlterParts::takes)) {
            parts.prepare(statement, context).forEach(Runnable::run);
        } else if (changesTtl(actions)) {
            alterTtl(statement, call);
        } else {
            ddl.run(statement, call);
        }
        before.ifPresent(old -> targets.appliedCatalog()
                .attached(name)
                .filter(now -> now.uuid().equals(old.uuid()))
                .ifPresent(now -> targets.merges()
                        .find(now.uuid())
                        .ifPresent(open -> new ColumnRewrite(old, now).run(open, TargetTables.alterSync(context)))));
        return call.done();
    }

    void awaitMutations(TableEntry table, List<AlterAction> actions, QueryContext context) {
        if (targets.tables().find(table.uuid()).orElse(null) instanceof MergeTreeSource source) {
            try {
                targets.mergesOf(table).sync(TargetTables.CATALOG_TIMEOUT);
            } catch (RetriableException e) {
                throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                        "Nothing was changed; the statement may be sent again. Cause: " + e.getMessage(), e);
            }
            new EarlierMutations(table, source.replica().storage(), targets.mergesOf(table)).await(actions,
                    Deadline.after(targets.ticker(), TargetTables.TIMEOUT), context);
        }
    }

    static boolean changesTtl(List<AlterAction> actions) {
        return actions.stream().anyMatch(action -> setsTtl(action) || removesTtl(action));
    }

    /** Whether the commands, which have led to this definition, are to apply its TTL to the rows that are there. */
    static boolean appliesTtl(List<AlterAction> actions, TableEntry table, QueryContext context) {
        return actions.stream().anyMatch(AlterTable::setsTtl) && TargetTables.alterSync(context) > 0
                && context.settings().get(QuerySettings.MATERIALIZE_TTL_AFTER_MODIFY)
                && !TtlClauses.of(table).isEmpty();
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

    private void alterTtl(DdlStatement.AlterTable statement, StatementCall call) {
        QueryContext context = call.context();
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Optional<TableMerges> open = targets.merges().find(targets.currentCatalog(name, context).require(name).uuid());
        try {
            ddl.run(statement, call);
        } catch (UserException e) {
            if (e.code() == ErrorCode.TIMEOUT_EXCEEDED) { // the statement is logged, but some node lags
                open.ifPresent(table -> table.revokeConfirmations(TargetTables.CATALOG_TIMEOUT));
            }
            throw e;
        }
        open.ifPresent(table -> table.revokeConfirmations(TargetTables.TIMEOUT));
        TableEntry table = targets.appliedCatalog().require(name);
        if (appliesTtl(statement.actions(), table, context) && !targets.mergesOf(table).isStopped()) {
            try {
                parts.materialize(table, Optional.empty(), context);
            } catch (UserException e) {
                throw new UserException(e.code(),
                        "The TTL is changed, but not applied to all rows yet. Cause: " + e.getMessage(), e);
            }
        }
    }
}

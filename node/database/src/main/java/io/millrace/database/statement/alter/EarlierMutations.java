package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.mutation.CompiledMutation;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps an ALTER behind the mutations that came before it. They are in different logs, and a mutation runs with the defaults and the TTL
 * that the table has when it reaches a part. Used by one thread.
 */
record EarlierMutations(TableEntry table, TableStorage storage, TableMerges merges) {
    private static final Duration POLL = Duration.ofMillis(20);

    static boolean matterTo(AlterAction action) {
        return readsRows(action) || changedColumn(action).isPresent();
    }

    /** Waits while they make progress. Then refuses the commands if one that is left could give other rows after them. */
    void await(List<AlterAction> actions, Deadline deadline, QueryContext context) {
        while (isWorthWaiting() && !deadline.isPassed() && deadline.sleep(POLL)) {
            context.checkRunning();
        }
        for (Mutation mutation : pendingPrograms()) {
            CompiledMutation program = new CompiledMutation(mutation.command(), context.dictionaries());
            for (AlterAction action : actions) {
                if ((readsRows(action) && program.hasUpdates())
                        || changedColumn(action).filter(name -> needsDefault(mutation, program, name)).isPresent()) {
                    throw new UserException(ErrorCode.CANNOT_ASSIGN_ALTER,
                            "Cannot run " + SqlText.format(action) + " on table " + table.name() + " before mutation "
                                    + mutation.name() + " is finished. Wait for it or kill it; see system.mutations");
                }
            }
        }
    }

    private boolean isWorthWaiting() {
        return !merges.isStopped() && !pendingPrograms().isEmpty()
                && storage.partSet().stream().map(PartRecord::fact).noneMatch(storage.index().mutations()::isStuck);
    }

    /** Stand-in parts count, because the ALTER checks the values that this replica shows. */
    private List<Mutation> pendingPrograms() {
        List<Mutation> unfinished = storage.index().mutations().unfinished();
        List<PartFact> parts = storage.index().partsAndStandIns();
        return unfinished.stream()
                .filter(each -> !each.command().isRewrite() && parts.stream().anyMatch(each::isPendingFor))
                .toList();
    }

    /** Whether the mutation uses the column in a part that may not store it. */
    private boolean needsDefault(Mutation mutation, CompiledMutation program, String name) {
        return table.columns()
                .stream()
                .filter(column -> (column.name().equals(name) || column.name().startsWith(name + "."))
                        && program.uses(column.id()))
                .anyMatch(column -> storage.index()
                        .partsAndStandIns()
                        .stream()
                        .anyMatch(part -> mutation.isPendingFor(part) && !stores(part, column)));
    }

    private boolean stores(PartFact part, CatalogColumn column) {
        try (PartSnapshot held = storage.index().snapshotOf(List.of(part.partId())).orElse(null)) {
            return held != null && held.parts().getFirst().manifest().column(column.id()) != null;
        }
    }

    private static Optional<String> changedColumn(AlterAction action) {
        return switch (action) {
            case AlterAction.DropColumn drop -> Optional.of(drop.column());
            case AlterAction.ModifyColumn modify -> Optional.of(modify.column().name());
            case AlterAction.RemoveColumnProperty remove when remove.property() != AlterAction.ColumnProperty.TTL ->
                Optional.of(remove.column());
            default -> Optional.empty();
        };
    }

    /** Whether the command brings an expression that is computed from stored rows. */
    private static boolean readsRows(AlterAction action) {
        return action instanceof AlterAction.ModifyTtl
                || (action instanceof AlterAction.AddColumn add && readsRows(add.column()))
                || (action instanceof AlterAction.ModifyColumn modify && readsRows(modify.column()));
    }

    private static boolean readsRows(DdlStatement.ColumnDefinition column) {
        Expression value = column.defaultExpression();
        // An array of a nested table takes its length from the others.
        return column.ttl() != null || column.name().contains(".")
                || (value != null && ExpressionTraits.parts(value).anyMatch(Expression.Identifier.class::isInstance));
    }
}

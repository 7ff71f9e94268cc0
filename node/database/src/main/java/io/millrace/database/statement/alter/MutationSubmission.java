package io.millrace.database.statement.alter;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.table.distributed.TablePlacements;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mutation.MutationPlanner;
import io.millrace.database.table.mutation.SharedValues;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The commands of one statement, which become one mutation. Owned by the statement's thread. */
final class MutationSubmission {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final DdlService ddl;
    private final TableEntry table;
    private final QueryContext context;
    private final TableMerges merges;
    private final TablePlacements placements;
    private final MergeTreeSource source;
    private final MutationPlanner planner;
    private final Set<Optional<String>> partitions = new LinkedHashSet<>();

    MutationSubmission(TableEntry table, TargetTables targets, DdlService ddl, QueryContext context) {
        this.ddl = ddl;
        this.table = table;
        this.context = context;
        this.merges = targets.mergesOf(table);
        this.placements = targets.placements();
        this.source = targets.findSource(table)
                .filter(open -> open.meaning().layout().schemaVersion() == table.schemaVersion())
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                        "Table " + table.name() + " is being altered. Nothing was changed; send the statement again"));
        this.planner = new MutationPlanner(table,
                source.meaning().layout(),
                source.keys().get().keyColumns(),
                context,
                targets.tables(),
                targets.order().orElseGet(() -> SharedValues.of(Map.of())));
    }

    /** The table itself, or the hidden table of a materialized view. */
    static TableEntry find(TargetTables targets, QualifiedName written, ErrorCode refusal,
            QueryContext context) {
        QualifiedName name = written.inDatabase(context.currentDatabase());
        TableEntry table = TargetTables.ownRows(name, targets.currentCatalog(name, context));
        IncrementalResults.refuseChange(table, name);
        if (!table.kind().has(TableKind.Feature.PARTS)) {
            throw new UserException(refusal,
                    "Mutations are not supported for table " + name + ": its engine is " + table.engineName());
        }

        return table;
    }

    void add(AlterAction action) {
        switch (action) {
            case AlterAction.DeleteRows a -> planner.delete(include(a.partition()), a.where());
            case AlterAction.UpdateRows a -> planner.update(include(a.partition()), a.assignments(), a.where());
            case AlterAction.ClearColumn a -> planner.clear(include(a.partition()), a.column(), a.ifExists());
            case AlterAction.MaterializeColumn a -> planner.materialize(include(a.partition()), a.column());
            case AlterAction.ApplyDeletedMask a -> include(a.partition()); // it is done when the deletes before it are
            default -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    SqlText.format(action) + " is not supported together with a mutation: send two statements");
        }
    }

    private Optional<String> include(DdlStatement.@Nullable PartitionChoice choice) {
        Optional<String> partition = source.partitionOf(choice, context);
        partitions.add(partition);
        return partition;
    }

    /** Checks the commands together. The result submits them. */
    Runnable prepare(List<AlterAction> shown, boolean isLightweight, long sync) {
        MutationCommand command = new MutationCommand(shown.stream().map(SqlText::format).toList(),
                partitions.contains(Optional.empty()) ? List.of()
                        : partitions.stream().flatMap(Optional::stream).toList(),
                table.schemaVersion(), isLightweight, planner.program((expressions, types, changedCall) -> {
                    ddl.requireLevelOf(expressions, types);
                    changedCall.ifPresent(name -> ddl.requireLevelFor("this call of " + name + " in a mutation"));
                }));
        Runnable change = () -> placements.alter(table, shown, () -> submit(command, sync));
        return isLightweight ? new CheckedChange(() -> tryOut(command), change) : change;
    }

    private void submit(MutationCommand command, long sync) {
        if (command.isLightweight()) {
            tryOut(command);
        }
        long id;
        try {
            id = merges.mutations().submit(command, TIMEOUT);
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "The mutation may have been logged. Look in system.mutations before you send it again. Cause: "
                            + e.getMessage(),
                    e);
        }
        try {
            merges.mutations().await(id, sync);
        } catch (UserException e) {
            throw mayQuoteHidden(id)
                    ? new UserException(e.code(), "The mutation is logged, but it or an earlier one has not finished. "
                            + context.principal().withheldReason("mutations"))
                    : e;
        }
    }

    /** Whether an error can come from an earlier mutation, which may read columns and rows that are hidden from this author. */
    private boolean mayQuoteHidden(long beforeId) {
        return !context.principal().seesWhole(table.database(), table.name().name()) && source.replica()
                .storage()
                .index()
                .mutations()
                .unfinished()
                .stream()
                .anyMatch(earlier -> earlier.id() < beforeId);
    }

    /** A DELETE FROM is applied on read, so a failing one would fail every query of the table. */
    private void tryOut(MutationCommand command) {
        try {
            source.mutator().tryOut(command, source.replica().storage(), context.allowance());
        } catch (UserException e) {
            throw new UserException(e.code(),
                    "Nothing was deleted: the condition, or an unfinished mutation before it, fails. "
                            + (mayQuoteHidden(Long.MAX_VALUE) ? context.principal().withheldReason("mutations")
                                    : "Cause: " + e.getMessage()),
                    e);
        }
    }
}

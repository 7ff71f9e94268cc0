package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.engine.SmallEngine;
import io.millrace.database.table.keyvalue.RowEdit;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/** OPTIMIZE, ALTER UPDATE, ALTER DELETE and DELETE FROM of a {@link SmallEngine}. */
public record SmallTableChange(TargetTables targets, LiveTables tables) implements RowChange<DdlStatement> {
    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return tableOf(statement, context).flatMap(name -> engineOf(name, targets.appliedCatalog())).isPresent();
    }

    @Override
    public List<Runnable> prepare(DdlStatement statement, QueryContext context) {
        QualifiedName name = tableOf(statement, context).orElseThrow();
        SmallEngine engine = engineOf(name, targets.currentCatalog(name, context))
                .orElseThrow(
                        () -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " was dropped or replaced"));
        adviceFor(engine.entry()).ifPresent(advice -> {
            throw new UserException(statement instanceof DdlStatement.DeleteFrom ? ErrorCode.BAD_ARGUMENTS
                    : ErrorCode.NOT_IMPLEMENTED, "Changing or merging rows is not supported. " + advice);
        });
        List<AlterAction> actions;
        switch (statement) {
            case DdlStatement.Optimize s -> {
                if (s.partition() != null || s.deduplicateBy() != null || s.isCleanup()) {
                    throw engine.unsupported("OPTIMIZE with PARTITION, DEDUPLICATE or CLEANUP");
                }
                return List.of(() -> engine.optimize(context));
            }
            case DdlStatement.DeleteFrom s -> {
                if (!engine.entry().kind().has(TableKind.Feature.PRIMARY_KEY)) {
                    throw new EngineClause(engine.entry()).error(ErrorCode.BAD_ARGUMENTS,
                            "DELETE FROM is not supported");
                }
                actions = List.of(new AlterAction.DeleteRows(null, s.where()));
            }
            case DdlStatement.AlterTable s -> actions = s.actions();
            default -> throw new IllegalArgumentException("not taken: " + statement);
        }
        List<RowEdit> edits = actions.stream().map(action -> edit(engine, action, context)).toList();
        return List.of(() -> targets.placements().alter(engine.entry(), actions, () -> engine.edit(edits, context)));
    }

    /** The advice in the error for a statement that was sent to a Distributed table. */
    static Optional<String> adviceFor(TableEntry table) {
        return TableArguments.destination(table)
                .filter(_ -> table.kind() == TableKind.DISTRIBUTED)
                .map(local -> "Distributed table " + table.name() + " has no rows of its own: run the statement on "
                        + local + " with ON CLUSTER");
    }

    private RowEdit edit(SmallEngine engine, AlterAction action, QueryContext context) {
        return switch (action) {
            case AlterAction.DeleteRows a when a.partition() == null ->
                new RowEdit(engine.describe(), List.of(), a.where(), tables, context);
            case AlterAction.UpdateRows a when a.partition() == null ->
                new RowEdit(engine.describe(), a.assignments(), a.where(), tables, context);
            default -> throw engine.unsupported("UPDATE or DELETE with IN PARTITION, or together with other commands,");
        };
    }

    private Optional<SmallEngine> engineOf(QualifiedName name, Catalog in) {
        return in.attached(name)
                .map(entry -> entry.target().flatMap(in::attached).orElse(entry))
                .flatMap(entry -> tables.engine(entry.uuid()))
                .filter(SmallEngine.class::isInstance)
                .map(SmallEngine.class::cast);
    }

    private static Optional<QualifiedName> tableOf(DdlStatement statement, QueryContext context) {
        Optional<QualifiedName> name = switch (statement) {
            case DdlStatement.Optimize s -> Optional.of(s.name());
            case DdlStatement.DeleteFrom s -> Optional.of(s.name());
            case DdlStatement.AlterTable s when s.actions()
                    .stream()
                    .anyMatch(action -> action instanceof AlterAction.DeleteRows
                            || action instanceof AlterAction.UpdateRows) ->
                Optional.of(s.name());
            default -> Optional.empty();
        };
        return name.map(written -> written.inDatabase(context.currentDatabase()));
    }
}

package io.millrace.database.statement.alter;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.EngineClause;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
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
import org.jspecify.annotations.Nullable;

/** OPTIMIZE, ALTER UPDATE, ALTER DELETE and DELETE FROM of a {@link SmallEngine}. */
public record SmallTableChange(TargetTables targets, LiveTables tables) implements StatementTask<DdlStatement> {
    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return tableOf(statement, context).flatMap(name -> engineOf(name, targets.appliedCatalog())).isPresent();
    }

    @Override
    public QueryResult run(DdlStatement statement, StatementCall call) {
        QueryContext context = call.context();
        QualifiedName name = tableOf(statement, context).orElseThrow();
        SmallEngine engine = engineOf(name, targets.currentCatalog(name, context))
                .orElseThrow(
                        () -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " was dropped or replaced"));
        switch (statement) {
            case DdlStatement.Optimize s -> {
                if (s.partition() != null || s.deduplicateBy() != null || s.isCleanup()) {
                    throw engine.unsupported("OPTIMIZE with PARTITION, DEDUPLICATE or CLEANUP");
                }
                requireWhole(engine, s.cluster());
                engine.optimize(context);
            }
            case DdlStatement.DeleteFrom s -> {
                if (!engine.entry().kind().has(TableKind.Feature.PRIMARY_KEY)) {
                    throw new EngineClause(engine.entry()).error(ErrorCode.BAD_ARGUMENTS,
                            "DELETE FROM is not supported");
                }
                requireWhole(engine, s.cluster());
                engine.edit(List.of(edit(engine, new AlterAction.DeleteRows(null, s.where()), context)), context);
            }
            case DdlStatement.AlterTable s -> {
                requireWhole(engine, s.cluster());
                engine.edit(s.actions().stream().map(action -> edit(engine, action, context)).toList(), context);
            }
            default -> throw new IllegalArgumentException("not taken: " + statement);
        }
        return call.done();
    }

    private void requireWhole(SmallEngine engine, @Nullable String cluster) {
        if (cluster != null && engine.entry().kind().has(TableKind.Feature.REPLICA)) {
            tables.requireOneShard("Changing " + engine.entry().name() + " ON CLUSTER");
        }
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

package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** MATERIALIZE and CLEAR of indexes and projections. Commands beside them that change the definition run first. */
public record AlterIndexes(TargetTables targets, LiveTables tables, StatementTask<DdlStatement> ddl)
        implements
            StatementTask<DdlStatement.AlterTable> {
    @Override
    public boolean takes(DdlStatement.AlterTable statement, QueryContext context) {
        return statement.actions().stream().anyMatch(AlterAction.Rewrite.class::isInstance);
    }

    @Override
    public QueryResult run(DdlStatement.AlterTable statement, StatementCall call) {
        List<AlterAction> definitions = definitionsIn(statement);
        if (!definitions.isEmpty()) {
            ddl.run(new DdlStatement.AlterTable(statement.name(), statement.cluster(), definitions), call);
        }
        prepare(statement, call.context()).forEach(Runnable::run);
        return call.done();
    }

    static List<AlterAction> definitionsIn(DdlStatement.AlterTable statement) {
        for (AlterAction action : statement.actions()) {
            if (!(action instanceof AlterAction.OfElement || action instanceof AlterAction.AddColumn)) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "MATERIALIZE and CLEAR of an index or a projection are not supported together with "
                                + SqlText.format(action) + ": send two statements");
            }
        }
        return statement.actions().stream().filter(action -> !(action instanceof AlterAction.Rewrite)).toList();
    }

    /** Checks the commands that are no definitions. Nothing changes until the result is run. */
    List<Runnable> prepare(DdlStatement.AlterTable statement, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        Catalog catalog = targets.currentCatalog(name, context);
        TableEntry table = TargetTables.storing(catalog.require(name), catalog);
        List<AlterAction.Rewrite> rewrites = statement.actions()
                .stream()
                .filter(AlterAction.Rewrite.class::isInstance)
                .map(AlterAction.Rewrite.class::cast)
                .filter(rewrite -> exists(rewrite, table))
                .toList();
        return List.of(rewrite(table, rewrites, context));
    }

    private static boolean exists(AlterAction.Rewrite rewrite, TableEntry table) {
        boolean isProjection = rewrite instanceof AlterAction.RewriteProjection;
        Stream<String> names = isProjection
                ? table.elements().projections().stream().map(DdlStatement.ProjectionDefinition::name)
                : table.elements().indexes().stream().map(DdlStatement.IndexDefinition::name);
        boolean exists = names.anyMatch(rewrite.name()::equals);
        if (!exists && !rewrite.ifExists()) {
            throw new UserException(isProjection ? ErrorCode.NO_SUCH_PROJECTION_IN_TABLE : ErrorCode.BAD_ARGUMENTS,
                    "Table " + table.name() + " has no " + (isProjection ? "projection " : "index ") + rewrite.name());
        }
        return exists;
    }

    private static Set<String> names(List<AlterAction.Rewrite> rewrites, Class<? extends AlterAction.Rewrite> kind) {
        return rewrites.stream().filter(kind::isInstance).map(AlterAction.Rewrite::name).collect(Collectors.toSet());
    }

    private Runnable rewrite(TableEntry table, List<AlterAction.Rewrite> rewrites, QueryContext context) {
        TableMerges merges = targets.mergesOf(table);
        if (!(tables.find(table.uuid()).orElse(null) instanceof MergeTreeSource source)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Table " + table.name() + " has no indexes: its engine is " + table.engineName());
        }
        // By table partition. A rewrite builds all indexes and projections, so one is enough.
        Map<Optional<String>, AlterAction> built = new LinkedHashMap<>();
        Map<Optional<String>, List<AlterAction.Rewrite>> cleared = new LinkedHashMap<>();
        for (AlterAction.Rewrite rewrite : rewrites) {
            Optional<String> partition = source.partitionOf(rewrite.partition(), context);
            if (rewrite.clears()) {
                cleared.computeIfAbsent(partition, _ -> new ArrayList<>()).add(rewrite);
            } else {
                built.putIfAbsent(partition, rewrite);
            }
        }
        return () -> {
            cleared.forEach((partition, some) -> merges.clear(names(some, AlterAction.RewriteIndex.class),
                    names(some, AlterAction.RewriteProjection.class), partition, TargetTables.TIMEOUT,
                    context.allowance()));
            built.forEach((partition, action) -> {
                long id = merges.mutations()
                        .submit(MutationCommand.rewrite(SqlText.format(action), partition, table.schemaVersion()),
                                TargetTables.TIMEOUT);
                merges.mutations().await(id, context.settings().get(QuerySettings.MUTATIONS_SYNC));
            });
        };
    }
}

package io.millrace.database.statement.define;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
* CREATE TABLE … CLONE AS: creates the table, and attaches all partitions of the other one, in each shard. If that fails, the new table is
* dropped. Any thread.
*
* @param tasks run the ATTACH PARTITION
*/
public record CloneTable(LoggedDdl logged, StatementTasks tasks) implements StatementTask<DdlStatement.CreateTable> {

    @Override
    public boolean takes(DdlStatement.CreateTable create, QueryContext context) {
        return create.as() instanceof DdlStatement.CreateSource.OfTable model && model.withRows();
    }

    @Override
    public QueryResult run(DdlStatement.CreateTable create, StatementCall call) {
        QualifiedName source = call
                .fullName(((DdlStatement.CreateSource.OfTable) Objects.requireNonNull(create.as())).name());
        DdlGuard ofMergeTree = new DdlGuard((before, step) -> step.effects().forEach(effect -> {
            if (effect instanceof CatalogStep.Effect.Appeared(TableEntry table)
                    && !isMergeTree(table, before.attached(source))) {
                throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                        "CLONE AS needs two tables of the MergeTree family. Use INSERT … SELECT from " + source);
            }
        }), _ -> false);
        if (call.fullName(create.name()).equals(source) && create.mode() != DdlStatement.CreateMode.CREATE) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + source + " cannot be replaced by its own clone");
        }
        logged.runAs(create, UnaryOperator.identity(), ofMergeTree, Optional.of(table -> attach(table, source, call)),
                call);
        return call.done();
    }

    private static boolean isMergeTree(TableEntry table, Optional<TableEntry> source) {
        return table.kind() == TableKind.MERGE_TREE
                && source.filter(other -> other.kind() == TableKind.MERGE_TREE).isPresent();
    }

    /** A shard that fails or is late must fail the statement, whatever the session's settings say about ON CLUSTER. */
    private void attach(QualifiedName table, QualifiedName source, StatementCall call) {
        QueryContext context = call.context();
        SettingValues strict = SettingValues.DEFAULTS.with(QuerySettings.DISTRIBUTED_DDL_OUTPUT_MODE, "none")
                .with(QuerySettings.DISTRIBUTED_DDL_TASK_TIMEOUT, Long.toString(logged.timeout(context).toSeconds()));
        DdlStatement attach = new DdlStatement.AlterTable(table, "default",
                List.of(new AlterAction.OnPartition(
                        new PartitionCommand.AttachFrom(DdlStatement.PartitionChoice.All.ALL, source))));
        tasks.run(attach,
                new StatementCall(context.withNodesSettings(strict), call.session(), call.client(), call.text(),
                        call.guard()))
                .close();
    }
}

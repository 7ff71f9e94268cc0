package io.millrace.database.statement;

import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.ddl.DdlService;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.PartitionClause;
import io.millrace.database.table.mutation.MutationPlanner;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.background.TableMerges;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Statements that submit or kill mutations. They run once, on this node, and reach the others through the table's log. Any thread. */
final class MutationStatements {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final LiveTables tables;
    private final RetentionStatements parts;
    private final DdlService ddl;

    MutationStatements(LiveTables tables, RetentionStatements parts, DdlService ddl) {
        this.tables = tables;
        this.parts = parts;
        this.ddl = ddl;
    }

    static boolean isMutation(DdlStatement.AlterTable statement) {
        return statement.actions()
                .stream()
                .anyMatch(action -> action instanceof AlterAction.DeleteRows || action instanceof AlterAction.UpdateRows
                        || action instanceof AlterAction.ClearColumn || action instanceof AlterAction.MaterializeColumn
                        || action instanceof AlterAction.ApplyDeletedMask);
    }

    void alter(DdlStatement.AlterTable statement, QueryContext context) {
        Submission submission = new Submission(
                find(statement.name(), statement.cluster(), ErrorCode.NOT_IMPLEMENTED, context), context);
        statement.actions().forEach(submission::add);
        long sync = context.settings().get(QuerySettings.MUTATIONS_SYNC);
        if (statement.actions().stream().anyMatch(AlterAction.ClearColumn.class::isInstance)) {
            sync = Math.max(sync, RetentionStatements.alterSync(context));
        }
        submission.run(statement.actions(), false, sync);
    }

    void delete(DdlStatement.DeleteFrom statement, QueryContext context) {
        if (!context.settings().get(QuerySettings.ENABLE_LIGHTWEIGHT_DELETE)
                || !context.settings().get(QuerySettings.ALLOW_EXPERIMENTAL_LIGHTWEIGHT_DELETE)) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "DELETE FROM is turned off by the setting enable_lightweight_delete");
        }
        Submission submission = new Submission(
                find(statement.name(), statement.cluster(), ErrorCode.BAD_ARGUMENTS, context), context);
        submission.add(new AlterAction.DeleteRows(statement.partition(), statement.where()));
        // Shown as ClickHouse shows it.
        AlterAction shown = new AlterAction.UpdateRows(
                List.of(new AlterAction.Assignment("_row_exists", Literal.IntegerLiteral.of(0))), statement.partition(),
                statement.where());
        submission.run(List.of(shown), true, context.settings().get(QuerySettings.LIGHTWEIGHT_DELETES_SYNC));
    }

    Shows.Answer kill(Statement.Kill statement, QueryContext context) {
        parts.requireOneShard(statement.cluster());
        List<List<String>> answer = new ArrayList<>();
        Map<List<String>, String> statuses = new HashMap<>();
        for (List<String> row : select(statement.where(), context)) {
            String status = statement.mode() == Statement.KillMode.TEST ? "unknown_status"
                    : statuses.computeIfAbsent(row.subList(0, 3), _ -> {
                        TableEntry table = find(QualifiedName.of(row.get(0), row.get(1)), null,
                                ErrorCode.NOT_IMPLEMENTED, context);
                        return parts.mergesOf(table).mutations().kill(Long.parseLong(row.get(2)), PATIENCE) ? "waiting"
                                : "finished";
                    });
            answer.add(Stream.concat(Stream.of(status), row.stream()).toList());
        }
        return Shows.texts(List.of("kill_status", "database", "table", "mutation_id", "command"), answer);
    }

    /** The newest first: a later mutation would start when the one before it is killed. */
    private List<List<String>> select(Expression where, QueryContext context) {
        return TextRows
                .of("SELECT database, table, mutation_id, command FROM system.mutations WHERE " + SqlText.format(where),
                        context, tables)
                .reversed();
    }

    /** The table itself, or the hidden table of a materialized view. */
    private TableEntry find(QualifiedName written, @Nullable String cluster, ErrorCode refusal, QueryContext context) {
        QualifiedName name = written.inDatabase(context.currentDatabase());
        Catalog catalog = parts.currentCatalog(name, context);
        TableEntry named = catalog.require(name);
        TableEntry table = named.innerTable().map(catalog::require).orElse(named);
        table.target().ifPresent(target -> {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "Materialized view " + name + " writes to table " + target + ". Run the statement on that table");
        });
        if (!table.kind().has(TableKind.Feature.PARTS)) {
            throw new UserException(refusal,
                    "Mutations are not supported for table " + name + ": its engine is " + table.engineName());
        }
        parts.requireOneShard(cluster);
        return table;
    }

    /** The commands of one statement, which become one mutation. */
    private final class Submission {
        private final TableEntry table;
        private final QueryContext context;
        private final TableMerges merges;
        private final MergeTreeSource source;
        private final MutationPlanner planner;
        private final Set<Optional<String>> partitions = new LinkedHashSet<>();

        Submission(TableEntry table, QueryContext context) {
            this.table = table;
            this.context = context;
            this.merges = parts.mergesOf(table);
            if (!(tables.find(table.uuid()).orElse(null) instanceof MergeTreeSource open)
                    || open.meaning().layout().schemaVersion() != table.schemaVersion()) {
                throw new UserException(ErrorCode.ABORTED,
                        "Table " + table.name() + " is being altered. Nothing was changed; send the statement again");
            }
            this.source = open;
            this.planner = new MutationPlanner(table, open.meaning().layout(), open.keys().get().keyColumns(), context,
                    tables);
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
            Optional<String> partition = choice == null ? Optional.empty()
                    : new PartitionClause(source.meaning(), context).id(choice);
            partitions.add(partition);
            return partition;
        }

        void run(List<AlterAction> shown, boolean isLightweight, long sync) {
            MutationCommand command = new MutationCommand(shown.stream().map(SqlText::format).toList(),
                    partitions.contains(Optional.empty()) ? List.of()
                            : partitions.stream().flatMap(Optional::stream).toList(),
                    table.schemaVersion(), isLightweight, planner.program(ddl::requireLevelOf));
            if (isLightweight) {
                tryOut(command);
            }
            long id;
            try {
                id = merges.mutations().submit(command, PATIENCE);
            } catch (UnknownOutcomeException e) {
                throw new UserException(ErrorCode.UNFINISHED,
                        "The mutation may have been logged. Look in system.mutations before you send it again. Cause: "
                                + e.getMessage(),
                        e);
            }
            merges.mutations().await(id, sync);
        }

        /** A DELETE FROM that fails would fail every query of the table. */
        private void tryOut(MutationCommand command) {
            try {
                source.mutator().tryOut(command, source.replica().storage(), context.allowance());
            } catch (UserException e) {
                throw new UserException(e.code(),
                        "Nothing was deleted: the condition, or an unfinished mutation before it, fails. Cause: "
                                + e.getMessage(),
                        e);
            }
        }
    }
}

package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.Mutation;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.SystemTables;
import io.millrace.database.system.TextRows;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMutations;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** KILL MUTATION. It is allowed to users who could have submitted the mutations. */
public record KillMutation(TargetTables targets) implements StatementTask<Statement.Kill> {
    @Override
    public boolean takes(Statement.Kill statement, QueryContext context) {
        return statement.target() == Statement.KillTarget.MUTATION;
    }

    @Override
    public QueryResult run(Statement.Kill statement, StatementCall call) {
        return call.texts(List.of("kill_status", "database", "table", "mutation_id", "command"),
                kill(statement, call.context()));
    }

    /** Checks a queued ON CLUSTER statement. Nothing changes until the result is run. */
    List<Runnable> prepare(Statement.Kill statement, QueryContext context) {
        var _ = select(statement, context);
        return List.of(() -> {
            // Another replica may have run the ON CLUSTER statement that made the mutation.
            targets.merges().all().forEach(table -> table.sync(MutationSubmission.TIMEOUT));
            var _ = kill(statement, context);
        });
    }

    private List<List<String>> kill(Statement.Kill statement, QueryContext context) {
        List<List<String>> answer = new ArrayList<>();
        Map<List<String>, String> statuses = new HashMap<>();
        for (List<String> row : select(statement, context)) {
            String status = statement.mode() == Statement.KillMode.TEST ? "unknown_status"
                    : statuses.computeIfAbsent(row.subList(0, 3), _ -> {
                        TableEntry table = MutationSubmission.find(targets, QualifiedName.of(row.get(0), row.get(1)),
                                ErrorCode.NOT_IMPLEMENTED, context);
                        TableMutations mutations = targets.mergesOf(table).mutations();
                        long id = Long.parseLong(row.get(2));
                        if (!mutations.canKill(id)) {
                            return "cant_cancel";
                        }
                        return mutations.kill(id, MutationSubmission.TIMEOUT) ? "waiting" : "finished";
                    });
            answer.add(Stream.concat(Stream.of(status), row.stream()).toList());
        }
        return answer;
    }

    /** @throws UserException ACCESS_DENIED (497) unless all may be killed */
    private List<List<String>> select(Statement.Kill statement, QueryContext context) {
        // The table shows only the mutations of tables that the principal may see.
        Principal principal = context.principal();
        List<List<String>> rows = select(statement.where(),
                context.as(principal.alsoReading(SystemTables.DATABASE, "mutations")));
        if (statement.mode() != Statement.KillMode.TEST) {
            rows.forEach(row -> requireMayKill(QualifiedName.of(row.get(0), row.get(1)), Long.parseLong(row.get(2)),
                    principal));
        }
        return rows;
    }

    private void requireMayKill(QualifiedName table, long id, Principal principal) {
        List<Privilege> needed = targets.appliedCatalog()
                .attached(table)
                .flatMap(entry -> targets.storage().replicas().find(entry.uuid()))
                .flatMap(replica -> replica.storage().index().mutations().find(id))
                .map(Mutation::command)
                .map(command -> command.isLightweight() ? List.of(Privilege.ALTER_DELETE)
                        : command.texts().stream().map(KillMutation::privilegeOf).toList())
                .orElse(List.of(Privilege.ALTER_TABLE));
        needed.forEach(privilege -> principal.require(new Need(privilege, GrantTarget.table(table))));
        // The mutation may be another user's, and concern rows that a row policy hides.
        principal.requireUnfiltered(Objects.requireNonNull(table.database()), table.name());
    }

    /** A command begins with the words of its privilege. */
    private static Privilege privilegeOf(String command) {
        List<String> words = List.of(command.replaceFirst("^\\(", "").split("\\s+", 3));
        return Privilege.named("ALTER " + words.getFirst())
                .or(() -> Privilege.named("ALTER " + String.join(" ", words.subList(0, Math.min(2, words.size())))))
                .orElse(Privilege.ALTER_TABLE);
    }

    /** The newest first: a later mutation would start when the one before it is killed. */
    private List<List<String>> select(Expression where, QueryContext context) {
        return TextRows
                .of("SELECT database, table, mutation_id, command FROM system.mutations WHERE " + SqlText.format(where),
                        context, targets.tables())
                .reversed();
    }
}
